package core

import (
	"path"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about workers with volumes. A tree does not know where volumes are; package fsm does. So a tree never
// moves such a worker by itself, neither for a drain nor for an operator. The leader copies the volumes first, and then
// proposes an Evict, which stops the worker when its turn comes.

func (n *node) hasVolumes() bool { return n.isWorker() && len(n.spec.Program.Volumes) > 0 }

// needsLease reports whether the next life of n may run only while its node has a lease. A mirrored worker needs that
// too, so that it has stopped before its standby takes over.
func (n *node) needsLease() bool { return n.exclusive || n.needsLeaseOnlyForMirror() }

func (n *node) needsLeaseOnlyForMirror() bool {
	return !n.exclusive && n.isWorker() && n.spec.Program.Mirror > 0
}

// volumeNames returns the full names of the volumes of n.
func (n *node) volumeNames() []string { return n.fullVolumeNames(n.spec.Program.Volumes) }

// fullVolumeNames returns the names that the volumes have for n. It names a volume with several paths once.
func (n *node) fullVolumeNames(volumes []tree.Volume) []string {
	return listVolumeNames(volumes, tree.TreeName(n.path), n.instanceName())
}

func listVolumeNames(volumes []tree.Volume, treeName, instance string) (names []string) {
	for _, v := range volumes {
		if name := v.FullName(treeName, instance); !v.Shared || !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// listsSharedVolume reports whether c is a worker with a shared volume. c may be nil.
func listsSharedVolume(c *tree.ChildSpec) bool {
	return c != nil && c.Program != nil && slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Shared })
}

// movesWithGroup reports whether n moves together with other workers, which may include the other instances of its
// child. The last pass of that move waits for all of them, so they cannot take turns.
func (n *node) movesWithGroup() bool {
	return n.hasVolumes() && (listsSharedVolume(n.spec) || listsSharedVolume(n.nextSpec))
}

// SharedVolumes returns the full names of the shared volumes of the worker at path. If the worker waits for an update
// after which it has a shared volume, afterUpdate names all volumes that it has then.
func (t *Tree) SharedVolumes(path string) (shared, afterUpdate []string) {
	n := t.nodes.byPath[path]
	if n == nil || n.parent == nil {
		return nil, nil
	}
	if listsSharedVolume(n.spec) {
		shared = n.fullVolumeNames(slices.DeleteFunc(slices.Clone(n.spec.Program.Volumes), func(v tree.Volume) bool { return !v.Shared }))
	}
	if next := t.pools.specAfterUpdate(n); listsSharedVolume(next) {
		afterUpdate = listVolumeNames(next.Program.Volumes, t.nodes.spec.Name, t.compose.instanceNameAfterUpdate(n))
	}
	return shared, afterUpdate
}

// WhyCannotMoveNow says why a planned move of the worker at path would have to wait, whatever the other workers do. It
// returns words that can follow the path, or "" if the worker can move or has no process to stop.
func (t *Tree) WhyCannotMoveNow(path string) string {
	switch n := t.nodes.byPath[path]; {
	case n == nil || n.job != nil || !n.life.isStartingOrRunning():
	case n.effectivePause() != nil:
		return "is paused"
	case t.otherTrees.startsBlocked:
		return "could not start again, because its tree waits for another tree"
	case n.life.isServing() && n.waitsForUntriedChange():
		return "waits for its turn to restart with a new secret or a changed file"
	}
	return ""
}

// Volumes returns the full names of the volumes of the worker at path. A worker that is leaving the tree has none.
// While its process stops, its node keeps other processes and the last pass of a move away from its folders.
func (t *Tree) Volumes(path string) []string {
	if n := t.nodes.byPath[path]; n != nil && n.parent != nil && n.hasVolumes() {
		return n.volumeNames()
	}
	return nil
}

// MayEvict reports whether an Evict that names the current life of the worker at path would plan its move.
func (t *Tree) MayEvict(path string) bool {
	n := t.nodes.byPath[path]
	return n != nil && n.home == "" && n.mayBeEvicted()
}

// MovableVolumeUsers returns the workers at and below a path whose volumes an operator's move takes along. It returns
// an error if nothing there may move now.
func (t *Tree) MovableVolumeUsers(path string) (paths []string, err error) {
	n, err := t.nodes.findInSpec(path)
	if err != nil {
		return nil, err
	}
	for _, w := range n.workersInSubtree() {
		switch {
		case !w.hasVolumes() || w.home != "":
		case w.effectivePause() != nil:
			return nil, refusalError("move.volume.paused", text(w.path))
		default:
			paths = append(paths, w.path)
		}
	}
	return paths, nil
}

// onCancelMove cancels the moves of the workers that still wait for their turn.
func (pl *plans) onCancelMove(in tree.CancelMove) error {
	err := tree.ErrStale
	for _, path := range in.Paths {
		if n := pl.nodes.byPath[path]; n != nil && n.waitsToMove() {
			err = nil
			pl.journal.recordDecision(n, tree.VerdictStay, n.plannedMove().Cause, newMessage("planned.volume-stays"))
			pl.setPlannedMove(n, nil)
		}
	}
	return err
}

// IsStoppedByOperator reports whether the worker at path is stopped or is stopping, and will not start by itself. That also
// holds in a tree that is being deleted.
func (t *Tree) IsStoppedByOperator(path string) bool {
	n := t.nodes.byPath[path]
	return t.nodes.deleting || n != nil && n.life.isStoppedByOperator()
}

// HasFailed reports whether the worker at path is down because of its failures, for good or until a retry with a growing
// delay. A job never is.
func (t *Tree) HasFailed(path string) bool {
	n := t.nodes.byPath[path]
	return n != nil && n.job == nil && (n.life.Phase == tree.PhaseFailed || t.retries.waitsForRetry(n))
}

// predecessorSearch finds the volumes of children that have left the spec and are still stopping. A node lets several
// processes use a shared volume, so a database that gets another path would otherwise run twice on its files.
type predecessorSearch struct {
	*supervision
	inUse map[string]bool // by Volume.Name; nil until it is needed
}

// holdsBack reports whether the first start of n must wait for such a child.
func (s *predecessorSearch) holdsBack(n *node) bool {
	if s.oldRulesIgnorePredecessors() {
		return false
	}
	if n.life.Last != "" || !n.hasVolumes() {
		return false
	}
	if s.inUse == nil {
		s.inUse = make(map[string]bool)
		for _, y := range s.nodes.leavingNodes() {
			above := s.nodes.byPath[path.Dir(y.path)]
			if y.life.Lingers || above != nil && above.parent != nil && above.spec.Many() {
				continue // its child is still there, and has instances that may overlap
			}
			for _, v := range y.spec.Program.Volumes {
				s.inUse[v.Name] = true
			}
		}
	}
	return slices.ContainsFunc(n.spec.Program.Volumes, func(v tree.Volume) bool { return s.inUse[v.Name] })
}
