package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
)

// This file clears the places of the unfinished erasures (fsm/erasures.go). Each place has a goroutine of its own, so a place
// that hangs holds up no other. Every request can be repeated, so a new leader simply begins again.

const (
	// After a pass that has left something, the delay doubles from firstRetry to maxRetry, or for a repository that has failed
	// from minRepositoryRetry to maxRepositoryRetry.
	minRepositoryRetry = 2 * time.Second
	maxRepositoryRetry = time.Minute
	// storePatience is how long a repository waits for the stores that answer, but are not done.
	storePatience = 30 * time.Second
)

// eraserTable has the erasers of a term. Its lock may be held during a View, and must not be taken in one.
type eraserTable struct {
	mu      sync.Mutex
	byPlace map[eraserKey]*eraser
}

// eraserKey identifies an eraser. tree is set only for a repository, whose settings belong to a tree.
type eraserKey struct {
	storereport.ErasurePlace
	tree string
}

func eraserKeyOf(e fsm.Erasure, place storereport.ErasurePlace) eraserKey {
	if place.Kind == storereport.PlaceRepository {
		return eraserKey{place, e.Tree()}
	}
	return eraserKey{ErasurePlace: place}
}

// eraser clears one place.
type eraser struct {
	eraserKey
	t    *term
	wake chan struct{} // capacity 1: the erasures have changed
	// progress is guarded by eraserTable.mu.
	progress storereport.ErasureProgress
	// failingSince belongs to the eraser's goroutine.
	failingSince time.Time
}

// ErasureProgress says how far the leader has come in each place that is not cleared yet. It returns nil on a node that does
// not lead, and must not be called in a View.
func (c *Coordinator) ErasureProgress() (all []storereport.ErasureProgress) {
	if t := c.current.Load(); t != nil {
		t.erasers.mu.Lock()
		defer t.erasers.mu.Unlock()
		for _, e := range t.erasers.byPlace {
			all = append(all, e.progress)
		}
	}
	return all
}

// updateErasers starts or wakes the eraser of each pending place. The caller holds term.refreshing.
func (t *term) updateErasers(erasures []fsm.Erasure) {
	t.erasers.mu.Lock()
	defer t.erasers.mu.Unlock()
	for _, e := range erasures {
		for _, place := range e.Pending {
			key := eraserKeyOf(e, place)
			if t.erasers.byPlace[key] == nil {
				next := &eraser{eraserKey: key, t: t, wake: make(chan struct{}, 1)}
				next.progress = storereport.ErasureProgress{Place: place, Tree: key.tree}
				t.erasers.byPlace[key] = next
				t.wg.Go(next.run)
			}
			wait.Wake(t.erasers.byPlace[key].wake)
		}
	}
}

func (e *eraser) run() {
	for delay := firstRetry; e.t.ctx.Err() == nil; delay *= 2 {
		pending := e.listPendingOrEnd()
		if len(pending) == 0 {
			return
		}
		var hasRepositoryFailed bool
		if e.Kind == storereport.PlaceRepository {
			hasRepositoryFailed = e.clearRepository(pending) != nil
		} else {
			e.clearNode(pending)
		}
		if hasRepositoryFailed {
			delay = min(max(delay, minRepositoryRetry), maxRepositoryRetry)
		} else {
			delay = min(delay, maxRetry)
		}
		wait.SleepUntilWoken(e.t.ctx, e.wake, delay)
	}
}

// listPendingOrEnd returns the erasures that wait for the place. If there are none, it removes the eraser from its table.
func (e *eraser) listPendingOrEnd() (pending []fsm.Erasure) {
	e.t.erasers.mu.Lock()
	defer e.t.erasers.mu.Unlock()
	e.t.c.cfg.Cluster.Machine().View(func(v fsm.View) {
		pending = slices.DeleteFunc(slices.Clone(v.Erasures()), func(erasure fsm.Erasure) bool {
			return !slices.Contains(erasure.Pending, e.ErasurePlace) || eraserKeyOf(erasure, e.ErasurePlace) != e.eraserKey
		})
	})
	if len(pending) == 0 {
		delete(e.t.erasers.byPlace, e.eraserKey)
	}
	return pending
}

func (e *eraser) updateProgress(change func(*storereport.ErasureProgress)) {
	e.t.erasers.mu.Lock()
	defer e.t.erasers.mu.Unlock()
	change(&e.progress)
}

