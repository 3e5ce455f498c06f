package core

import (
	"cmp"
	"math"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file predicts which workers an Edit or an operator's revert would give older code than has run on their volumes. The tree
// carries such a change out, so the leader must ask for a confirmation first.
//
// Of two versions of a worker's code, the older is the one that an earlier revision had first. Code that no stored revision has
// counts as new.

// Downgrade is a volume that has an owner, and that would get older code than has run on it.
type Downgrade struct {
	Volume string
	// Child is the path in the new spec that has the volume. Path is its worker, or "" if it has none at present.
	Child, Path string
	// Revision has the newer code.
	Revision int
}

// Downgrades returns the downgrades of an Edit with the spec next, in the start order of their workers.
func (t *Tree) Downgrades(next *tree.Spec) []Downgrade {
	return t.findDowngrades(next, nil, func(l *life) bool { return l.isActive() || !l.isAtRest() }) // it may start before its turn
}

// DowngradesOfRevert is like Downgrades, for an operator's revert of the current update. It returns nil if there is none.
func (t *Tree) DowngradesOfRevert() []Downgrade {
	if t.RollbackSpec() == nil {
		return nil
	}
	return t.findDowngrades(t.RollbackSpec(), t.updates.codeRecords.upTo(t.updates.baseRevision()), (*life).isActive)
}

// findDowngrades returns the downgrades of a change to next, in which the programs in staying are kept. A worker's
// present program counts even without a record if mayRun says so.
func (t *Tree) findDowngrades(next *tree.Spec, staying codeRecords, mayRun func(*life) bool) (found []Downgrade) {
	owners, history := ownersOf(next), t.newCodeHistory()
	seen := make(map[string]bool)
	check := func(volume, path string, running *codeRecord) {
		p := owners.of(volume).program
		if p == nil || seen[volume] {
			return
		}
		seen[volume] = true
		if kept := staying.latest(volume); kept != nil {
			p = kept.Program
		}
		for _, r := range []*codeRecord{history.lastCodeOn(volume), running} {
			if r != nil && history.isOlder(p, r, volume) {
				found = append(found, Downgrade{volume, owners.of(volume).path, path, r.Revision})
				return
			}
		}
	}
	for _, n := range t.nodes.root.workersInSubtree() {
		var running *codeRecord
		if mayRun(&n.life) {
			running = &codeRecord{Revision: t.revisions.revisionOf(n), Program: n.spec.Program}
		}
		for _, volume := range t.updates.ownVolumes(n) {
			check(volume, n.path, running)
		}
	}
	for _, r := range t.updates.codeRecords {
		for _, volume := range r.Volumes {
			check(volume, "", nil)
		}
	}
	return found
}

// codeHistory knows the code of each volume in the stored revisions.
type codeHistory struct {
	records codeRecords
	// base is the revision that the tree has if the current update, if any, is rolled back. It is also in revisions.
	base      revisionOwners
	revisions []revisionOwners
}

type revisionOwners struct {
	number int
	owners volumeOwners
}

func (t *Tree) newCodeHistory() *codeHistory {
	base := revisionOwners{t.updates.baseRevision(), ownersOf(cmp.Or(t.RollbackSpec(), &t.nodes.spec))}
	h := &codeHistory{records: t.updates.codeRecords, base: base, revisions: []revisionOwners{base}}
	for _, v := range append(slices.Clip(t.Versions()), Version{Number: t.Version(), Spec: t.nodes.spec, Origin: t.Origin()}) {
		if v.Origin != nil { // the restored revision may no longer be stored
			v.Number = cmp.Or(v.Origin.Restores, v.Number)
		}
		h.revisions = append(h.revisions, revisionOwners{v.Number, ownersOf(&v.Spec)})
	}
	return h
}

// lastCodeOn returns the last code that has run on a volume, as far as is known, or nil if the update has added the volume.
func (h *codeHistory) lastCodeOn(volume string) *codeRecord {
	if r := h.records.latest(volume); r != nil {
		return r
	}
	if p := h.base.owners.of(volume).program; p != nil {
		return &codeRecord{Revision: h.base.number, Program: p}
	}
	return nil
}

// isOlder reports whether the program p has older code for a volume than r.
func (h *codeHistory) isOlder(p *tree.Program, r *codeRecord, volume string) bool {
	switch restored := h.base.owners.of(volume).program; {
	case sameCode(p, r.Program):
		return false
	case r.Revision < h.base.number && restored != nil && sameCode(p, restored): // r has been kept in a rollback to p
		return true
	}
	return h.firstRevisionWith(p, volume) < min(h.firstRevisionWith(r.Program, volume), r.Revision)
}

// firstRevisionWith returns the first revision in which a volume had the code of p, or math.MaxInt if none is known.
func (h *codeHistory) firstRevisionWith(p *tree.Program, volume string) int {
	first := math.MaxInt
	for _, v := range h.revisions {
		if had := v.owners.of(volume).program; had != nil && sameCode(had, p) {
			first = min(first, v.number)
		}
	}
	return first
}
