package runner

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/supervisor/health"
)

// speakerMain is a program that says what its arguments are, one after the other, with
// the client of go-systemd. Others are commands: @FILE waits for a file, +FILE makes one,
// TERM waits for that signal, EXIT:N exits, BEATS:N sends so many heartbeats at half of
// the time it is given, FILE:TEXT sends a new file with the text.
func speakerMain(words []string) {
	terminated := make(chan os.Signal, 1)
	for _, word := range words {
		verb, n, _ := strings.Cut(word, ":")
		count, _ := strconv.Atoi(n)
		switch {
		case word[0] == '@':
			for _, err := os.Stat(word[1:]); err != nil; _, err = os.Stat(word[1:]) {
				<-time.After(2 * time.Millisecond)
			}
		case word[0] == '+':
			os.WriteFile(word[1:], nil, 0o600)
		case word == "HEED":
			signal.Notify(terminated, unix.SIGTERM)
		case word == "TERM":
			<-terminated
		case verb == "FILE":
			sayWithFile(n)
		case verb == "EXIT":
			os.Exit(count)
		case verb == "BEATS":
			every, err := daemon.SdWatchdogEnabled(false)
			for range count {
				<-time.After(every / 2)
				say(daemon.SdNotifyWatchdog)
			}
			if every == 0 || err != nil {
				fmt.Println("no watchdog:", err)
				os.Exit(9)
			}
		default:
			say(word)
		}
	}
	for {
		<-time.After(time.Hour) // nothing else to wait for would end a program without cgo
	}
}

func say(word string) {
	if sent, err := daemon.SdNotify(false, word); !sent || err != nil {
		fmt.Println("not said:", err)
		os.Exit(8)
	}
}

// speaker is a Spec of it.
func speaker(t *testing.T, words ...string) Spec {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Spec{Argv: append([]string{self}, words...), Env: []string{"RUNNER_TEST_MODE=speaker"}, Probe: &Probe{Notify: true}}
}

// speakerStartTimeout is a start timeout that a speaker must meet with its first message. Under the race detector on a busy
// machine, a speaker can take over a second to start.
const speakerStartTimeout = 6 * time.Second

// touch makes a file that a speaker waits for, or waits for one that it makes.
func touch(t *testing.T, path string) { writeFile(t, path, "", 0o600) }

func made(t *testing.T, path string) {
	t.Helper()
	eventually(t, path, func() bool { _, err := os.Stat(path); return err == nil })
}

// TestNotify: a child is up when it says so, and not before. It uses the client of go-systemd.
func TestNotify(t *testing.T) {
	g := newRig(t, Config{})
	dir := t.TempDir()
	said, go1 := filepath.Join(dir, "said"), filepath.Join(dir, "go")
	s := speaker(t, "STATUS=about to\x01 begin", "READY=0", "+"+said, "@"+go1, "READY=1\nSTATUS=at work")
	s.MinUptime = 10 * time.Millisecond
	g.start(s)
	g.wait("c", Spawned)
	made(t, said)
	eventually(t, "it is heard", func() bool { return strings.HasPrefix(g.Live()[0].Status, "about to") })
	if g.Live()[0].Up {
		t.Error("up before it says so")
	}
	touch(t, go1)
	g.wait("c", Up)
	eventually(t, "its status", func() bool { return g.Live()[0].Status == "at work" })
	g.Stop("c", "test")
	g.wait("c", Exited)
}

// TestNotifyDeadlines: a start and a stop have deadlines, which the child may put off.
func TestNotifyDeadlines(t *testing.T) {
	g := newRig(t, Config{})
	const limit = time.Second
	silent := speaker(t)
	silent.Key, silent.Probe.StartTimeout = "silent", limit
	g.start(silent)
	late := filepath.Join(t.TempDir(), "late")
	slow := speaker(t, "HEED", "EXTEND_TIMEOUT_USEC=60000000", "@"+late, "READY=1", "TERM", "EXTEND_TIMEOUT_USEC=60000000", "@"+late+"r", "EXIT:4")
	slow.Key, slow.Probe.StartTimeout, slow.Grace = "slow", speakerStartTimeout, limit
	g.start(slow)
	begun := g.wait("slow", Spawned).At
	if e := g.wait("silent", Failed); e.Err != "not ready within 1s: it has not said READY=1" {
		t.Errorf("got %s", e)
	}
	<-time.After(time.Until(begun.Add(speakerStartTimeout + limit/2)))
	touch(t, late)
	g.wait("slow", Up)
	g.Stop("slow", "test")
	<-time.After(limit + limit/2)
	touch(t, late+"r")
	if e := g.wait("slow", Exited); e.Code != 4 || !e.Requested {
		t.Errorf("got %s", e)
	}
}

