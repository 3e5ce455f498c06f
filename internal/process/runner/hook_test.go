package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// stage is the folder of a child with hooks. Its commands write what they do into the file trace.
type stage struct {
	*testing.T
	dir string
}

func newStage(t *testing.T) stage { return stage{t, t.TempDir()} }

func shellHooks(scripts ...string) (hooks []Hook) {
	for _, script := range scripts {
		hooks = append(hooks, Hook{Argv: []string{"sh", "-c", script}})
	}
	return hooks
}

func mark(word string) string { return "echo " + word + " >>trace" }

// gate marks a word, and waits for a file of that name.
func gate(word string) string { return mark(word) + "; until [ -e " + word + " ]; do sleep 0.01; done" }

// child is a program that has started when it can catch signals.
func (s stage) child(h Hooks) Spec {
	script := "trap '" + mark("term") + "; exit 0' TERM; trap '" + mark("hup") + "' HUP; " + mark("run") + "; touch ready; while :; do sleep 0.02; done"
	return Spec{Dir: s.dir, Argv: []string{"sh", "-c", script}, Probe: &Probe{Exec: []string{"test", "-e", "ready"}, Interval: time.Millisecond}, Hooks: &h}
}

func (s stage) write(name, text string) {
	s.Helper()
	path := filepath.Join(s.dir, name)
	s.must(os.MkdirAll(filepath.Dir(path), 0o755))
	s.must(os.WriteFile(path, []byte(text), 0o644))
}

func (s stage) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s stage) trace() string {
	text, _ := os.ReadFile(filepath.Join(s.dir, "trace"))
	return strings.Join(strings.Fields(string(text)), " ")
}

func (s stage) reach(words string) {
	s.Helper()
	eventually(s, "the trace ends with "+words, func() bool { return strings.HasSuffix(s.trace(), words) })
}

func (s stage) expect(words string) {
	s.Helper()
	if got := s.trace(); got != words {
		s.Errorf("the trace is %q, not %q", got, words)
	}
}

func TestHooksRunInOrder(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	g.start(s.child(Hooks{
		BeforeStart: append(shellHooks(mark("one$MAINPID"), "echo migrated >&2"), Hook{Argv: []string{"false"}, IgnoreFailure: true}),
		AfterStart:  []Hook{{Argv: []string{"sh", "-c", mark("$0"), "$MAINPID"}}},
		BeforeStop:  shellHooks(mark("$MAINPID")),
		AfterStop:   shellHooks(mark("$EXIT_CODE $EXIT_STATUS $MAINPID")),
	}))
	if e := g.wait("c", Preparing, Spawned); e.Kind != Preparing || e.PID != 0 {
		t.Errorf("the first event is %v", e)
	}
	pid := g.wait("c", Up).PID
	s.expect(fmt.Sprint("one run ", pid))
	g.Stop("c", "test")
	if e := g.wait("c", Exited); !e.Requested || e.Code != 0 || e.Hooks != "" {
		t.Errorf("got %+v", e)
	}
	s.expect(fmt.Sprintf("one run %d %[1]d term exited 0", pid))
	g.output("c", "before_start", func(text string) bool { return strings.Contains(text, "migrated") })
}

func TestHookFailsTheStart(t *testing.T) {
	for name, c := range map[string]struct {
		hooks      Hooks
		why, trace string
		unfit      bool
	}{
		"exit code": {hooks: Hooks{BeforeStart: shellHooks("echo first; echo no database; exit 3", mark("second"))},
			why: `before_start failed at command 1 of 2: sh ended with exit code 3, and wrote "no database"`, trace: "clean"},
		"timeout": {hooks: Hooks{AfterStart: []Hook{{Argv: []string{"sleep", "1000"}, Timeout: 50 * time.Millisecond}}},
			why: "after_start failed: sleep did not end within its timeout of 50ms", trace: "run term clean"},
		"signal":    {hooks: Hooks{AfterStart: shellHooks("kill -USR1 $$")}, why: "after_start failed: sh was killed by SIGUSR1", trace: "run term clean"},
		"missing":   {hooks: Hooks{BeforeStart: []Hook{{Argv: []string{"./none"}}}}, why: `before_start failed: cannot start "./none"`, unfit: true},
		"too large": {hooks: Hooks{AfterStart: shellHooks(strings.Repeat(":", 100<<10))}, why: "cannot start: with hooks"},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := newStage(t), newRig(t, Config{})
			c.hooks.BeforeStop, c.hooks.AfterStop = shellHooks(mark("drain")), shellHooks(mark("clean"))
			for range 2 { // a node without a leader uses the key again
				s.write("trace", "")
				s.must(os.RemoveAll(filepath.Join(s.dir, "ready")))
				g.start(s.child(c.hooks))
				if e := g.wait("c", Failed, Up); !strings.HasPrefix(e.Err, c.why) || e.Requested || e.Unfit != c.unfit {
					t.Fatalf("got %+v", e)
				}
				s.expect(c.trace)
			}
		})
	}
}

