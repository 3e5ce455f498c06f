package leader

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file decides whether the data that a removal, an import or a restore gives up may be deleted (P23).
//
// A user who gives up the data of a lost home has had no choice, and the home may have writes that exist nowhere else. So just
// before such a change, the leader asks the home for its copy. Only if the home answers is that generation released, and nodes
// delete only what is released. The state of the node would not do, because a node counts as alive for a while after its loss,
// and while its store is down.
//
// Releases are not in the log. If the leader changes before the home has its plan, the home keeps a copy too many, and reports it.

// releaseTimeout is how long a home may take to confirm that it has its copy.
const releaseTimeout = 5 * time.Second

// releaseTable has the releases of a term.
type releaseTable struct {
	mu sync.Mutex
	// volumes has the records of the last fsm.MaxVolumes released generations, oldest first.
	volumes []fsm.Volume
	// homeWasAway has the generations of the transfers during which the home of a volume was unreachable.
	homeWasAway map[uint64]bool
}

// ReleaseDuring calls submit, which may replace or remove the current generations of volumes, and returns its error. It first
// releases those whose home answers. kept has the others.
func (c *Coordinator) ReleaseDuring(ctx context.Context, names []string, submit func() error) (kept []fsm.Volume, err error) {
	if t := c.current.Load(); t != nil {
		return t.releaseDuring(ctx, names, submit)
	}
	return nil, submit()
}

// FindRelease returns the last record of a generation of a volume, if this leader has released it. It does not block, and may be
// called in a View.
func (c *Coordinator) FindRelease(name string, generation uint64) (volume fsm.Volume, isReleased bool) {
	t := c.current.Load()
	if t == nil {
		return volume, false
	}
	t.releases.mu.Lock()
	defer t.releases.mu.Unlock()
	for _, v := range t.releases.volumes {
		if v.Name == name && v.Generation == generation {
			return v, true
		}
	}
	return volume, false
}

func (t *term) releaseDuring(ctx context.Context, names []string, submit func() error) (kept []fsm.Volume, err error) {
	ctx, cancel := context.WithTimeout(ctx, releaseTimeout)
	defer cancel()
	for _, v := range t.currentVolumes(names) {
		if t.isConfirmedByHome(ctx, v) {
			t.releases.add(v) // before the change, so that the first plan with the change has the release too
		} else {
			kept = append(kept, v)
		}
	}
	err = submit()
	t.releases.withdrawReleases(t.currentVolumes(names)) // a refused change must leave no release for a later one
	return kept, err
}

func (t *term) currentVolumes(names []string) (volumes []fsm.Volume) {
	t.c.cfg.Cluster.Machine().View(func(v fsm.View) { volumes = v.ExistingVolumes(names) })
	return volumes
}

// isConfirmedByHome reports whether the home of a volume answers before ctx ends, and finds its copy.
func (t *term) isConfirmedByHome(ctx context.Context, v fsm.Volume) bool {
	if home := t.c.cfg.Cluster.Machine().Roster().Node(v.Home); home == nil || home.State != fsm.NodeAlive {
		return false
	}
	client := t.c.clientFor(v.Home)
	defer t.c.closeClient(client)
	for known := (plan.Report{}); ; {
		report, err := client.WaitReport(ctx, known)
		if errors.Is(err, store.ErrUnusable) || err != nil && !wait.Sleep(ctx, stepRetry) {
			return false
		}
		// A store that has just started lists its copies only after its first plan.
		if i := slices.IndexFunc(report.Copies, func(c plan.Copy) bool { return c.Name == v.Name }); i >= 0 {
			return report.Copies[i].Fault == "" || report.Copies[i].Older && !v.Mirror.HasImage() // a standby may have the newer copy
		}
		known = report
	}
}

// commitReplacement submits the commit of an import or a restore.
func (t *term) commitReplacement(transfer fsm.Transfer, commit fsm.Command) {
	t.releases.mu.Lock()
	names := transfer.Volumes
	if t.releases.homeWasAway[transfer.Generation] { // the user may have been promised that the copy stays
		names = nil
	}
	t.releases.mu.Unlock()
	_, _ = t.releaseDuring(t.ctx, names, func() error { t.submitStep(transfer.Generation, commit); return nil })
}

// noteAbsentHomes updates homeWasAway.
func (r *releaseTable) noteAbsentHomes(s *situation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.homeWasAway, func(generation uint64, _ bool) bool { return !s.volumes.hasTransfer(generation) })
	for _, transfer := range s.volumes.transfers {
		for _, name := range transfer.Volumes {
			if home := s.volumes.find(name).Home; home != "" && !s.isReachable(home) {
				r.homeWasAway[transfer.Generation] = true
			}
		}
	}
}

func (r *releaseTable) add(v fsm.Volume) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.volumes = append(r.volumes[max(0, len(r.volumes)+1-fsm.MaxVolumes):], v)
}

func (r *releaseTable) withdrawReleases(volumes []fsm.Volume) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range volumes {
		r.volumes = slices.DeleteFunc(r.volumes, func(old fsm.Volume) bool { return old.Name == v.Name && old.Generation == v.Generation })
	}
}

// planFor returns plan.Volumes.Released for a node.
func (r *releaseTable) planFor(node string, s *volumeState) (released []plan.Volume) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, v := range r.volumes {
		if v.Home == node && s.find(v.Name).Generation != v.Generation {
			released = append(released, plan.Volume{Name: v.Name, ID: v.ID, Generation: v.Generation})
		}
	}
	return released
}
