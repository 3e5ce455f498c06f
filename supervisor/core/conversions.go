package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about updates that add or remove a mirror. The volumes must then be converted, which takes as
// long as their size demands. A worker that serves keeps running when its turn has come, until package fsm releases it.

func (up *updates) waitsForEarlyCopy(n *node) bool {
	if up.oldRulesLackEarlyCopies() {
		return false
	}
	if n.nextSpec == nil || !n.hasVolumes() || !n.life.isServing() || !up.rollout.isActive() {
		return false
	}
	return (n.spec.Program.Mirror > 0) != (n.nextSpec.Program.Mirror > 0) && !slices.Contains(up.rollout.Released, n.path)
}

// WaitsForEarlyCopy reports whether the update of the worker at path needs a ReleaseUpdates.
func (t *Tree) WaitsForEarlyCopy(path string) bool {
	n := t.nodes.byPath[path]
	return n != nil && t.updates.waitsForEarlyCopy(n)
}

// AsksForMirror reports whether the worker at path has the key mirror, or gets it with an update for which it waits.
func (t *Tree) AsksForMirror(path string) bool {
	n := t.nodes.byPath[path]
	return n != nil && n.isWorker() && (n.spec.Program.Mirror > 0 || n.nextSpec != nil && n.nextSpec.Program.Mirror > 0)
}

// MirrorAfterUpdate returns the size of the mirror that the worker at path asks for one of its volumes, once it has had the
// update that it may be waiting for.
func (t *Tree) MirrorAfterUpdate(path, volume string) int64 {
	switch n := t.nodes.byPath[path]; {
	case n == nil || !n.isWorker():
		return 0
	case n.nextSpec != nil && slices.Contains(n.fullVolumeNames(n.nextSpec.Program.Volumes), volume):
		return n.nextSpec.Program.Mirror
	default:
		return n.spec.Program.Mirror
	}
}

func (up *updates) onReleaseUpdates(in tree.ReleaseUpdates) error {
	err := tree.ErrStale
	for _, path := range in.Paths {
		if n := up.nodes.byPath[path]; n != nil && up.waitsForEarlyCopy(n) {
			up.rollout.Released, err = append(slices.Clip(up.rollout.Released), path), nil
			up.changes.markChanged(up.nodes.root)
		}
	}
	return err
}

// onExtendDeadlines also covers workers without volumes, because they may need the worker whose volume is converted.
func (up *updates) onExtendDeadlines() error {
	err := tree.ErrStale
	for _, w := range up.groups {
		for _, n := range w.updating {
			if !n.life.isServing() {
				n.watch.Since, err = up.at.Time, nil
				up.changes.invalidateDigest(n)
				up.changes.markChanged(up.nodes.root)
			}
		}
	}
	return err
}
