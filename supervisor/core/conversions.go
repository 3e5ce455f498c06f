package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about updates that add or remove a mirror. The volumes must then be converted, which takes as
// long as their size demands. A worker that serves keeps running when its turn has come, until package fsm releases it.

func (t *Tree) waitsForEarlyCopy(n *node) bool {
	if t.oldRulesLackEarlyCopies() {
		return false
	}
	if n.nextSpec == nil || !n.hasVolumes() || !n.life.isServing() || !t.rollout.isActive() {
		return false
	}
	return (n.spec.Program.Mirror > 0) != (n.nextSpec.Program.Mirror > 0) && !slices.Contains(t.rollout.Released, n.path)
}

// WaitsForEarlyCopy reports whether the update of the worker at path needs a ReleaseUpdates.
func (t *Tree) WaitsForEarlyCopy(path string) bool {
	n := t.byPath[path]
	return n != nil && t.waitsForEarlyCopy(n)
}

// MirrorAfterUpdate returns the size of the mirror that the worker at path asks for one of its volumes, once it has had the
// update that it may be waiting for.
func (t *Tree) MirrorAfterUpdate(path, volume string) int64 {
	switch n := t.byPath[path]; {
	case n == nil || !n.isWorker():
		return 0
	case n.nextSpec != nil && slices.Contains(n.fullVolumeNames(n.nextSpec.Program.Volumes), volume):
		return n.nextSpec.Program.Mirror
	default:
		return n.spec.Program.Mirror
	}
}

func (t *Tree) onReleaseUpdates(in tree.ReleaseUpdates) error {
	err := tree.ErrStale
	for _, path := range in.Paths {
		if n := t.byPath[path]; n != nil && t.waitsForEarlyCopy(n) {
			t.rollout.Released, err = append(slices.Clip(t.rollout.Released), path), nil
			t.markChanged(t.root)
		}
	}
	return err
}

// onExtendDeadlines also covers workers without volumes, because they may need the worker whose volume is converted.
func (t *Tree) onExtendDeadlines() error {
	err := tree.ErrStale
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			if !n.life.isServing() {
				n.watch.Since, err = t.at.Time, nil
				t.invalidateDigest(n)
				t.markChanged(t.root)
			}
		}
	}
	return err
}