// TestNotifyIsNoOtherProbe: READY=1 does not replace a probe of another kind.
func TestNotifyIsNoOtherProbe(t *testing.T) {
	g := newRig(t, Config{})
	s := speaker(t, "READY=1\nSTATUS=said")
	s.Probe = &Probe{Exec: []string{"false"}, Interval: probeOften, StartTimeout: 1500 * time.Millisecond}
	s.Liveness = &Liveness{Heartbeat: time.Hour}
	g.start(s)
	g.wait("c", Spawned)
	eventually(t, "it is heard", func() bool {
		live := g.Live()
		return len(live) == 1 && live[0].Status == "said"
	})
	if e := g.wait("c", Failed); !strings.Contains(e.Err, "not ready within") {
		t.Errorf("got %s", e)
	}
}

// TestNotifySender: only processes in the group of the child can write for it. The helper here
// stays, because the group of a process that has ended is unknown.
func TestNotifySender(t *testing.T) {
	g := newRig(t, Config{})
	s := speaker(t)
	self, file := s.Argv[0], filepath.Join(t.TempDir(), "go")
	s.Argv = []string{"sh", "-c", "trap 'exit 3' TERM; " + self + " STATUS=hello @" + file + " READY=1; while :; do sleep 0.01; done"}
	g.start(s)
	pid := g.wait("c", Spawned).PID
	eventually(t, "it is heard", func() bool { return g.Live()[0].Status == "hello" })
	env, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	_, name, ok := bytes.Cut(env, []byte("NOTIFY_SOCKET="))
	name, _, _ = bytes.Cut(name, []byte{0})
	if err != nil || !ok || len(name) < 30 {
		t.Fatalf("NOTIFY_SOCKET is %q, %v", name, err)
	}
	conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: string(name), Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for range 40 { // more than are read at once
		if _, err := conn.Write([]byte("READY=1\nSTATUS=forged")); err != nil {
			t.Fatal(err)
		}
	}
	conn.Write(bytes.Repeat([]byte("STATUS=long\n"), maxNotifyBytes))
	touch(t, file)
	g.wait("c", Up)
	if s := g.Live()[0].Status; s != "hello" {
		t.Errorf("a stranger was heeded: %s", s)
	}
}

// TestHeartbeat: a child is stopped when its heartbeats stop.
func TestHeartbeat(t *testing.T) {
	g := newRig(t, Config{})
	const every, beats = 400 * time.Millisecond, 4
	s := speaker(t, "READY=1", "BEATS:"+strconv.Itoa(beats))
	s.Liveness = &Liveness{Heartbeat: every, Severity: health.Fatal}
	g.start(s)
	up := g.wait("c", Up).At
	e := g.wait("c", Exited)
	if e.Unwell.Severity != health.Fatal || !strings.Contains(e.Unwell.Reason, "one is due every 400ms") || e.Requested {
		t.Errorf("got %s", e)
	}
	if lived := e.At.Sub(up); lived < beats*every/2+2*every-every/2 {
		t.Errorf("it lived %s", lived)
	}
	for _, word := range []string{"WATCHDOG=trigger", "WATCHDOG_USEC=1000"} {
		s = speaker(t, "READY=1", word)
		s.Liveness = &Liveness{Heartbeat: time.Hour}
		if word != "WATCHDOG=trigger" {
			s.Liveness.Heartbeat = 400 * time.Millisecond // looked at every 50 ms
		}
		g.start(s)
		if e := g.wait("c", Exited); e.Unwell.Severity != health.Critical {
			t.Errorf("%s: %s", word, e)
		}
	}
}

// TestNotifyStopping: a child that says STOPPING=1 is not checked any more, and is killed after its
// grace.
func TestNotifyStopping(t *testing.T) {
	g := newRig(t, Config{})
	dir := t.TempDir()
	s := speaker(t, "READY=1", "STOPPING=1", "@"+filepath.Join(dir, "go"), "EXIT:3")
	s.Liveness = &Liveness{Heartbeat: 300 * time.Millisecond}
	g.start(s)
	up := g.wait("c", Up).At
	<-time.After(time.Until(up.Add(700 * time.Millisecond)))
	touch(t, filepath.Join(dir, "go"))
	if e := g.wait("c", Exited); e.Code != 3 || !e.Unwell.IsHealthy() || e.Requested {
		t.Errorf("got %s", e)
	}
	s = speaker(t, "READY=1", "STOPPING=1")
	s.Grace = 50 * time.Millisecond
	g.start(s)
	if e := g.wait("c", Exited); e.Signal != "SIGKILL" || e.Requested {
		t.Errorf("got %s", e)
	}
}