func TestStopGoesOnWhenItsHooksFail(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	g.start(s.child(Hooks{BeforeStop: shellHooks(gate("drain")), AfterStop: shellHooks("exit 2")}))
	g.wait("c", Up)
	g.Stop("c", "test")
	s.reach("drain")
	if p := g.Live()[0]; p.Hooks != "before_stop runs: sh" || time.Until(p.KillAt) < DefaultHookTimeout+DefaultGrace-patience {
		t.Errorf("got %+v", p)
	}
	g.Hurry("c", 10*time.Millisecond)
	const want = "before_stop failed: sh was killed, since the child had only 10ms to stop; after_stop failed: sh ended with exit code 2"
	if e := g.wait("c", Exited); !e.Requested || e.Hooks != want {
		t.Errorf("got %+v with %q", e, e.Hooks)
	}
	s.expect("run drain term")
}

func TestHooksOfProgramThatEndsByItself(t *testing.T) {
	const outlive = "while kill -0 $MAINPID; do sleep 0.01; done; "
	s, g := newStage(t), newRig(t, Config{})
	g.start(s.child(Hooks{AfterStart: shellHooks(gate("register")), BeforeStop: shellHooks(mark("drain")), AfterStop: shellHooks(mark("$EXIT_CODE $EXIT_STATUS"))}))
	s.reach("register")
	s.must(unix.Kill(g.wait("c", Spawned).PID, unix.SIGKILL))
	if e := g.wait("c", Exited, Up); e.Signal != "SIGKILL" || e.Requested {
		t.Errorf("a crash: %+v", e)
	}
	s.expect("run register killed KILL")

	s = newStage(t)
	g.start(Spec{Dir: s.dir, Argv: []string{"true"}, Hooks: &Hooks{AfterStart: shellHooks(outlive + mark("late")), AfterStop: shellHooks(mark("clean"))}})
	g.wait("c", Exited)
	s.expect("late clean")

	s, g = newStage(t), newRig(t, Config{})
	g.start(s.child(Hooks{BeforeStop: shellHooks("kill $MAINPID; " + outlive + mark("quit")), AfterStop: shellHooks(mark("clean"))}))
	g.wait("c", Up)
	g.Stop("c", "test")
	if e := g.wait("c", Exited); !e.Requested || e.Hooks != "" {
		t.Errorf("ended by before_stop: %+v", e)
	}
	s.expect("run term quit clean")
}

func TestStopDuringHook(t *testing.T) {
	waits := shellHooks("trap '"+mark("undo")+"; exit 0' TERM; "+gate("wait"), mark("next"))
	for trace, hooks := range map[string]Hooks{"wait undo clean": {BeforeStart: waits}, "run wait term clean": {AfterStart: waits}} {
		s, g := newStage(t), newRig(t, Config{})
		hooks.BeforeStop, hooks.AfterStop = shellHooks(mark("drain")), shellHooks(mark("clean"))
		g.start(s.child(hooks))
		s.reach("wait")
		g.Stop("c", "test")
		if e := g.wait("c", Exited, Failed, Up); !e.Requested {
			t.Errorf("got %+v", e)
		}
		s.expect(trace)
	}
}

func TestHooksEndWithTheRunner(t *testing.T) {
	waits, clean := shellHooks("trap '' TERM; "+gate("wait")), shellHooks(mark("clean"))
	for _, hooks := range []Hooks{{BeforeStart: waits, AfterStop: clean}, {AfterStop: append(waits, clean...)}} {
		s, g := newStage(t), newRig(t, Config{})
		g.start(Spec{Dir: s.dir, Argv: []string{"true"}, Hooks: &hooks})
		s.reach("wait")
		s.must(g.stop())
		s.expect("wait")
	}
}

func TestHooksEndWithTheLease(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	spec := s.child(Hooks{BeforeStart: shellHooks(gate("wait")), AfterStop: shellHooks(mark("clean"))})
	spec.Exclusive = true
	g.Hold(BootTime() + time.Hour)
	g.start(spec)
	s.reach("wait")
	g.Hold(BootTime())
	if e := g.wait("c", Failed); !e.Fenced || e.Hooks != "after_stop failed: sh may not run without the lease of its node" {
		t.Errorf("got %+v with %q", e, e.Hooks)
	}
	s.expect("wait")
}

// handOver ends a runner as an upgrade does.
func (s stage) handOver(g *rig) {
	s.Helper()
	g.Detach()
	s.must(g.stop())
}

