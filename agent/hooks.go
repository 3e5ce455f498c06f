package agent

import (
	"time"

	"github.com/selfware/selfware/runner"
	"github.com/selfware/selfware/tree"
)

// HookRunner is a table of processes that runs hooks and watches files.
type HookRunner interface {
	// Hurry says that a process which is being stopped will be killed after so long.
	Hurry(ref tree.Ref, left time.Duration)
	// ReloadFiles answers runner.Changed with a reload.
	ReloadFiles(ref tree.Ref)
}

func (a adapter) Hurry(ref tree.Ref, left time.Duration) { a.r.Hurry(Key(ref), left) }

func (a adapter) ReloadFiles(ref tree.Ref) { a.r.ReloadFiles(Key(ref)) }

// hooksOf translates the hooks of a program for the runner; nil if it has none.
func hooksOf(p *tree.Program) *runner.Hooks {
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

// hurry tells the hooks of a life how much is left of the lease.
func (a *Agent) hurry(ref tree.Ref) {
	if table, can := a.cfg.Runner.(HookRunner); can {
		table.Hurry(ref, a.lease.from+a.cfg.Lease.Fence-a.cfg.Clock())
	}
}

// onFilesChanged reloads a life, or asks the leader to restart it. If neither is possible now, the event
// comes again.
func (a *Agent) onFilesChanged(e *entry, l *life, which string) {
	table, can := a.cfg.Runner.(HookRunner)
	switch o := e.order(l.epoch); {
	case o == nil || l.stopping:
	case o.reloads && can:
		a.log.Info("reloading", "path", e.path, "why", which)
		table.ReloadFiles(tree.Ref{Path: e.path, Epoch: l.epoch})
	case a.settled() && !a.out.full():
		a.out.add(tree.ChildEvent{
			Path: e.path, Epoch: l.epoch, Type: tree.EventAsked, PID: l.pid, Restarts: l.local.count, Word: tree.VerdictRestart, Because: clip(which),
		})
	}
}
