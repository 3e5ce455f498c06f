package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
)

// TestNotifyOfOtherPrograms: what Debian ships, unmodified: READY, STATUS and STOPPING from
// all of them, EXTEND_TIMEOUT_USEC from knot, WATCHDOG from php-fpm.
func TestNotifyOfOtherPrograms(t *testing.T) {
	need.NotShort(t)
	t.Run("systemd-notify", func(t *testing.T) {
		need.Program(t, "systemd-notify")
		g := newRig(t, Config{})
		// It waits for the answer to BARRIER=1, five seconds at most, and fails without.
		g.start(Spec{Argv: []string{"sh", "-c", "systemd-notify --ready --status=done && echo heard; exec sleep 1000"}, Probe: &Probe{Notify: true}})
		g.wait("c", Up)
		g.output("c", "stdout", func(s string) bool { return s == "heard\n" })
		if s := g.Live()[0].Status; s != "done" {
			t.Errorf("its status is %q", s)
		}
	})
	t.Run("redis", func(t *testing.T) {
		need.Program(t, "redis-server")
		g := newRig(t, Config{})
		dir := t.TempDir()
		redis := []string{"redis-server", "--port", "0", "--unixsocket", "redis.sock", "--save", "", "--supervised", "systemd"}
		g.start(Spec{Argv: redis, Dir: dir, Probe: &Probe{Notify: true}})
		g.wait("c", Up)
		if _, err := os.Stat(filepath.Join(dir, "redis.sock")); err != nil {
			t.Errorf("up, and does not serve: %v", err)
		}
		eventually(t, "its status", func() bool { return strings.Contains(g.Live()[0].Status, "Ready to accept connections") })
		g.Stop("c", "test")
		if e := g.wait("c", Exited); e.Code != 0 || !e.Requested {
			t.Errorf("got %s", e)
		}
	})
	t.Run("as another user", func(t *testing.T) {
		need.Root(t)
		need.Program(t, "systemd-notify")
		g := newRig(t, Config{})
		if err := os.Chmod(g.cfg.Dir, 0o700); err != nil {
			t.Fatal(err)
		}
		g.start(Spec{Argv: []string{"sh", "-c", "systemd-notify --ready; exec sleep 1000"}, User: "nobody", Probe: &Probe{Notify: true}})
		g.wait("c", Up)
	})
	t.Run("knot", knotSpeaks)
	t.Run("php-fpm", phpSpeaks)
}

// knotSpeaks: knot needs longer to load its zone than a start may take, and asks for more time.
func knotSpeaks(t *testing.T) {
	need.Program(t, "knotd")
	g := newRig(t, Config{})
	dir := t.TempDir()
	zone := filepath.Join(dir, "zone")
	if err := unix.Mkfifo(zone, 0o600); err != nil { // it reads what is not there yet
		t.Fatal(err)
	}
	address := loopback.Reserve(t).IP(1) + "@5353"
	writeFile(t, filepath.Join(dir, "knot.conf"), fmt.Sprintf(
		"server:\n  rundir: %s\n  listen: %s\ndatabase:\n  storage: %s\nzone:\n  - domain: example.org\n    file: %s\n", dir, address, dir, zone), 0o600)
	const limit = time.Second
	g.start(Spec{
		Argv: []string{"knotd", "-c", "knot.conf"}, Dir: dir, Env: []string{"KNOT_ZONE_LOAD_TIMEOUT_SEC=60"},
		Probe: &Probe{Notify: true, StartTimeout: limit},
	})
	begun := g.wait("c", Spawned).At
	eventually(t, "its status", func() bool { return g.Live()[0].Status == "Waiting for 1 tasks to finish..." })
	<-time.After(time.Until(begun.Add(limit + limit/2)))
	writeFile(t, zone, "example.org. 60 SOA ns.example.org. a.example.org. 1 60 60 60 60\nexample.org. 60 NS ns.example.org.\nns.example.org. 60 A 127.0.0.1\n", 0o600)
	pid := g.wait("c", Up).PID
	if err := unix.Kill(pid, unix.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if e := g.wait("c", Exited); e.Code != 0 || e.Requested {
		t.Errorf("got %s", e)
	}
}

// phpSpeaks: php-fpm sends heartbeats, and is stopped when it hangs.
func phpSpeaks(t *testing.T) {
	need.NotShort(t) // takes twenty seconds
	found, _ := filepath.Glob("/usr/sbin/php-fpm*")
	if len(found) == 0 {
		need.Program(t, "php-fpm")
	}
	g := newRig(t, Config{})
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "fpm.conf"), fmt.Sprintf(
		"[global]\nerror_log = /dev/stderr\n[www]\nlisten = %s/sock\npm = static\npm.max_children = 1\nuser = nobody\n", dir), 0o600)
	const every = 4 * time.Second // it speaks in whole seconds, and of less it does not
	g.start(Spec{
		Argv:  []string{found[0], "-n", "-F", "-y", filepath.Join(dir, "fpm.conf")},
		Probe: &Probe{Notify: true}, Liveness: &Liveness{Heartbeat: every},
	})
	up := g.wait("c", Up)
	<-time.After(time.Until(up.At.Add(2*every + every/2)))
	if live := g.Live(); len(live) != 1 || live[0].Health != "Healthy" || !strings.Contains(live[0].Status, "idle: 1") {
		t.Fatalf("after two heartbeats' time: %+v", live)
	}
	if err := unix.Kill(up.PID, unix.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if e := g.wait("c", Exited); !strings.Contains(e.Unwell.Reason, "heartbeat") || e.Code != 0 { // it was continued, to act on its stop signal
		t.Errorf("got %s", e)
	}
}
