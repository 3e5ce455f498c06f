package supervisor

import "github.com/selfware/selfware/tree"

// This file is about workers with volumes. A tree does not know where volumes are; package fsm does. So a tree never
// moves such a worker by itself, neither for a drain nor for an operator. The leader copies the volumes first, and then
// proposes an Evict, which stops the worker when its turn comes.

func (n *node) hasVolumes() bool { return n.isWorker() && len(n.spec.Program.Volumes) > 0 }

// volumeNames returns the full names of the volumes of n.
func (n *node) volumeNames() (names []string) {
	for _, v := range n.spec.Program.Volumes {
		names = append(names, v.FullName(tree.TreeName(n.path), n.instanceName()))
	}
	return names
}

// Volumes returns the full names of the volumes of the worker at path. A worker that is leaving the tree has none.
// While its process stops, its node keeps other processes and the last pass of a move away from its folders.
func (t *Tree) Volumes(path string) []string {
	if n := t.byPath[path]; n != nil && n.parent != nil && n.hasVolumes() {
		return n.volumeNames()
	}
	return nil
}

// MayEvict reports whether an Evict that names the current life of the worker at path would plan its move.
func (t *Tree) MayEvict(path string) bool {
	n := t.byPath[path]
	return n != nil && n.home == "" && n.mayBeEvicted()
}

// MovableVolumeUsers returns the workers at and below a path whose volumes an operator's move takes along. It returns
// an error if nothing there may move now.
func (t *Tree) MovableVolumeUsers(path string) (paths []string, err error) {
	n, err := t.findInSpec(path)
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
func (t *Tree) onCancelMove(in tree.CancelMove) error {
	err := tree.ErrStale
	for _, path := range in.Paths {
		if n := t.byPath[path]; n != nil && n.waitsToMove() {
			err = nil
			t.recordDecision(n, tree.VerdictStay, n.plannedMove().Cause, newMessage("planned.volume-stays"))
			t.setPlannedMove(n, nil)
		}
	}
	return err
}
