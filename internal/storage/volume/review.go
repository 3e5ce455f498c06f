package volume

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file chooses the volumes that a pass over a plan looks at on the disk. Each new volume and each mark brings a plan, so
// a node with thousands of volumes looks only at those that the plan has changed. It reviews all of them once in reviewEvery.

// fewVolumes is the number of volumes up to which each pass is a review.
const fewVolumes = 100

// focus is the set of volumes that a pass looks at.
type focus struct {
	isReview bool // all volumes, including those that the plan does not have
	names    map[string]bool
}

func (f focus) has(name string) bool { return f.isReview || f.names[name] }

// focusTracker belongs to one loop. Its zero value begins with a review.
type focusTracker struct {
	plan  *indexedPlan // of the last pass that has succeeded
	round time.Time    // in which that pass began
}

// nextFocus returns the focus of a pass over p, and the tracker that applies once the pass has succeeded.
func (t focusTracker) nextFocus(p *indexedPlan) (focus, focusTracker) {
	next := focusTracker{p, time.Now().Truncate(reviewEvery)}
	if p == nil || t.plan == nil || len(p.All) <= fewVolumes || !next.round.Equal(t.round) {
		return focus{isReview: true}, next
	}
	old, f := t.plan, focus{names: make(map[string]bool)}
	changed := slices.Concat(
		plan.ListChanged(old.All, p.All, plan.Volume.Compare), plan.ListChanged(old.Removed, p.Removed, plan.Volume.Compare),
		plan.ListChanged(old.Released, p.Released, plan.Volume.Compare), plan.ListChanged(old.Backups, p.Backups, plan.Volume.Compare),
	)
	for _, transfer := range slices.Concat(old.Incoming, p.Incoming) {
		changed = append(changed, transfer.Volumes...)
	}
	for _, v := range changed {
		f.names[v.Name] = true
	}
	for _, name := range plan.ListChanged(old.HomeIsDown, p.HomeIsDown, cmp.Compare) {
		f.names[name] = true
	}
	return f, next
}

// listInstalledIn is like listInstalled for the volumes in focus. It may also list folders that do not exist.
func (p Place) listInstalledIn(f focus) (copies []diskCopy) {
	if f.isReview {
		return p.listInstalled()
	}
	for name := range f.names { // order-free: sorted below
		if tree.ValidVolumeName(name) {
			copies = append(copies, diskCopy{name: name, dir: homeDir(p.Store, name)})
		}
	}
	slices.SortFunc(copies, func(a, b diskCopy) int { return cmp.Compare(a.name, b.name) })
	return copies
}