// TestNotifyOutlivesTheAgent: the keeper has a copy of the socket, so the next runner reads what
// was written while there was none, heartbeats too.
func TestNotifyOutlivesTheAgent(t *testing.T) {
	h := newHeirs(t, 3)
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	late := speaker(t, "@"+at("go"), "READY=1", "+"+at("said"), "BEATS:8")
	late.Key, late.Liveness = "late", &Liveness{Heartbeat: 200 * time.Millisecond}
	early := speaker(t, "READY=1")
	early.Key, early.MinUptime = "early", time.Hour
	leaves := speaker(t, "READY=1", "STOPPING=1", "+"+at("leaves"))
	leaves.Key, leaves.Grace, leaves.Liveness = "leaves", time.Hour, &Liveness{Heartbeat: time.Second}
	g := h.next()
	for _, s := range []Spec{late, early, leaves} {
		g.start(s)
	}
	g.wait("late", Spawned)
	g.wait("leaves", Up)
	made(t, at("leaves"))
	eventually(t, "both are heard", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		early, leaves := g.byKey["early"], g.byKey["leaves"]
		return early != nil && early.notify.ready && leaves != nil && leaves.notify.leaving
	})
	h.crash(g)
	touch(t, at("go"))
	made(t, at("said"))

	// These times must not run out under the first runner, however slow the machine is.
	r := h.attach()
	if minUp, grace := r.byKey["early"].health.checks.MinUptime, r.byKey["leaves"].stop.grace; minUp != time.Hour || grace != time.Hour {
		t.Errorf("adopted with min_uptime %v and grace %v", minUp, grace)
	}
	r.byKey["early"].health.checks.MinUptime, r.byKey["leaves"].stop.grace = 500*time.Millisecond, time.Second
	r.byKey["leaves"].notify.extendedUntil = 0
	g = startRig(t, r)
	g.wait("late", Up)
	g.wait("early", Up)
	if e := g.wait("leaves", Exited); e.Signal != "SIGKILL" || !e.Unwell.IsHealthy() {
		t.Errorf("got %s", e)
	}
	if e := g.wait("late", Exited); !strings.Contains(e.Unwell.Reason, "heartbeat") {
		t.Errorf("got %s", e)
	}
}

// TestRegressionReadyInTimeAndReadLate: a runner that was stopped over the deadline of a start
// reads the messages of the child before it decides.
func TestRegressionReadyInTimeAndReadLate(t *testing.T) {
	g := newRig(t, Config{})
	file := filepath.Join(t.TempDir(), "go")
	s := speaker(t, "@"+file, "READY=1")
	s.Probe.StartTimeout = speakerStartTimeout
	g.start(s)
	g.wait("c", Spawned)
	g.mu.Lock()
	g.notifyPoller.Delete(g.byKey["c"].notify.fd) // nobody reads it until then
	g.mu.Unlock()
	touch(t, file)
	g.wait("c", Up)
}

// TestRegressionWatchdogTrigger: a child reports that it is unhealthy, with severity Warning. It is
// shown as healthy again after its next heartbeat.
func TestRegressionWatchdogTrigger(t *testing.T) {
	g := newRig(t, Config{})
	file := filepath.Join(t.TempDir(), "go")
	s := speaker(t, "READY=1", "WATCHDOG=trigger", "@"+file, "WATCHDOG=1")
	s.Liveness = &Liveness{Heartbeat: time.Hour, Severity: health.Warning}
	g.start(s)
	g.wait("c", Up)
	eventually(t, "it is unhealthy", func() bool { return g.Live()[0].Health == "Unhealthy" })
	touch(t, file)
	eventually(t, "it is well again", func() bool { return g.Live()[0].Health == "Healthy" })
}

// TestRegressionWatchdogUsec: WATCHDOG_USEC counts also before the child is up, and for the next
// runner.
func TestRegressionWatchdogUsec(t *testing.T) {
	h := newHeirs(t, 2)
	const every = 500 * time.Millisecond
	g := h.next()
	for key, words := range map[string][]string{
		"before": {"WATCHDOG_USEC=3600000000", "READY=1"}, "after": {"READY=1", "WATCHDOG_USEC=3600000000"}, "silent": {"READY=1"},
	} {
		s := speaker(t, words...)
		s.Key, s.Liveness = key, &Liveness{Heartbeat: every}
		g.start(s)
	}
	g.wait("silent", Exited) // so long had the others at least
	g.wait("before", Up)
	g.wait("after", Up)
	h.crash(g)
	g = h.next()
	s := speaker(t, "READY=1")
	s.Key, s.Liveness = "silent, too", &Liveness{Heartbeat: every}
	g.start(s)
	g.wait(s.Key, Exited)
	for _, p := range g.Live() {
		if p.Stopping || p.Health != "Healthy" {
			t.Errorf("%s is %s: %s", p.Key, p.Health, p.Reason)
		}
	}
	if n := len(g.Live()); n != 2 {
		t.Errorf("%d live", n)
	}
}