// submitClearance takes the place off some erasures. If that fails, the next pass repeats the work.
func (e *eraser) submitClearance(numbers []uint64, whyGivenUp string) {
	if len(numbers) == 0 {
		return
	}
	change := fsm.VolumeChange{Op: fsm.VolumeCleared, Why: whyGivenUp, Clearance: &fsm.Clearance{Place: e.ErasurePlace, Erasures: numbers}}
	_, err := e.t.c.cfg.Cluster.Submit(e.t.ctx, fsm.Command{Type: fsm.TypeVolume, Volume: &change})
	if err != nil && !errors.Is(err, tree.ErrStale) && e.t.ctx.Err() == nil {
		e.t.c.cfg.Log.Warn("cannot record the progress of an erasure", "why", err)
	}
}

func listErasureNumbers(erasures []fsm.Erasure) (numbers []uint64) {
	for _, e := range erasures {
		numbers = append(numbers, e.Number)
	}
	return numbers
}

func planErasures(erasures []fsm.Erasure) (planned []plan.Erasure) {
	for _, e := range erasures {
		next := plan.Erasure{Number: e.Number, Logs: e.Paths(), Epoch: e.Epoch, Volumes: e.Volumes}
		if e.Snapshot.Name != "" {
			next.Volumes, next.Backup, next.At = []string{e.Snapshot.Volume()}, e.Snapshot.Backup, e.Snapshot.At
		}
		planned = append(planned, next)
	}
	return planned
}

// clearNode makes one pass over the logs or the store of a node.
func (e *eraser) clearNode(pending []fsm.Erasure) {
	switch n := e.t.c.cfg.Cluster.Machine().Roster().Node(e.ID); {
	case n == nil || n.State == fsm.NodeGone:
		name := e.t.latest.Load().nodeName(e.ID)
		e.submitClearance(listErasureNumbers(pending), fmt.Sprintf("%s has left the cluster with its %s", name, e.Kind))
	case n.State == fsm.NodeAlive:
		report, err := e.callNode(pending)
		if err == nil {
			e.failingSince = time.Time{}
		} else {
			report.Why, e.failingSince = err.Error(), cmp.Or(e.failingSince, time.Now())
		}
		e.updateProgress(func(p *storereport.ErasureProgress) {
			p.Why, p.IsUnreachable = report.Why, err != nil && time.Since(e.failingSince) >= unreachableAfter
		})
		e.submitClearance(report.Done, "")
	}
}

func (e *eraser) callNode(pending []fsm.Erasure) (plan.ErasureReport, error) {
	ctx, cancel := context.WithTimeout(e.t.ctx, callTimeout)
	defer cancel()
	client := e.t.c.clientFor(e.ID)
	defer e.t.c.closeClient(client)
	if e.Kind == storereport.PlaceStore {
		return client.EraseCopies(ctx, planErasures(pending))
	}
	e.t.c.cfg.Cluster.Machine().View(func(v fsm.View) {
		pending = slices.DeleteFunc(pending, func(erasure fsm.Erasure) bool { return v.IsStoppingOn(erasure, e.ID) })
	})
	if len(pending) == 0 {
		return plan.ErasureReport{Why: "the instance has not exited yet"}, nil
	}
	return client.EraseLogs(ctx, planErasures(pending))
}

// repositoryPass is what one pass over a repository must do.
type repositoryPass struct {
	// settings is nil if the tree no longer has the repository. id is "" unless a backup has recorded it.
	settings  *tree.Backup
	id        string
	isDamaged bool
	// The stores of the erasures in final are cleared. Any other store may be cut off and still be storing a snapshot, so the
	// erasures in early need another pass later.
	final, early []fsm.Erasure
}

func (e *eraser) planRepositoryPass(pending []fsm.Erasure) (pass repositoryPass) {
	progress := e.t.c.ErasureProgress()
	e.t.c.cfg.Cluster.Machine().View(func(v fsm.View) {
		_, pass.settings = v.FindRepository(e.tree, e.ID)
		for _, job := range v.BackupJobs() {
			if job.Repository.Address == e.ID {
				pass.id, pass.isDamaged = job.Repository.ID, job.Repository.Check.IsDamaged
			}
		}
		for _, erasure := range pending {
			waits := volumestatus.ListErasureWaits(v, erasure, progress)
			isStore := func(w volumestatus.ErasureWait) bool { return w.Kind == storereport.PlaceStore }
			isBusyStore := func(w volumestatus.ErasureWait) bool { return isStore(w) && !w.IsUnreachable }
			switch {
			case !slices.ContainsFunc(waits, isStore):
				pass.final = append(pass.final, erasure)
			case !slices.ContainsFunc(waits, func(w volumestatus.ErasureWait) bool { return w.ErasurePlace == e.ErasurePlace }):
			case !slices.ContainsFunc(waits, isBusyStore) || v.Clock()-erasure.Since >= storePatience:
				pass.early = append(pass.early, erasure)
			}
		}
	})
	return pass
}

