package agent

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// giveHooks gives a program all hooks, and returns what the runner must get.
func giveHooks(p *tree.Program) *runner.Hooks {
	h := &runner.Hooks{ReloadSignal: "SIGHUP", WatchFiles: []string{"conf"}}
	p.Reload, p.WatchFiles = &tree.Reload{Signal: "SIGHUP"}, h.WatchFiles
	both := func(name string) ([]tree.Hook, []runner.Hook) {
		return []tree.Hook{{Argv: []string{name}, Timeout: 3, IgnoreFailure: true}}, []runner.Hook{{Argv: []string{name}, Timeout: 3, IgnoreFailure: true}}
	}
	p.BeforeStart, h.BeforeStart = both("a")
	p.AfterStart, h.AfterStart = both("b")
	p.BeforeStop, h.BeforeStop = both("c")
	p.AfterStop, h.AfterStop = both("d")
	p.Reload.Run, h.Reload = both("e")
	return h
}

// hookTable notes what the agent asks of hooks.
type hookTable struct {
	*notes
	reloads int
	left    time.Duration
}

func (h *hookTable) Hurry(_ tree.Ref, left time.Duration) { h.left = left }

func (h *hookTable) ReloadFiles(tree.Ref) { h.reloads++ }

// TestHooksWithoutLeader: the latest order says whether a change reloads; requests for a restart do not pile
// up; and before_stop learns what is left of the lease.
func TestHooksWithoutLeader(t *testing.T) {
	a, n := still(t)
	table, now := &hookTable{notes: n}, time.Hour
	a.cfg.Runner, a.ses = table, nil
	a.cfg.Lease, a.cfg.Clock = Lease{Renew: time.Second, Soft: 3 * time.Second, Fence: 5 * time.Second}, func() time.Duration { return now }
	a.onLeaseGranted(now)
	ref := tree.Ref{Path: "shop/api", Epoch: 7}
	for i, reloads := range []bool{false, true} {
		a.table.putOrder(link.Order{Ref: ref, Action: tree.Run, Program: &tree.Program{Argv: []string{"x"}}, Exclusive: true, Reloads: reloads}, time.Now())
		a.reconcile()
		a.onEvent(Event{Key: Key(ref), Kind: runner.Changed, Because: "conf changed"})
		if table.reloads != i || !a.out.isAllSent() {
			t.Errorf("with Reloads %v: %d reloads, and the outbox %+v", reloads, table.reloads, a.out)
		}
	}
	now += 3 * time.Second
	a.expireLeaseIfDue()
	a.reconcile()
	if table.left != 2*time.Second {
		t.Errorf("%v are left to stop", table.left)
	}
}
