package runner

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/wire/claim"
)

// If several children start on a new shared volume at once, the children with read_only wait until a writer's image has filled
// it. Otherwise a program that reads its files only at its start would miss them.

// maxWriterWait limits that wait, because the writer may be waiting for something else.
const maxWriterWait = 30 * time.Second

// checkForStartingWriter returns an obstacle if p only reads an empty volume that another start is about to prepare.
func (r *Runner) checkForStartingWriter(p *proc, volumes []claim.Volume, waited time.Duration) *claim.Obstacle {
	var empty []claim.Volume
	for _, v := range volumes {
		if v.Shared && v.ReadOnly && waited < maxWriterWait && linux.IsEmptyFolder(v.Path) {
			empty = append(empty, v)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p.folders.awaitsWriter = false
	for _, v := range empty {
		for _, other := range r.byKey {
			if other != p && !other.folders.awaitsWriter && other.isAboutToPrepare(v.Path) { // two starts must not wait for each other
				p.folders.awaitsWriter = true
				return &claim.Obstacle{Reason: "volume " + v.Name + " is new, and " + other.name + " fills it first"}
			}
		}
	}
	return nil
}

// isAboutToPrepare reports whether p is a child that will write to the volume at path, and has not prepared it yet. Under mu.
func (p *proc) isAboutToPrepare(path string) bool {
	if p.kind != kindChild || p.folders.wanted == nil || p.folders.prepared || p.hasEnded() {
		return false
	}
	return slices.ContainsFunc(p.folders.wanted.Volumes, func(v claim.Volume) bool { return v.Path == path && !v.ReadOnly })
}
