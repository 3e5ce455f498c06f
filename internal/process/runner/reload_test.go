package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

func (g *rig) reloadSays(want string) {
	g.Helper()
	if got := fmt.Sprint(g.Reload(g.Context(), "c")); !strings.Contains(got, want) {
		g.Errorf("the reload gives %q, not %q", got, want)
	}
}

func TestReloadBySignal(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	g.reloadSays("it does not run")
	g.start(s.child(Hooks{ReloadSignal: "SIGHUP", BeforeStart: shellHooks(gate("wait"))}))
	g.reloadSays("it is still starting")
	s.write("wait", "")
	g.reloadSays(fmt.Sprintf("pid %d received SIGHUP<nil>", g.wait("c", Up).PID))
	s.reach("run hup")
}

func TestReloadThatKillsTheProgram(t *testing.T) {
	g := newRig(t, Config{})
	g.start(Spec{Argv: []string{"sleep", "1000"}, Notify: true, Hooks: &Hooks{ReloadSignal: "SIGUSR1"}})
	g.wait("c", Up)
	g.reloadSays("the program was killed by SIGUSR1")
}

func TestReloadByCommand(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	g.start(s.child(Hooks{Reload: shellHooks(". ./check", "kill -HUP $MAINPID"), BeforeStop: shellHooks(mark("drain"))}))
	g.wait("c", Up)
	s.write("check", "echo bad line; exit 1")
	const failed = `reload failed at command 1 of 2: sh ended with exit code 1, and wrote "bad line"`
	g.reloadSays(failed)
	if got := g.Live()[0].Hooks; got != failed {
		t.Errorf("after a failure, Live has %q", got)
	}
	s.write("check", "")
	g.reloadSays("succeeded<nil>")
	if got := g.Live()[0].Hooks; got != "" {
		t.Errorf("after a success, Live has %q", got)
	}
	s.reach("hup")
	s.write("check", gate("wait"))
	answered := make(chan struct{})
	go func() { defer close(answered); g.reloadSays("it is being stopped") }()
	s.reach("wait")
	g.Stop("c", "test")
	<-answered
	g.wait("c", Exited)
	s.expect("run hup wait drain term")
}

func TestReloadWaitsForReady(t *testing.T) {
	need.NotShort(t)
	need.Program(t, "systemd-notify")
	s, g := newStage(t), newRig(t, Config{})
	spec := s.child(Hooks{Reload: shellHooks("rm -f told; kill -HUP $MAINPID; until [ -e told ]; do sleep 0.01; done")})
	spec.Notify = true
	spec.Argv[2] = strings.Replace(spec.Argv[2], mark("hup"), "systemd-notify RELOADING=1; touch told; . ./load", 1)
	g.start(spec)
	g.wait("c", Up)
	s.write("load", "sleep 0.5; "+mark("loaded")+"; systemd-notify READY=1")
	g.reloadSays("it has said READY=1<nil>")
	s.expect("run loaded")

	s.write("load", "systemd-notify READY=1 ERRNO=22 STATUS=typo")
	g.reloadSays("reload failed: it has said ERRNO=22 (EINVAL, invalid argument); typo")

	s.write("load", "")
	g.mu.Lock()
	spec.Probe.StartTimeout = 50 * time.Millisecond
	g.mu.Unlock()
	g.reloadSays("it has said RELOADING=1, and no READY=1 within 50ms")
}

// TestChangeWithoutRunnerIsSeen: what before_start writes is no change, but what happens between two runners is.
func TestChangeWithoutRunnerIsSeen(t *testing.T) {
	s, h := newStage(t), newHeirs(t, 2)
	s.write("gone", "1")
	g := h.next()
	g.start(s.child(Hooks{BeforeStart: shellHooks("echo 1 >a; echo 1 >b"), ReloadSignal: "SIGHUP", WatchFiles: []string{"a", "b", "gone"}}))
	g.wait("c", Up)
	h.crash(g)
	s.write("b", "2")
	s.must(os.Remove(filepath.Join(s.dir, "gone")))
	g = h.next()
	if e := g.wait("c", Changed); e.Because != "b changed" {
		t.Errorf("got %q", e.Because)
	}
	g.ReloadFiles("c")
	s.reach("run hup")
	s.write("a", "2")
	if e := g.wait("c", Changed); e.Because != "a changed" {
		t.Errorf("after the reload: %q", e.Because)
	}
}

func TestWhatCountsAsChange(t *testing.T) {
	s := stage{t, filepath.Join(t.TempDir(), "a[1]")}
	in := func(name string) string { return filepath.Join(s.dir, name) }
	link := func(to, name string) { s.must(os.Symlink(to, in("new"))); s.must(os.Rename(in("new"), in(name))) }
	touch := func(name string) { s.must(os.Chtimes(in(name), time.Time{}, time.Unix(7, 0))) }
	for _, name := range []string{"file", "v1/conf", "v2/conf", "dir/deep/a"} {
		s.write(name, name)
	}
	s.write("empty", "")
	link("v1", "current")
	names := []string{"file", "empty", "current/conf", "dir", "*.conf", "later"}
	w := newFileWatch(&Spec{Dir: s.dir, Hooks: &Hooks{WatchFiles: names}})
	for i, c := range []struct {
		changes string
		do      func()
	}{
		{"file", func() { s.write("file", "FILE") }},
		{"file", func() { s.write("new", "other"); s.must(os.Rename(in("new"), in("file"))) }},
		{"", func() { s.write("file", "other"); touch("file") }},
		{"file", func() { s.must(os.Truncate(in("file"), maxHashedBytes+1)) }},
		{"file", func() { touch("file") }},
		{"empty", func() { touch("empty") }},
		{"current/conf", func() { link("v2", "current") }},
		{"dir", func() { s.write("dir/deep/b", "b") }},
		{"", func() { s.write("dir/.a.swp", "x"); s.write("dir/a~", "x"); s.write(".#a.conf", "x") }},
		{"", func() { s.must(unix.Mkfifo(in("dir/pipe"), 0o600)) }},
		{"*.conf", func() { s.write("a.conf", "a") }},
		{"*.conf", func() { s.must(os.Remove(in("a.conf"))) }},
		{"later", func() { s.write("later", "x") }},
		{"dir", func() { link(".", "dir/x"); link(".", "dir/y") }},
	} {
		before := w.computeDigests()
		c.do()
		for at, after := range w.computeDigests() {
			if changed := after != before[at]; changed != (at == slices.Index(names, c.changes)) {
				t.Errorf("step %d: %s has changed: %v", i, names[at], changed)
			}
		}
	}
	if got := w.describeUnwatched(); got != "only the first 1000 files of dir are watched" {
		t.Errorf("of a cycle: %q", got)
	}
}
