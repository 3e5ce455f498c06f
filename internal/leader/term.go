package leader

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const (
	// unusedScanGap is the least time between two scans of the state while the cluster uses neither files nor volumes.
	unusedScanGap = 50 * time.Millisecond
	// candidateTime is how long a server without a vote keeps fetching after it was removed. A leave that has timed out
	// removes the successor, and the next attempt should find it further along.
	candidateTime = 10 * time.Minute
)

// term is the Coordinator's state during one term as the leader.
type term struct {
	c      *Coordinator
	ctx    context.Context // ends with the leadership
	number uint64
	wg     sync.WaitGroup
	wake   chan struct{} // capacity 1: refresh now
	// voterSlot is a lock (capacity 1). It is held during a change of voters, and while a spec is checked and submitted.
	voterSlot chan struct{}
	// surveySlots limits how many nodes with an empty plan are asked at once.
	surveySlots chan struct{}
	verifier    verifier
	lastSeq     atomic.Uint64 // of the versions of plans
	statuses    sync.Map      // node id -> *status
	// statusChanged is set when a link has published a status that the latest situation lacks.
	statusChanged atomic.Bool
	// localUse is when the API last asked for the local store, or nil.
	localUse atomic.Pointer[time.Time]
	latest   atomic.Pointer[published]
	stages   stageTable
	steps    transferSteps
	releases releaseTable
	searches backupSearches
	erasers  eraserTable

	// refreshing guards the fields below. Its holder reads the replicated state, so it must not be locked in a View.
	refreshing  sync.Mutex
	ended       bool
	scanner     *scanner
	links       map[string]*link
	candidates  map[string]time.Time // when each server without a vote was last seen
	folderPlans map[string][]plan.Wanted
	// surveyed is set once every reachable node has reported in this term.
	surveyed bool
	// hurried is set once a caller has needed the reports of all nodes.
	hurried bool
}

// published is the result of a refresh.
type published struct {
	*situation
	// shortSince says since when each folder of a current spec has not been on a majority of the voters.
	shortSince map[plan.Folder]time.Time
	// replaced is closed when there is a newer situation, or the term has ended.
	replaced chan struct{}
}

func newTerm(ctx context.Context, c *Coordinator, number uint64) *term {
	t := &term{
		c: c, ctx: ctx, number: number, wake: make(chan struct{}, 1), voterSlot: make(chan struct{}, 1),
		surveySlots: make(chan struct{}, maxSurveys), verifier: verifier{slot: make(chan struct{}, 1)},
		steps:    transferSteps{submitting: make(map[uint64]bool), imports: make(map[string]*ownedImport)},
		releases: releaseTable{homeWasAway: make(map[uint64]bool)},
		searches: backupSearches{slots: make(chan struct{}, maxSearches), waiting: make(map[listingKey]*sharedListing)},
		erasers:  eraserTable{byPlace: make(map[eraserKey]*eraser)},
		scanner:  newScanner(c.cfg.Cluster.Machine()), links: make(map[string]*link), candidates: make(map[string]time.Time),
	}
	first := &situation{self: c.cfg.NodeID, roster: t.scanner.roster, volumes: t.scanner.volumes}
	t.latest.Store(&published{situation: first, replaced: make(chan struct{})})
	return t
}

// run refreshes the plans after each change, until the term ends.
func (t *term) run() {
	t.wg.Go(t.recordMarks)
	for t.ctx.Err() == nil {
		changed := t.c.cfg.Cluster.Watch()
		s := t.refresh()
		if !s.isUsed() && !t.waitFor(nil, time.After(unusedScanGap)) {
			continue
		}
		t.waitFor(changed, t.stages.nextExpiry())
	}
	t.refreshing.Lock()
	t.ended = true
	close(t.latest.Load().replaced)
	t.refreshing.Unlock()
	t.wg.Wait()
}

