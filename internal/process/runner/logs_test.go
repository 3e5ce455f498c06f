package runner

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/test/need"
)

// TestLogs follows what a child writes over a restart, until the runner ends.
func TestLogs(t *testing.T) {
	g := newRig(t, Config{})
	g.sh("c", "echo first")
	g.wait("c", Exited)
	g.output("c", "stdout", nil)
	lines, ended := make(chan logs.Line), make(chan error, 1)
	go func() {
		ended <- g.Logs(t.Context(), "c", logs.Options{Follow: true}, func(l logs.Line) error { lines <- l; return nil })
	}()
	next := func() string {
		select {
		case l := <-lines:
			return l.Stream + ":" + l.Text
		case err := <-ended:
			t.Fatal("following ended: ", err)
		case <-time.After(patience):
			t.Fatal("no line comes")
		}
		return ""
	}
	if l := next(); l != "stdout:first" {
		t.Errorf("got %s", l)
	}
	g.sh("c", "echo out; echo err >&2")
	got := []string{next(), next()}
	slices.Sort(got)
	if !slices.Equal(got, []string{"stderr:err", "stdout:out"}) {
		t.Errorf("got %q", got)
	}
	if err := g.stop(); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Errorf("the end of the runner ends a follower without error, got %v", err)
	}
}

func TestPipeHeldOpenDoesNotDelayTheEnd(t *testing.T) {
	need.Program(t, "setsid")
	t.Setenv("RUNNER_TEST_GROUPS", "1") // in a cgroup, or with its limit of locks, the helper would end too
	g := newRig(t, Config{})
	before := pipes(t)
	g.sh("c", "setsid prlimit --locks=1 sh -c 'echo $$; exec sleep 1000' & while ! read x < /proc/$!/comm || [ \"$x\" != sleep ]; do :; done; echo end")
	g.wait("c", Exited)
	text := g.output("c", "stdout", func(s string) bool { return strings.HasSuffix(s, "end\n") })
	holder := pids(t, strings.TrimSuffix(text, "end\n"))[0]
	defer func() { _ = syscall.Kill(holder, syscall.SIGKILL) }()
	eventually(t, "our end of the pipe is closed", func() bool { return pipes(t) <= before })
	if !running(holder) {
		t.Fatal("the helper is gone, so nothing held the pipe")
	}
}

// TestTail: the last event of a program that fails has the end of its output, if that is wanted.
func TestTail(t *testing.T) {
	g := newRig(t, Config{})
	for key, test := range map[string]struct {
		script, want string
		tail         bool
	}{
		"both":  {"echo out; echo bad config >&2; exit 3", "bad config\n", true},
		"out":   {"echo out; exit 3", "out\n", true},
		"mute":  {"exit 3", "", true},
		"other": {"echo bad >&2; exit 3", "", false},
	} {
		g.start(Spec{Key: key, Argv: []string{"sh", "-c", test.script}, Tail: test.tail})
		if e := g.wait(key, Exited); e.Tail != test.want || e.Code != 3 {
			t.Errorf("%s: %s, and its tail is %q, want %q", key, e, e.Tail, test.want)
		}
	}
	g.start(Spec{Key: "stopped", Argv: []string{"sh", "-c", "echo x; exec sleep 1000"}, Tail: true})
	g.wait("stopped", Up)
	g.output("stopped", "stdout", func(s string) bool { return s != "" })
	g.Stop("stopped", "")
	if e := g.wait("stopped", Exited); e.Tail != "" {
		t.Errorf("it was stopped, and its tail is %q", e.Tail)
	}
}
