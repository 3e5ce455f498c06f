package supervisor

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// Troubled returns the workers that should run and do not, in start order: they have failed, or wait for
// a restart, a node or a resume. It lists only workers whose current or last node is host. With an empty
// host it lists the workers that never ran.
func (t *Tree) Troubled(host string) (all []tree.Status) {
	t.root.walk(func(n *node) {
		if !n.isWorker() || cmp.Or(n.life.Node, n.life.Last) != host {
			return
		}
		switch n.life.Phase {
		case tree.PhaseFailed, tree.PhasePaused, tree.PhasePending:
			all = append(all, t.statusOf(n))
		case tree.PhaseStarting:
			if n.life.Delayed && !n.life.Spawned {
				all = append(all, t.statusOf(n))
			}
		}
	})
	return all
}
