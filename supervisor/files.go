package supervisor

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about watch_files. The node of a worker sees that a file has changed. If the order says so,
// it reloads the program, and the tree never hears of it. Otherwise it asks for a restart (EventAsked with
// VerdictRestart), again and again until it gets one: so the tree need not remember a request that has to
// wait, for the end of a pause or for other workers.

// updateAbove returns the nearest supervisor above n that has an update policy, and that policy.
func (t *Tree) updateAbove(n *node) (*node, *tree.UpdatePolicy) {
	for s := n.parent; s != nil; s = s.parent {
		p := t.spec.Update
		if s.spec != nil {
			p = s.spec.Supervisor.Update
		}
		if p != nil {
			return s, p
		}
	}
	return nil, nil
}

// reloads reports whether a worker reloads when its files change. The nearest policy that says so counts.
func (t *Tree) reloads(n *node) bool {
	if p := n.spec.Program; len(p.WatchFiles) == 0 || p.Reload == nil {
		return false
	}
	how := n.spec.Update.HowOr("")
	for s, p := t.updateAbove(n); how == "" && s != nil; s, p = t.updateAbove(s) {
		how = p.How
	}
	return how == tree.UpdateByReload
}

// onFilesChanged restarts a worker alone and uncharged, as a change of its program would.
func (t *Tree) onFilesChanged(n *node, ev tree.ChildEvent, fit bool) error {
	if n.life.Phase == tree.PhaseStopping || !fit || n.updateBlocked() || t.shut || t.othersTryFiles(n) {
		return tree.ErrStale
	}
	t.renew(n, renewal{stay: true, start: string(tree.CauseFiles)})
	t.decide(n, tree.VerdictRestart, tree.Cause{Kind: tree.CauseFiles, Path: n.path, Detail: string(outside(ev.Because))}, say("changed.files"))
	return nil
}

// othersTryFiles reports whether n, which is up, has to wait: under its update policy, as many workers as that
// allows watch the same files, have restarted, and have not run for MinReady since. A crash counts as such a
// restart, so that a broken file does not reach the rest.
func (t *Tree) othersTryFiles(n *node) bool {
	s, p := t.updateAbove(n)
	if s == nil || n.life.Phase != tree.PhaseRunning {
		return false
	}
	trying := 0
	s.walk(func(w *node) {
		if w == n || !w.worker() || !slices.Equal(w.spec.Program.WatchFiles, n.spec.Program.WatchFiles) {
			return
		}
		restarted := w.life.Start == string(tree.CauseFiles) || w.life.Start == string(tree.CauseCrash)
		trying += bool2int(restarted && !w.updateOver() && !t.proved(w, *p))
	})
	return trying >= p.Parallel
}
