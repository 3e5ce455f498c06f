package volume

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// Config is what a Manager needs of its node. All functions are required, and may be called concurrently.
type Config struct {
	Place Place
	// Dial connects to the store of another node, which serves Manager.Handler over HTTP/1.1.
	Dial func(context.Context, plan.Peer) (net.Conn, error)
	// InUse returns the folders of all processes of this node, including those that are starting. The folder of a
	// volume is its Path.
	InUse func(context.Context) ([]string, error)
	// CanStart returns the reason why this node cannot start a program, or nil.
	CanStart func(context.Context, *tree.Program) error
	// Freeze is store.Node.Freeze.
	Freeze func(ctx context.Context, paths []string, limit time.Duration) (thaw func() (held bool), err error)
	// Free returns how many bytes may be written before the disk's reserve is reached.
	Free func() (int64, error)
	// FreeInodes is like Free for inodes. It may be nil.
	FreeInodes func() (int64, error)
	// Changed is called when the Report has changed. It must not block. No lock of the Manager is held.
	Changed func()
	// InBackground calls work with a low priority, and returns when work has. The last pass of a move does not use it.
	InBackground func(work func())
	Log          *slog.Logger
	// AllowTmpfs accepts a store that is in memory, for development and tests.
	AllowTmpfs bool
}

// Report is the part of a store's report that is about volumes.
type Report struct {
	Copies    []plan.Copy
	Transfers []plan.TransferReport
	Orphans   []plan.Orphan
	// MissingBackups and Notices are those of plan.Report.
	MissingBackups []uint64
	Notices        []notice.Notice
	// Empty is set if the node has no copy of any volume and no transfer. It is not set until Run has looked.
	Empty bool
}

// Manager makes the volumes of a node follow the leader's plan.
type Manager struct {
	cfg Config
	// syncData is syncEntries. Tests replace it to model power cuts.
	syncData func(writes *linux.WriteWatch, paths []string) error
	// prepareSnapshot is prepareMirrorSnapshot. Tests replace it, because it needs DRBD.
	prepareSnapshot func(ctx context.Context, folder, scratch string, free int64) (blockSnapshot, error)
	// settleTime is how old the last change of a file must be for a later pass to skip the file.
	settleTime time.Duration

	wakeReconciler, wakeCleaner, wakeMeasurer chan struct{}
	// copyTurn has an element while a move makes its early passes, and backupTurn while a backup makes its passes.
	copyTurn, backupTurn chan struct{}
	// clearScratch deletes what an earlier process has left in the scratch folder. Only its first call has an effect.
	clearScratch func()
	// diskMu is held while an installed copy is sealed, marked, replaced or retired.
	diskMu     sync.Mutex
	goroutines sync.WaitGroup
	// reconciled belongs to the goroutine of Run.
	reconciled focusTracker

	mu       sync.Mutex
	plan     *indexedPlan  // nil until the first plan
	changed  chan struct{} // closed and replaced when the plan, the jobs, the installed copies or their marks change
	jobs     map[uint64]*job
	copies   []plan.Copy
	orphans  []plan.Orphan
	marks    markState
	sizes    map[string]measurement
	scans    map[scanKey]*scanResult
	empty    bool
	backups  backupState
	stranded strandedState
}

// indexedPlan is a plan whose All and Backups are sorted by name. It is never modified.
type indexedPlan struct {
	plan.Volumes
	version plan.Version
}

// current returns the volume with a name, or the zero value.
func (p *indexedPlan) current(name string) plan.Volume {
	if found := findByName(p.All, name); len(found) > 0 {
		return found[0]
	}
	return plan.Volume{}
}

// findByName returns the elements of a sorted list that have a name.
func findByName(sorted []plan.Volume, name string) []plan.Volume {
	first, _ := slices.BinarySearchFunc(sorted, plan.Volume{Name: name}, plan.Volume.Compare)
	end := first
	for end < len(sorted) && sorted[end].Name == name {
		end++
	}
	return sorted[first:end]
}

// sortedByName returns the volumes in order. It does not modify its argument.
func sortedByName(volumes []plan.Volume) []plan.Volume {
	if slices.IsSortedFunc(volumes, plan.Volume.Compare) {
		return volumes
	}
	return slices.SortedStableFunc(slices.Values(volumes), plan.Volume.Compare)
}