// clearRepository makes one pass over a repository, and returns its fault.
func (e *eraser) clearRepository(pending []fsm.Erasure) error {
	pass := e.planRepositoryPass(pending)
	if pass.settings == nil {
		e.submitClearance(listErasureNumbers(pending), "the tree no longer has the repository with the snapshots")
		return nil
	}
	if len(pass.final)+len(pass.early) == 0 {
		return nil
	}
	err := errors.New("it is damaged, and a removal could damage the other backups; repair it first")
	if !pass.isDamaged {
		err = e.eraseSnapshots(pass)
	}
	if err != nil {
		e.updateProgress(func(p *storereport.ErasureProgress) {
			p.Why, p.IsUnreachable, p.FailedUpTo = err.Error(), true, pending[len(pending)-1].Number
		})
		return err
	}
	e.submitClearance(listErasureNumbers(pass.final), "")
	e.updateProgress(func(p *storereport.ErasureProgress) {
		p.Why, p.IsUnreachable = "", false
		p.Cleared = slices.DeleteFunc(slices.Concat(p.Cleared, listErasureNumbers(pass.early)), func(number uint64) bool { return number < pending[0].Number })
	})
	return nil
}

// eraseSnapshots asks one node after the other, because a repository at a path may be on only one of them.
func (e *eraser) eraseSnapshots(pass repositoryPass) error {
	repository, nodes := e.t.c.findRepositoryReaders(pass.settings)
	in := volume.SnapshotErasure{Tree: e.tree, Erasures: planErasures(slices.Concat(pass.final, pass.early)), Repository: repository, RepositoryID: pass.id}
	var refusal, failure error
	isMissing, isPath := false, strings.HasPrefix(strings.TrimPrefix(pass.settings.To, "local:"), "/")
	for _, n := range nodes {
		switch exists, refused, err := e.eraseSnapshotsOn(n.ID, in); {
		case err == nil && exists:
			return nil
		case err == nil:
			isMissing = true
		case refused && !isPath:
			return fmt.Errorf("on %s: %w", n.Name, err)
		case refused:
			refusal = cmp.Or(refusal, fmt.Errorf("on %s: %w", n.Name, err))
		default:
			failure = fmt.Errorf("on %s: %w", n.Name, err)
		}
	}
	if isMissing && refusal == nil { // no backup has created it
		return nil
	}
	return cmp.Or(refusal, failure, errors.New("no node is running"))
}

// eraseSnapshotsOn has no time limit while the node is reachable, because the node ends restic when it makes no progress.
func (e *eraser) eraseSnapshotsOn(node string, in volume.SnapshotErasure) (exists, refused bool, err error) {
	ctx, cancel := context.WithCancel(e.t.ctx)
	defer cancel()
	e.t.wg.Go(func() {
		defer cancel()
		_, _ = e.t.awaitSituation(ctx, func(s *situation) bool { return !s.isReachable(node) }) // either result ends the call
	})
	client := e.t.c.clientFor(node)
	defer e.t.c.closeClient(client)
	return client.EraseSnapshots(ctx, in)
}

// withoutErasedSnapshots leaves out the snapshots that an unfinished erasure is going to remove, so that nobody restores them.
func (c *Coordinator) withoutErasedSnapshots(backups [][]restic.Snapshot, erasures []fsm.Erasure) (left [][]restic.Snapshot) {
	planned := planErasures(erasures)
	isErased := func(s restic.Snapshot) bool {
		return slices.ContainsFunc(planned, func(e plan.Erasure) bool { return s.IsErasedBy(e, c.cfg.ClusterID) })
	}
	for _, backup := range backups {
		if staying := slices.DeleteFunc(backup, isErased); len(staying) > 0 {
			left = append(left, staying)
		}
	}
	return left
}
