package agent

import (
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/tree"
)

// runnerHooksOf translates the hooks of a program for the runner. It returns nil if the program has
// none.
func runnerHooksOf(p *tree.Program) *runner.Hooks {
	if p.Reload == nil && len(p.BeforeStart)+len(p.AfterStart)+len(p.BeforeStop)+len(p.AfterStop)+len(p.WatchFiles) == 0 {
		return nil
	}
	list := func(hooks []tree.Hook) (out []runner.Hook) {
		for _, h := range hooks {
			out = append(out, runner.Hook(h))
		}
		return out
	}
	h := &runner.Hooks{
		BeforeStart: list(p.BeforeStart), AfterStart: list(p.AfterStart), BeforeStop: list(p.BeforeStop), AfterStop: list(p.AfterStop),
		WatchFiles: p.WatchFiles,
	}
	if p.Reload != nil {
		h.ReloadSignal, h.Reload = p.Reload.Signal, list(p.Reload.Run)
	}
	return h
}

// limitHooksToLease tells the process table how much of the lease is left for the stop hooks of a life.
func (a *Agent) limitHooksToLease(ref tree.Ref) {
	a.cfg.Runner.Hurry(ref, a.lease.from+a.cfg.Lease.Fence-a.cfg.Clock())
}

// onFilesChanged reloads a life, or asks the leader to restart it. If neither is possible now, the
// process table sends the event again later.
func (a *Agent) onFilesChanged(e *entry, l *life, which string) {
	switch o := e.findOrder(l.epoch); {
	case o == nil || l.stopping:
	case o.reloads:
		a.log.Info("reloading", "path", e.path, "why", which)
		a.cfg.Runner.ReloadFiles(tree.Ref{Path: e.path, Epoch: l.epoch})
	case a.hasSettledSession() && !a.out.isFull():
		a.out.add(tree.ChildEvent{
			Path: e.path, Epoch: l.epoch, Type: tree.EventAsked, PID: l.pid, Restarts: l.local.count, Word: tree.VerdictRestart, Because: sanitizeText(which),
		})
	}
}