// New returns a Manager. It does not touch the disk.
func New(cfg Config) *Manager {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	m := &Manager{
		cfg: cfg, syncData: syncEntries, prepareSnapshot: prepareMirrorSnapshot, settleTime: time.Second,
		wakeReconciler: make(chan struct{}, 1), wakeCleaner: make(chan struct{}, 1), wakeMeasurer: make(chan struct{}, 1),
		copyTurn: make(chan struct{}, 1), changed: make(chan struct{}), marks: newMarkState(), stranded: strandedState{wake: make(chan struct{}, 1)},
		jobs: map[uint64]*job{}, sizes: map[string]measurement{}, scans: map[scanKey]*scanResult{},
		backupTurn: make(chan struct{}, 1), backups: backupState{snapshots: map[uint64]*snapshotSlot{}},
	}
	m.clearScratch = sync.OnceFunc(m.discardScratch)
	return m
}

// SetPlan gives the Manager a plan, and returns at once. A plan that is older than the last one is ignored. The caller
// must not modify the plan afterwards.
func (m *Manager) SetPlan(version plan.Version, volumes plan.Volumes) {
	next := &indexedPlan{Volumes: volumes, version: version}
	next.All, next.Backups = sortedByName(volumes.All), sortedByName(volumes.Backups)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.plan != nil && version.Compare(m.plan.version) < 0 {
		return
	}
	m.plan = next
	m.empty = m.empty && len(volumes.Incoming) == 0
	m.forgetScansLocked()
	m.broadcastLocked()
	wait.Wake(m.wakeReconciler)
}

// forgetScansLocked forgets the scans and the snapshots of the transfers that have ended.
func (m *Manager) forgetScansLocked() {
	hasEnded := func(generation uint64) bool {
		_, exists := m.findOutgoingLocked(generation)
		return !exists
	}
	maps.DeleteFunc(m.scans, func(key scanKey, _ *scanResult) bool { return hasEnded(key.generation) })
	for generation, slot := range m.backups.snapshots {
		if hasEnded(generation) {
			slot.cancel()
			delete(m.backups.snapshots, generation)
		}
	}
}

// findOutgoingLocked returns a transfer of which this node is the source. There must be a plan.
func (m *Manager) findOutgoingLocked(generation uint64) (plan.Transfer, bool) {
	return findTransfer(m.plan.Outgoing, generation)
}

// Report returns what the node has.
func (m *Manager) Report() Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := Report{Copies: slices.Clone(m.copies), Orphans: m.orphans, Empty: m.empty, MissingBackups: m.backups.missing}
	r.Notices = slices.Concat(m.backups.notices, m.stranded.notices)
	for i := range r.Copies {
		c := &r.Copies[i]
		unrecorded := m.marks.unrecorded[c.Name]
		c.Bytes, c.Generation, c.Mark = m.sizes[c.Name].bytes, unrecorded.generation, unrecorded.mark
	}
	for _, j := range m.jobs {
		if j.ctx.Err() == nil {
			r.Transfers = append(r.Transfers, j.report)
		}
	}
	slices.SortFunc(r.Transfers, func(a, b plan.TransferReport) int { return cmp.Compare(a.Generation, b.Generation) })
	return r
}

// Run follows the plans until ctx ends, and returns when all its goroutines have. It may be called once.
func (m *Manager) Run(ctx context.Context) {
	defer m.goroutines.Wait()
	m.clearScratch()
	m.allowSnapshots(true)
	defer m.allowSnapshots(false)
	m.goroutines.Go(func() { m.runCleaner(ctx) })
	m.goroutines.Go(func() { m.runMeasurer(ctx) })
	m.goroutines.Go(func() { m.runMarker(ctx) })
	m.goroutines.Go(func() { m.runStrandedReporter(ctx) })
	for ctx.Err() == nil {
		wait.SleepUntilWoken(ctx, m.wakeReconciler, m.reconcile(ctx))
	}
}

func (m *Manager) currentPlan() *indexedPlan {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.plan
}

func (m *Manager) broadcastLocked() {
	close(m.changed)
	m.changed = make(chan struct{})
}

// waitUntil waits until holds returns true, and returns false if ctx ends first. holds is called with m.mu held, and
// only once there is a plan.
func (m *Manager) waitUntil(ctx context.Context, holds func() bool) bool {
	for {
		m.mu.Lock()
		done, changed := m.plan != nil && holds(), m.changed
		m.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

func findTransfer(transfers []plan.Transfer, generation uint64) (plan.Transfer, bool) {
	i := slices.IndexFunc(transfers, func(t plan.Transfer) bool { return t.Generation == generation })
	if i < 0 {
		return plan.Transfer{}, false
	}
	return transfers[i], true
}

// backgroundUnless returns the value of scanner.inBackground for a pass of a move.
func (m *Manager) backgroundUnless(final bool) func(work func()) {
	if final {
		return nil
	}
	return m.cfg.InBackground
}
