package nemesis

import (
	"os/exec"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

// TestStraceLines: lines as strace 6.1 writes them.
func TestStraceLines(t *testing.T) {
	tests := []struct {
		line    string
		delayed bool
		want    bool
	}{
		{"[pid 42] fdatasync(7)                = -1 EIO (Input/output error) (INJECTED)", false, true},
		{"[pid 42] fdatasync(7)                = 0", false, false},
		{"[pid 42] <... fdatasync resumed>)    = -1 EIO (Input/output error) (INJECTED)", false, true},
		{"[pid 42] fdatasync(7)                = 0 (DELAYED)", true, true},
		{"[pid 42] fdatasync(7 <unfinished ...>", true, true},
		{"[pid 42] <... fdatasync resumed>)    = 0 (DELAYED)", true, false}, // counted when it began
		{"[pid 42] <... fdatasync resumed>)    = ?", true, false},
	}
	for _, tt := range tests {
		if got := isInjectionLine(tt.line, []string{"fsync", "fdatasync"}, tt.delayed); got != tt.want {
			t.Errorf("%q, delayed %v: got %v", tt.line, tt.delayed, got)
		}
	}
}

// An injected error can make a process exit between two checks of waitUntilAttached.
func TestTracerWhoseFaultEndsTheProcess(t *testing.T) {
	need.Root(t)
	need.Program(t, "strace")
	writer := exec.CommandContext(t.Context(), "sh", "-c", "for i in $(seq 12000); do echo || exit; sleep 0.01; done")
	if err := writer.Start(); err != nil {
		t.Fatal(err)
	}
	tracer, err := startTracer(lab.Proc{PID: writer.Process.Pid}, "write:error=ENOSPC")
	if err != nil {
		t.Fatal(err)
	}
	_ = writer.Wait() // it exits at the first write that fails
	poll.Until(t, "strace exits", tracer.hasExited)
	if err := tracer.waitUntilAttached(time.Second); err != nil {
		t.Errorf("strace made %d calls fail, but: %v", tracer.injections.Load(), err)
	}
}

// nodeWithAgent is a fake node that always reports the same agent.
type nodeWithAgent struct {
	lab.Node
	agent lab.Proc
}

func (n nodeWithAgent) Agent() (lab.Proc, error) { return n.agent, nil }

// Another fault can end the agent just before strace attaches. That is no error, and no evidence either.
func TestDiskFaultWhenTheAgentHasJustExited(t *testing.T) {
	need.Program(t, "strace")
	const unusedPID = 1 << 23 // above the highest pid of Linux
	l := newFake(3)
	for i, n := range l.nodes {
		l.nodes[i] = nodeWithAgent{n, lab.Proc{PID: unusedPID}}
	}
	f, err := find("disk-no-space").Inject(t.Context(), l, dice(1), Any)
	if err != nil {
		t.Fatal(err)
	}
	if f.Evidence().Real() {
		t.Errorf("no call failed, but the evidence is %v", f.Evidence())
	}
	if err := f.Heal(t.Context()); err != nil {
		t.Error(err)
	}
}