// TestRegressionExtensionOutlivesTheAgent: a deadline that a child has put off, for its start or
// its end, holds for the next runner too.
func TestRegressionExtensionOutlivesTheAgent(t *testing.T) {
	h := newHeirs(t, 2)
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	const limit = time.Second
	slow := speaker(t, "EXTEND_TIMEOUT_USEC=60000000", "+"+at("slow"), "@"+at("go"), "READY=1")
	slow.Key, slow.Probe.StartTimeout = "slow", speakerStartTimeout
	leaves := speaker(t, "READY=1", "STOPPING=1", "EXTEND_TIMEOUT_USEC=60000000", "+"+at("leaves"), "@"+at("go"), "EXIT:3")
	leaves.Key, leaves.Grace = "leaves", limit
	g := h.next()
	g.start(slow)
	g.start(leaves)
	made(t, at("slow"))
	made(t, at("leaves"))
	eventually(t, "both are heard", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return min(g.byKey["slow"].notify.extendedUntil, g.byKey["leaves"].notify.extendedUntil) > BootTime()+10*limit
	})
	h.crash(g)
	g = h.next()
	g.start(Spec{Key: "never", Argv: []string{"sleep", "1000"}, Probe: &Probe{Notify: true, StartTimeout: speakerStartTimeout}})
	g.wait("never", Failed) // so long had the others at least
	touch(t, at("go"))
	g.wait("slow", Up)
	if e := g.wait("leaves", Exited); e.Code != 3 {
		t.Errorf("got %s", e)
	}
}

// TestRegressionExtensionTakesNothing: a child that asks for less time than it has keeps what it
// has.
func TestRegressionExtensionTakesNothing(t *testing.T) {
	g := newRig(t, Config{})
	file := filepath.Join(t.TempDir(), "go")
	s := speaker(t, "READY=1", "STOPPING=1", "EXTEND_TIMEOUT_USEC=1000", "@"+file, "EXIT:3")
	s.Grace = time.Minute
	g.start(s)
	eventually(t, "it is heard", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.byKey["c"].notify.leaving
	})
	g.start(Spec{Key: "while", Argv: []string{"sleep", "0.2"}})
	g.wait("while", Exited) // longer than the moment that it asked for
	touch(t, file)
	if e := g.wait("c", Exited); e.Code != 3 {
		t.Errorf("got %s", e)
	}
}

// TestStatusOutlivesTheAgent: the STATUS of a child is still known after an upgrade, and after a
// crash some time later.
func TestStatusOutlivesTheAgent(t *testing.T) {
	h := newHeirs(t, 3)
	g := h.next()
	g.start(speaker(t, "READY=1", "STATUS=one", "STATUS=two"))
	g.wait("c", Up)
	eventually(t, "it is heard", func() bool { return g.Live()[0].Status == "two" })
	g.Detach()
	if err := g.stop(); err != nil {
		t.Fatal(err)
	}
	g = h.next()
	if s := g.Live()[0].Status; s != "two" {
		t.Errorf("after the upgrade its status is %q", s)
	}
	h.crash(g)
	if s := h.next().Live()[0].Status; s != "two" {
		t.Errorf("after the crash its status is %q", s)
	}
}

// TestNotifyNeedsNoFiles: children that need no socket get none, and nothing is left of the sockets
// of others.
func TestNotifyNeedsNoFiles(t *testing.T) {
	g := newRig(t, Config{})
	if out := g.run(Spec{Argv: []string{"sh", "-c", "echo $NOTIFY_SOCKET-$WATCHDOG_USEC"}, Env: []string{"A=b"}}); out != "-\n" {
		t.Errorf("told of a socket: %s", out)
	}
	s := Spec{Key: "d", Argv: []string{"sh", "-c", "echo $NOTIFY_SOCKET $WATCHDOG_USEC"}, Env: []string{"NOTIFY_SOCKET=/forged"}}
	s.Liveness = &Liveness{Heartbeat: 3 * time.Second}
	if out := g.run(s); !strings.HasPrefix(out, "@selfware/notify/") || !strings.HasSuffix(out, " 3000000\n") {
		t.Errorf("told %s", out)
	}
	sockets, err := os.ReadFile("/proc/net/unix")
	if err != nil {
		t.Fatal(err)
	}
	name := strings.Fields(g.output("d", "stdout", nil))[0]
	if bytes.Contains(sockets, []byte(name)) {
		g.Settle("d") // the keeper may hold it until then
		eventually(t, "the socket is gone", func() bool {
			sockets, _ := os.ReadFile("/proc/net/unix")
			return !bytes.Contains(sockets, []byte(name))
		})
	}
}