// waitFor waits for a change or a timer. It returns false if it was woken, or the term ended, before that.
func (t *term) waitFor(changed <-chan struct{}, timer <-chan time.Time) bool {
	select {
	case <-changed:
		return true
	case <-timer:
		return true
	case <-t.wake:
	case <-t.ctx.Done():
	}
	return false
}

// refresh reads what has changed, passes new plans to the links, and takes the next steps of transfers. The result is at
// least as new as the state, the voters and the staged specs were at the call.
func (t *term) refresh() *published {
	t.refreshing.Lock()
	defer t.refreshing.Unlock()
	previous := t.latest.Load()
	if t.ended {
		return previous
	}
	staged := t.stages.current(time.Now())
	stagedTrees := make(map[string]bool)
	for _, spec := range staged {
		stagedTrees[spec.tree] = true
	}
	t.scanner.scan(stagedTrees)
	statusChanged := t.statusChanged.Swap(false)
	s := t.readSituation(previous.situation, staged, statusChanged)
	samePlans := s.generation == previous.generation && s.givesSameFolderPlans(previous.situation)
	next := previous
	if !samePlans || statusChanged || s.volumes != previous.volumes {
		next = &published{situation: s, shortSince: previous.shortSince, replaced: make(chan struct{})}
		if !samePlans {
			t.folderPlans, next.shortSince = planFolders(s), findShortages(s, previous.shortSince, time.Now())
		}
		t.latest.Store(next)
		close(previous.replaced)
	}
	if !samePlans || s.volumes != previous.volumes {
		t.updateLinks(s)
	}
	if s.volumes != previous.volumes {
		t.updateSearches(s.volumes)
	}
	if !isSameSlice(s.volumes.erasures, previous.volumes.erasures) {
		t.updateErasers(s.volumes.erasures)
	}
	t.releases.noteAbsentHomes(s)
	t.advanceTransfers(s)
	return next
}

// readSituation combines the results of the last scan with the voters and the reports.
func (t *term) readSituation(previous *situation, staged []*stagedSpec, statusChanged bool) *situation {
	scan := t.scanner
	s := &situation{self: t.c.cfg.NodeID, generation: scan.generation, roster: scan.roster, volumes: scan.volumes, stores: previous.stores}
	if statusChanged {
		s.stores = make(map[string]*status, len(t.links))
		for id := range t.links {
			s.stores[id] = t.statusOf(id)
		}
	}
	s.voters, s.keepers = t.readServers()
	// Prefetchers are chosen once all nodes have reported, so that a new leader finds those that its predecessor chose.
	if !t.surveyed && (statusChanged || s.roster != previous.roster) && s.hasAllReports() {
		t.surveyed = true
		for _, c := range scan.tracked {
			c.files = nil
		}
	}
	var hasFiles func(node, treeName string, files []tree.Files) bool
	if t.surveyed {
		hasFiles = func(node, treeName string, files []tree.Files) bool {
			return !s.keepers[node] && s.store(node).hasFiles(treeName, files)
		}
	}
	s.trees, s.staged = scan.treeFiles(hasFiles), make(map[*stagedSpec]demandSet)
	for _, spec := range staged {
		demands, known := previous.staged[spec]
		if !known || s.roster != previous.roster || s.trees[spec.tree] != previous.trees[spec.tree] {
			demands = scan.demandsOf(spec)
		}
		s.staged[spec] = demands
	}
	return s
}

// readServers returns situation.voters and situation.keepers.
func (t *term) readServers() (voters []string, keepers map[string]bool) {
	keepers = make(map[string]bool)
	now := time.Now()
	for _, server := range t.c.cfg.Cluster.Servers() {
		id := string(server.ID)
		keepers[id] = true
		if server.Suffrage == raft.Voter {
			voters = append(voters, id)
			delete(t.candidates, id)
		} else {
			t.candidates[id] = now
		}
	}
	maps.DeleteFunc(t.candidates, func(id string, seen time.Time) bool { return now.Sub(seen) > candidateTime })
	for id := range t.candidates {
		keepers[id] = true
	}
	slices.Sort(voters)
	return voters, keepers
}

