package keeper

import (
	"log/slog"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestHoldDoesNotRevive: a deadline is over, and before the keeper kills, the agent names a later
// one. The exclusive process is killed all the same. That happens when a node was frozen and renews
// its lease afterwards; see internal/test/leasemodel, hold-revives.
func TestHoldDoesNotRevive(t *testing.T) {
	child := exec.Command("sleep", "1000")
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	l, err := newProcs()
	if err != nil {
		t.Fatal(err)
	}
	l.addProcess(&proc{key: "x", pid: child.Process.Pid, exclusive: true})
	k := &Keeper{log: slog.New(slog.DiscardHandler), procs: l, groups: new(cgroups), wake: make(chan struct{}, 1)}
	ours, theirs, err := wire.Pair()
	if err != nil {
		t.Fatal(err)
	}
	agent := wire.NewConn(theirs)
	k.serveAgent(ours) // procs.watch does not run
	l.mu.Lock()
	l.until = wire.BootTime() - time.Millisecond
	l.mu.Unlock()
	if err := agent.Send(&wire.Message{Op: wire.Hold, Number: int64(wire.BootTime() + time.Hour)}); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the keeper to take Hold", l.holds)
	agent.Close()
	k.threads.Wait()
	if !l.byKey["x"].fenced {
		t.Error("the later deadline has saved it")
		_ = child.Process.Kill()
	}
	if err := child.Wait(); err == nil {
		t.Error("it ended by itself")
	}
}

// holds tells whether the new deadline is set. Unlike lock, it kills nothing.
func (l *processTable) holds() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.until > wire.BootTime()
}