// TestHooksOutliveTheirRunner: the runner changes during each command, and each runs once, with all that the
// child has.
func TestHooksOutliveTheirRunner(t *testing.T) {
	for _, meanwhile := range []bool{false, true} {
		s, h := newStage(t), newHeirs(t, 9)
		const has = `[ "$A $B $(cat $CREDENTIALS_DIRECTORY/c) $(ulimit -n) $(umask)" = "a b c 77 0027" ] || exit 9; echo $$ >pid; `
		spec := s.child(Hooks{
			BeforeStart: shellHooks(has+gate("a"), has+gate("b")), AfterStart: shellHooks(has + gate("c")),
			BeforeStop: shellHooks(has + gate("d")), AfterStop: shellHooks(has+gate("e"), has+gate("f")+"; echo $EXIT_CODE; exit 4"),
		})
		spec.Env, spec.Secrets = []string{"A=a"}, Secrets{Env: []string{"B=b"}, Files: map[string][]byte{"c": []byte("c")}}
		spec.Limits, spec.Umask, spec.Argv[2] = map[string]Limit{"nofile": {77, 77}}, new(0o27), has+spec.Argv[2]
		g := h.next()
		g.start(spec)
		for step := range strings.FieldsSeq("a b c d e f") {
			if step == "d" {
				g.wait("c", Up)
				g.Stop("c", "test")
			}
			s.reach(step)
			s.handOver(g)
			if pid := numbers(t, filepath.Join(s.dir, "pid"), 1)[0]; meanwhile {
				s.write(step, "")
				eventually(t, "the command has ended", func() bool { return !running(pid) })
			}
			g = h.next()
			s.write(step, "")
		}
		for _, settle := range []bool{false, true} {
			if e := g.wait("c", Exited); !e.Requested || !strings.HasSuffix(e.Hooks, `exit code 4, and wrote "exited"`) {
				t.Errorf("got %+v with %q", e, e.Hooks)
			}
			if settle {
				g.Settle("c")
			}
			s.handOver(g)
			r := h.attach()
			if settle && len(r.byKey) > 0 {
				t.Errorf("the keeper still has %v", r.byKey)
			}
			g = startRig(t, r)
		}
		s.expect("a b run c d term e f")
	}
}

func TestFailedHookIsReportedUntilSettled(t *testing.T) {
	s, h := newStage(t), newHeirs(t, 4)
	g := h.next()
	g.start(s.child(Hooks{BeforeStart: shellHooks(mark("try") + "; exit 3"), AfterStop: shellHooks(gate("clean"))}))
	s.reach("clean")
	for range 2 {
		h.crash(g)
		g = h.next()
		s.write("clean", "")
		if e := g.wait("c", Failed); e.Err != "before_start failed: sh ended with exit code 3" {
			t.Errorf("got %+v", e)
		}
	}
	g.Settle("c")
	h.crash(g)
	r := h.attach()
	if len(r.byKey) > 0 {
		t.Errorf("the keeper still has %v", r.byKey)
	}
	startRig(t, r)
	s.expect("try clean")
}

func TestHookHasTheRightsOfItsChild(t *testing.T) {
	need.Root(t)
	g := newRig(t, Config{})
	g.start(Spec{Argv: []string{"true"}, Dir: "/", User: "65534", NoNewPrivs: true, Hooks: &Hooks{
		BeforeStart: shellHooks("echo $(id -u; grep NoNewPrivs /proc/self/status); exit 1"),
	}})
	if e := g.wait("c", Failed); !strings.HasSuffix(e.Err, `"65534 NoNewPrivs: 1"`) {
		t.Errorf("got %+v", e)
	}
}

// TestGraceAfterHookEndedMain: if before_stop ends the main process, the others still get their signal and grace.
func TestGraceAfterHookEndedMain(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	spec := s.child(Hooks{BeforeStop: shellHooks("kill $MAINPID; while kill -0 $MAINPID; do sleep 0.01; done")})
	spec.Argv = append([]string{"sh", "-c", `"$@" & wait`, "wrapper"}, spec.Argv...)
	g.start(spec)
	g.wait("c", Up)
	g.Stop("c", "test")
	g.wait("c", Exited)
	s.expect("run term")
}

func TestHooksOfDaemonWithPIDFile(t *testing.T) {
	s, g := newStage(t), newRig(t, Config{})
	isMain := shellHooks("[ $MAINPID = $(cat pid) ] && " + mark("main"))
	spec := s.child(Hooks{AfterStart: isMain, BeforeStop: isMain, ReloadSignal: "SIGHUP"})
	spec.PIDFile, spec.Argv = "pid", append([]string{"sh", "-c", `setsid "$@" & echo $! >pid`, "starter"}, spec.Argv...)
	g.start(spec)
	g.wait("c", Up)
	g.reloadSays("SIGHUP<nil>")
	s.reach("hup")
	g.Stop("c", "test")
	g.wait("c", Exited)
	s.expect("run main hup main term")
}