// updateLinks gives each node's link its plan.
func (t *term) updateLinks(s *situation) {
	for id, l := range t.links {
		if n := s.roster.Node(id); n == nil || n.State == fsm.NodeGone {
			l.stop()
			delete(t.links, id)
			t.statuses.Delete(id)
		}
	}
	involved, hasImages := s.volumes.involvedNodes(), s.hasImages()
	isUrgent := s.isUsed() || t.hurried || len(s.volumes.removed) > 0 // a node may return with a copy of the last volume
	for _, n := range s.roster.All() {
		if n.State == fsm.NodeGone {
			continue
		}
		l := t.links[n.ID]
		if l == nil {
			l = newLink(t, n.ID)
			t.links[n.ID] = l
		}
		p := plan.Plan{Version: plan.Version{Generation: s.generation, Term: t.number}, Folders: t.folderPlans[n.ID], CheckImages: hasImages}
		// Any store that is not empty may have an outdated copy of a volume.
		if report := s.store(n.ID).report; involved[n.ID] || len(p.Folders) > 0 || report != nil && !report.Empty {
			p.Volumes = l.volumePlan(s)
		}
		l.setAssignment(assignment{plan: p, alive: n.State == fsm.NodeAlive, boot: n.Boot, urgent: isUrgent})
	}
}

func (t *term) statusOf(id string) *status {
	if st, found := t.statuses.Load(id); found {
		return st.(*status)
	}
	return unknownStatus
}

// noteLocalUse makes the local store get plans for a while even if they are empty, so that it can delete an upload that
// is never staged.
func (t *term) noteLocalUse() {
	t.localUse.Store(new(time.Now()))
	t.refreshing.Lock()
	defer t.refreshing.Unlock()
	if l := t.links[t.c.cfg.NodeID]; l != nil && !t.ended {
		l.start()
	}
}

// hurryReports makes the links ask their nodes now, although the cluster may not use any store yet.
func (t *term) hurryReports() {
	t.refresh()
	t.refreshing.Lock()
	defer t.refreshing.Unlock()
	if !t.hurried && !t.ended {
		t.hurried = true
		t.updateLinks(t.latest.Load().situation)
	}
}

// awaitSituation refreshes the situation, and returns the first situation for which done is true.
func (t *term) awaitSituation(ctx context.Context, done func(*situation) bool) (*situation, error) {
	for s := t.refresh(); ; s = t.latest.Load() {
		if t.ctx.Err() != nil {
			return s.situation, cluster.ErrNotLeader
		}
		if done(s.situation) {
			return s.situation, nil
		}
		select {
		case <-s.replaced:
		case <-ctx.Done():
			return s.situation, ctx.Err()
		}
	}
}

// lockVoters takes voterSlot. After it has succeeded, the caller must call unlockVoters.
func (t *term) lockVoters(ctx context.Context) error {
	select {
	case t.voterSlot <- struct{}{}:
		return nil
	case <-t.ctx.Done():
		return cluster.ErrNotLeader
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *term) unlockVoters() {
	<-t.voterSlot
	wait.Wake(t.wake)
}

// verifier verifies the leadership for many links at once.
type verifier struct {
	slot    chan struct{} // a lock (capacity 1) that guards passed
	started atomic.Uint64 // the number of verifications that have begun
	passed  uint64        // the number of the last one that succeeded
}

// verifyLeadership returns nil if this node still led in this term at some moment after the call.
func (t *term) verifyLeadership(ctx context.Context) error {
	v := &t.verifier
	before := v.started.Load()
	select {
	case v.slot <- struct{}{}:
		defer func() { <-v.slot }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if v.passed > before {
		return nil
	}
	number := v.started.Add(1)
	if err := t.c.cfg.Cluster.Verify(ctx); err != nil {
		return err
	}
	if t.ctx.Err() != nil {
		return cluster.ErrNotLeader
	}
	v.passed = number
	return nil
}
