package runner

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// speaking is wrap for a child with a socket. "say WORDS" runs a speaker that ends at once.
func speaking(t *testing.T, script string) *wrapped {
	s := speaker(t)
	w := wrap(t, `say() { $HOW $SPEAKER "$@" EXIT:0; }; `+script)
	w.Env, w.Probe = append(s.Env, "SPEAKER="+s.Argv[0]), s.Probe
	return w
}

// TestRegressionAnyProcessMaySpeak: from a session of its own, and if it is gone when its message is read.
func TestRegressionAnyProcessMaySpeak(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		w := speaking(t, "(setsid $SPEAKER STATUS=orphan &); HOW=setsid say @go READY=1; echo > gone; exec sleep 1000")
		g.start(w.Spec)
		eventually(t, "the orphan is heard", func() bool { return g.Live()[0].Status == "orphan" })
		func() {
			g.mu.Lock()
			defer g.mu.Unlock()
			touch(t, w.at("go"))
			w.read("gone")
		}()
		g.wait("c", Up)
	})
}

// TestSenderThatIsGoneCountsByItsUser, where the kernel knows no more of it.
func TestSenderThatIsGoneCountsByItsUser(t *testing.T) {
	const noPID = 1 << 30
	p := &proc{notify: notifyState{uid: 4001}}
	for uid, want := range map[uint32]bool{0: true, 4001: true, 4002: false} {
		if got := p.isSenderOf(&notification{pid: noPID, uid: uid}); got != want {
			t.Errorf("user %d counts: %v", uid, got)
		}
	}
}

// TestMainPID: the child goes on as the process that it names, if that is its own.
func TestMainPID(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		w := speaking(t, "setsid sh server & say \"READY=1\nMAINPID=$!\" MAINPID=$PPID MAINPID=-1 MAINPID=x")
		g.start(w.Spec)
		reaped(t, g.wait("c", Spawned).PID)
		if up := g.wait("c", Up); up.PID != w.server() {
			t.Errorf("%s, and the server is %d", up, w.server())
		}
		touch(t, w.at("go"))
		if e := g.wait("c", Exited); e.Code != 7 || e.PID != w.server() {
			t.Errorf("got %+v", e)
		}
	})
}

// TestReloadingAndErrno are shown. A reload that began before a request is no answer to it.
func TestReloadingAndErrno(t *testing.T) {
	g, began := newRig(t, Config{}), monotonicNow()
	w := speaking(t, fmt.Sprintf("say READY=1 'RELOADING=1\nMONOTONIC_USEC=%d' @go READY=1 ERRNO=28 ERRNO=-1 @end; exit 1", began.Microseconds()))
	g.start(w.Spec)
	eventually(t, "it reloads", func() bool { return g.Live()[0].Status == "reloading" })
	touch(t, w.at("go"))
	const full = "ERRNO=28 (ENOSPC, no space left on device)"
	eventually(t, "its error", func() bool { return g.Live()[0].Status == full })
	g.mu.Lock()
	_, done := g.byKey["c"].notify.reload.progressSince(began)
	later, _ := g.byKey["c"].notify.reload.progressSince(began + time.Microsecond)
	g.mu.Unlock()
	touch(t, w.at("end"))
	if e := g.wait("c", Exited); e.Remark != full || !done || later {
		t.Errorf("got %+v; done: %v, counts for a later request: %v", e, done, later)
	}
}

// TestBarrier: when systemd-notify returns, what it has said is known.
func TestBarrier(t *testing.T) {
	need.NotShort(t)
	need.Program(t, "systemd-notify")
	g, w := newRig(t, Config{}), speaking(t, "systemd-notify --status=first; echo $? > code; exec sleep 1000")
	g.start(w.Spec)
	if code, status := w.read("code"), g.Live()[0].Status; code != "0\n" || status != "first" {
		t.Errorf("exit code %q, status %q", code, status)
	}
}

func TestWatchdogPID(t *testing.T) {
	g := newRig(t, Config{})
	for env, want := range map[string]string{"A=b": "$$", "WATCHDOG_PID=": "none"} {
		g.start(Spec{Argv: []string{"sh", "-c", "test ${WATCHDOG_PID-none} = " + want}, Env: []string{env}, Liveness: &Liveness{Heartbeat: time.Hour}})
		if e := g.wait("c", Exited); e.Code != 0 {
			t.Errorf("with %s it is not %s", env, want)
		}
	}
	w := speaking(t, "say BEATS:0") // it fails if the variable names its wrapper
	w.Liveness = &Liveness{Heartbeat: time.Hour}
	g.start(w.Spec)
	if e := g.wait("c", Exited); e.Code != 0 {
		t.Errorf("behind a wrapper: %s", e)
	}
}

func TestWhatACommandSeemsToDo(t *testing.T) {
	for _, c := range []struct {
		command, script  string
		wrapper, network bool
	}{
		{"redis-server -n", "", false, false},
		{"npm start", "", true, false},
		{"./run", "#!/usr/bin/env bash\nexec 2>&1\nserver\n", true, false},
		{"./run", "#!/bin/sh\nexec ip netns exec blue server\n", false, true},
		{"./run", "#!/usr/bin/python3\nos.unshare(os.CLONE_NEWNET)\n", false, true},
		{"./run", "#!/bin/sh\n# exec later\nfind . -exec rm {} +\nserver\n", true, false},
		{"./run", "#!/bin/sh\nbeat &\nexec server\n", true, false},
		{"./run", "#!/bin/sh\ncd app && exec server 2>&1\n", false, false},
		{"./run", "#!/bin/sh\nexec npm start\n", true, false},
		{"python3 run.py", "import subprocess\n", true, false},
		{"unshare -rn server", "", false, true},
		{"unshare --mount server", "", false, false},
	} {
		wrapper, network := looksLikeWrapper(strings.Fields(c.command), c.script), entersNetworkNamespace().MatchString(c.command+"\n"+c.script)
		if wrapper != c.wrapper || network != c.network {
			t.Errorf("%+v: wrapper %v, network %v", c, wrapper, network)
		}
	}
}

// TestRegressionNotifyFromANetworkNamespace: the socket is a file, for as long as the child runs.
func TestRegressionNotifyFromANetworkNamespace(t *testing.T) {
	need.Root(t)
	h := newHeirs(t, 2)
	g, w := h.next(), speaking(t, "")
	writeFile(t, w.at("script"), "echo $NOTIFY_SOCKET > name; exec unshare --net $SPEAKER @go READY=1", 0o600)
	w.Argv = []string{"sh", "script"}
	g.start(w.Spec)
	g.wait("c", Spawned)
	h.crash(g)
	g = h.next()
	touch(t, w.at("go"))
	unix.Kill(g.wait("c", Up).PID, unix.SIGKILL)
	g.wait("c", Exited)
	if _, err := os.Lstat(strings.TrimSpace(w.read("name"))); err == nil {
		t.Error("the socket is left")
	}
	g.start(Spec{Argv: []string{"unshare", "--net", "sleep", "1000"}, NotifySocket: "abstract", Probe: &Probe{Notify: true, StartTimeout: time.Second}})
	if e := g.wait("c", Failed); !strings.Contains(e.Err, "set notify_socket: path") {
		t.Errorf("got %s", e)
	}
}
