package runner

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/oci"
)

const (
	// maxSpaceWait is how long a start on a full disk waits while the files of ended containers are being deleted.
	maxSpaceWait = 10 * time.Second
	// spaceSettleTime is how long it waits after that, because XFS frees the space of a deleted file a moment later.
	spaceSettleTime   = 100 * time.Millisecond
	spacePollInterval = 10 * time.Millisecond
)

// waitForFreedSpace delays the creation of a bundle while the disk is full, but may be about to get room. Otherwise a
// container that has filled the disk would be restarted with its layer in memory.
func (c *containers) waitForFreedSpace(ctx context.Context, b *oci.Bundle) {
	ctx, cancel := context.WithTimeout(ctx, maxSpaceWait)
	defer cancel()
	lastBusy := time.Now()
	for b.LacksDiskSpace() && time.Since(lastBusy) < spaceSettleTime && wait.Sleep(ctx, spacePollInterval) {
		if c.unfinished.Load() > 0 {
			lastBusy = time.Now()
		}
	}
}

// Bundles returns the bundles of the running containers, each with the name of its child.
func (r *Runner) Bundles() map[*oci.Bundle]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	names := make(map[*oci.Bundle]string)
	for _, p := range r.byKey {
		if b := p.container.bundle; b != nil && b.Inside == "" {
			names[b] = p.name
		}
	}
	return names
}
