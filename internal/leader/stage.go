package leader

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/tree"
)

const (
	// stageTime is how long a spec stays staged after the last call for it.
	stageTime = 5 * time.Minute
	// A tree has at most maxStagedPerTree staged specs; a further one replaces the oldest. maxStaged limits their total.
	maxStagedPerTree = 4
	maxStaged        = 2048
	// proposeWait is how long Propose waits for nodes that are still fetching. It waits only refusalWait if nothing is
	// expected to change, which allows for reports that are on their way.
	proposeWait = 5 * time.Second
	refusalWait = time.Second
)

// ErrPending means that nodes are still fetching the files of a spec. Nothing was submitted; the call may be repeated.
var ErrPending = errors.New("the files have not reached the nodes yet")

// stagedSpec is a spec that is about to be applied.
type stagedSpec struct {
	tree     string
	programs []program
	folders  folderSet
	// submitted is set once the spec may be in the log.
	submitted atomic.Bool
	expires   time.Time // guarded by stageTable.mu
}

// stageTable has the staged specs. Its methods may be called concurrently.
type stageTable struct {
	mu    sync.Mutex
	specs []*stagedSpec // the least recently used first
}

// add stages the specs that have files, or renews them.
func (s *stageTable) add(specs []*tree.Spec, now time.Time) (staged []*stagedSpec, err error) {
	for _, spec := range specs {
		programs := programsOf(spec)
		for _, p := range programs {
			if !p.spec.Program.IsUploaded() {
				return nil, refusalf("the files of %s have not been uploaded; apply the tree file with selfware-node apply", p.path)
			}
		}
		if len(programs) > 0 {
			staged = append(staged, &stagedSpec{tree: spec.Name, programs: programs, folders: foldersOf(programs)})
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, spec := range staged {
		same := slices.IndexFunc(s.specs, spec.needsSameAs)
		if same >= 0 {
			staged[i] = s.specs[same]
			s.specs = slices.Delete(s.specs, same, same+1)
		}
		s.makeRoomInTree(spec.tree)
		if len(s.specs) >= maxStaged {
			return nil, fmt.Errorf("%w: the files of %d tree files are being distributed", cluster.ErrBusy, maxStaged)
		}
		staged[i].expires = now.Add(stageTime)
		s.specs = append(s.specs, staged[i])
	}
	return staged, nil
}

// needsSameAs reports whether two specs need the same folders on the same nodes.
func (s *stagedSpec) needsSameAs(other *stagedSpec) bool {
	return s.tree == other.tree && slices.EqualFunc(s.programs, other.programs, func(a, b program) bool {
		return a.path == b.path && slices.Equal(a.files(), b.files()) && maps.Equal(a.spec.Placement.Needs, b.spec.Placement.Needs) &&
			a.spec.EachNode == b.spec.EachNode && a.failsOver() == b.failsOver() &&
			a.isPrivate == b.isPrivate && slices.Equal(a.spec.Placement.Nodes, b.spec.Placement.Nodes)
	})
}

// makeRoomInTree drops the oldest staged spec of a tree that has reached its limit.
func (s *stageTable) makeRoomInTree(name string) {
	var indexes []int
	for i, spec := range s.specs {
		if spec.tree == name {
			indexes = append(indexes, i)
		}
	}
	if len(indexes) >= maxStagedPerTree {
		s.specs = slices.Delete(s.specs, indexes[0], indexes[0]+1)
	}
}

// remove drops the specs that match.
func (s *stageTable) remove(match func(*stagedSpec) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.specs = slices.DeleteFunc(s.specs, match)
}

// current drops the specs that have expired, and returns the others.
func (s *stageTable) current(now time.Time) []*stagedSpec {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.specs = slices.DeleteFunc(s.specs, func(spec *stagedSpec) bool { return !now.Before(spec.expires) })
	return slices.Clone(s.specs)
}

// nextExpiry returns a channel that receives when the first spec expires. It returns nil if no spec is staged.
func (s *stageTable) nextExpiry() <-chan time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.specs) == 0 {
		return nil
	}
	return time.After(time.Until(s.specs[0].expires))
}

// Stage makes the voters, and the nodes that will need them, fetch the folders of specs that are about to be applied. It
// returns how far they have come, and does not wait. Call it after the upload. The specs stay staged for five minutes
// after the last call or until they are applied, and must not be changed.
func (c *Coordinator) Stage(specs ...*tree.Spec) (Progress, error) {
	t, err := c.leadingTerm()
	if err != nil {
		return Progress{}, err
	}
	staged, err := t.stages.add(specs, time.Now())
	if err != nil {
		return Progress{}, err
	}
	defer wait.Wake(t.wake) // the loop sets the timer for the expiry
	return progressOf(t.refresh().situation, staged), nil
}

// Changed returns a channel that is closed when a report, a plan or the leader next changes. Call it before the method
// whose result may change. On a node that does not lead, the channel is already closed.
func (c *Coordinator) Changed() <-chan struct{} {
	if t := c.current.Load(); t != nil {
		return t.latest.Load().replaced
	}
	closed := make(chan struct{})
	close(closed)
	return closed
}

// Propose stages specs, and calls submit once their Progress is Ready. The voters do not change until submit returns.
// Propose waits a few seconds at most. If it has not called submit by then, it returns Progress.Err. If no spec has files,
// it just calls submit.
func (c *Coordinator) Propose(ctx context.Context, specs []*tree.Spec, submit func() error) error {
	if !slices.ContainsFunc(specs, func(spec *tree.Spec) bool { return len(programsOf(spec)) > 0 }) {
		return submit()
	}
	t, err := c.leadingTerm()
	if err != nil {
		return err
	}
	for began := time.Now(); ; {
		changed := t.latest.Load().replaced
		submitted, err := t.submitIfReady(ctx, specs, submit)
		patience := proposeWait
		if errors.Is(err, tree.ErrRefused) {
			patience = refusalWait
		} else if !errors.Is(err, ErrPending) {
			return err
		}
		if submitted || time.Since(began) >= patience {
			return err
		}
		select {
		case <-changed:
		case <-time.After(patience - time.Since(began)):
		case <-ctx.Done():
			return err
		}
	}
}

func (t *term) submitIfReady(ctx context.Context, specs []*tree.Spec, submit func() error) (submitted bool, err error) {
	if err := t.lockVoters(ctx); err != nil {
		return false, err
	}
	defer t.unlockVoters()
	staged, err := t.stages.add(specs, time.Now())
	if err != nil {
		return false, err
	}
	progress := progressOf(t.refresh().situation, staged)
	if t.ctx.Err() != nil {
		return false, cluster.ErrNotLeader
	}
	if !progress.Ready {
		return false, progress.Err
	}
	for _, spec := range staged {
		spec.submitted.Store(true)
	}
	if err := submit(); err != nil {
		return true, err
	}
	t.stages.remove(func(spec *stagedSpec) bool { return slices.Contains(staged, spec) }) // the state retains their folders now
	return true, nil
}
