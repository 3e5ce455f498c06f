package leader

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
)

const (
	// callTimeout is how long a store may take to answer.
	callTimeout = 10 * time.Second
	// unreachableAfter is how long the calls to a store must have failed before nothing waits for it any more.
	unreachableAfter = 10 * time.Second
	// stalledAfter is how long a store may fetch without progress before that counts as a failure, as when its disk hangs.
	stalledAfter = 2 * time.Minute
	// A plan is repeated after resendInterval. While the store fetches or copies, it is repeated after busyResendInterval,
	// which shows soon if the store hangs.
	resendInterval     = 45 * time.Second
	busyResendInterval = 2 * time.Second
	// While a node lacks something to run images, its plan is repeated after lackResendInterval, so that it checks again.
	lackResendInterval = 5 * time.Second
	// After a failed call the delay doubles from firstRetry to maxRetry, or to maxIdleRetry if the plan is empty and the
	// cluster uses no stores.
	firstRetry   = 20 * time.Millisecond
	maxRetry     = time.Second
	maxIdleRetry = 10 * time.Minute
	// At most maxSurveys nodes with an empty plan are asked at once. If the cluster uses no stores, that begins after
	// surveyDelay, and each question is followed by surveyPause.
	maxSurveys  = 8
	surveyDelay = time.Minute
	surveyPause = time.Second
)

// assignment is what a link must do.
type assignment struct {
	plan  plan.Plan // without Version.Seq
	alive bool
	boot  string
	// urgent is set if the cluster uses files or has had volumes, so the node's report is needed even if its plan is empty.
	urgent bool
}

func (a assignment) equals(b assignment) bool {
	return a.alive == b.alive && a.boot == b.boot && a.urgent == b.urgent && a.plan.Equal(b.plan)
}

// link sends plans to one store, and publishes its status. It has a goroutine only while there is something to do.
type link struct {
	t    *term
	id   string
	wake chan struct{} // capacity 1: the assignment has changed

	// volumes caches the result of volumePlan. Only the holder of term.refreshing uses these fields.
	volumes       plan.Volumes
	volumesState  *volumeState
	volumesRoster *fsm.Roster

	mu      sync.Mutex
	next    assignment
	running bool
	cancel  context.CancelFunc // ends the calls of the running goroutine

	// The fields below belong to the running goroutine.
	sent   plan.Plan
	boot   string
	status status
	// neededSince has, for each folder that sent forbids to delete, the first of the consecutive plans that did so.
	neededSince  map[plan.Folder]plan.Version
	failingSince time.Time
	progressedAt time.Time // when the store's fetches last changed
}

func newLink(t *term, id string) *link { return &link{t: t, id: id, wake: make(chan struct{}, 1)} }

// volumePlan returns the part of the node's plan that is about volumes.
func (l *link) volumePlan(s *situation) plan.Volumes {
	if l.volumesState != s.volumes || l.volumesRoster != s.roster {
		l.volumes, l.volumesState, l.volumesRoster = s.volumes.planFor(l.id, s.roster, l.t.c.cfg.Unseal, l.volumes), s.volumes, s.roster
		l.volumes.Released = l.t.releases.planFor(l.id, s.volumes)
	}
	return l.volumes
}

// setAssignment gives the link a new assignment. The caller holds term.refreshing.
func (l *link) setAssignment(next assignment) {
	l.mu.Lock()
	previous := l.next
	l.next = next
	if l.running && (!next.alive || next.boot != previous.boot) {
		l.cancel() // a call to a node that is gone may hang
	}
	l.mu.Unlock()
	if !previous.equals(next) {
		wait.Wake(l.wake)
		l.start()
	}
}

func (l *link) stop() { l.setAssignment(assignment{}) }

func (l *link) assignment() assignment {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.next
}

// start starts the goroutine if it has work. The caller holds term.refreshing.
func (l *link) start() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.running && l.hasWork(l.next) {
		l.running, l.cancel = true, func() {}
		l.t.wg.Go(l.run)
	}
}

// hasWork reports whether the store must be called. An empty store with an empty plan is left alone, once it has
// reported that it can run the images of the cluster.
func (l *link) hasWork(a assignment) bool {
	if !a.alive || l.t.ctx.Err() != nil {
		return false
	}
	used := l.t.localUse.Load()
	if l.id == l.t.c.cfg.NodeID && used != nil && time.Since(*used) < 2*resendInterval {
		return true
	}
	if !a.plan.IsEmpty() || !l.sent.IsEmpty() {
		return true
	}
	isKnownEmpty := l.status.report != nil && l.status.report.Empty
	needsImageCheck := a.plan.CheckImages != l.status.accepted.CheckImages || l.status.hasImageLacks()
	return !isKnownEmpty || needsImageCheck || l.status.unusable
}

func (l *link) run() {
	client := l.t.c.clientFor(l.id)
	defer l.t.c.closeClient(client)
	for {
		ctx, cancel := context.WithCancel(l.t.ctx)
		l.mu.Lock()
		running := l.hasWork(l.next)
		l.running, l.cancel = running, cancel
		l.mu.Unlock()
		if running {
			l.callUntilIdle(ctx, client)
		}
		cancel()
		if !running {
			return
		}
	}
}

// callUntilIdle calls the store until there is no more work, or ctx ends.
func (l *link) callUntilIdle(ctx context.Context, client *store.Client) {
	if boot := l.assignment().boot; boot != l.boot {
		// The node may have come back with another disk.
		l.boot, l.status, l.failingSince = boot, status{}, time.Time{}
		l.publishStatus()
	}
	for delay := firstRetry; ctx.Err() == nil && l.hasWork(l.assignment()); delay *= 2 {
		if l.sendFirstPlan(ctx, client) {
			delay = firstRetry
			l.followStore(ctx, client)
		}
		a := l.assignment()
		if !l.hasWork(a) {
			return
		}
		delay = min(delay, maxIdleRetry)
		if a.urgent {
			delay = min(delay, maxRetry)
		}
		l.pause(ctx, delay)
	}
}

// pause waits for a time, or until the assignment changes.
func (l *link) pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-l.wake:
	case <-ctx.Done():
	}
}

// sendFirstPlan sends a plan to a store that is not being followed, and reports whether it answered. Nodes that are only
// asked whether they have anything take turns.
func (l *link) sendFirstPlan(ctx context.Context, client *store.Client) bool {
	isFirst := l.sent.Version.Seq == 0
	for until := time.Now().Add(surveyDelay); isFirst && !l.assignment().urgent && ctx.Err() == nil && time.Now().Before(until); {
		l.pause(ctx, time.Until(until))
	}
	for a := l.assignment(); isFirst && a.plan.IsEmpty(); a = l.assignment() {
		select {
		case l.t.surveySlots <- struct{}{}:
			defer func() { <-l.t.surveySlots }()
			answered := l.sendPlan(ctx, client)
			if !a.urgent {
				l.pause(ctx, surveyPause)
			}
			return answered
		case <-l.wake:
		case <-ctx.Done():
			return false
		}
	}
	return l.sendPlan(ctx, client)
}

// sendPlan sends the current plan, and reports whether the store answered.
func (l *link) sendPlan(ctx context.Context, client *store.Client) bool {
	p, began := l.assignment().plan, time.Now()
	call, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if l.t.verifyLeadership(call) != nil {
		return false
	}
	p.Version.Seq = l.sent.Version.Seq
	if p.Version.Seq == 0 || !p.Equal(l.sent) {
		p.Version.Seq = l.t.lastSeq.Add(1)
		l.recordSending(p)
	}
	report, err := client.SendPlan(call, p)
	if err != nil {
		l.recordFailure(ctx, began, err)
		return false
	}
	l.recordReport(report)
	return true
}

// isOutdated reports whether the assignment has a plan that must be sent now. News that only concerns other nodes waits for
// the next plan, so that a new volume does not cost a plan for each node of the cluster.
func (l *link) isOutdated() bool {
	p := l.assignment().plan
	p.Version.Seq = l.sent.Version.Seq
	if sent := &l.sent.Volumes; sent.LastGeneration > 0 && onlyAddsVolumesElsewhere(sent.All, p.Volumes.All) {
		// A plan with a LastGeneration lists all volumes. So the added volumes are new, and this node has no copy of them.
		p.Volumes.All, p.Volumes.LastGeneration = sent.All, sent.LastGeneration
	}
	return !p.Equal(l.sent)
}

// onlyAddsVolumesElsewhere reports whether next has all volumes of old unchanged, and no further volume of the plan's node.
func onlyAddsVolumesElsewhere(old, next []plan.Volume) bool {
	return !slices.ContainsFunc(plan.FindEdits(old, next, plan.Volume.Compare), func(e plan.Edit[plan.Volume]) bool {
		return e.Drop > 0 || slices.ContainsFunc(e.Insert, func(v plan.Volume) bool { return v.Here })
	})
}

// pollResult is the answer to a long poll.
type pollResult struct {
	report plan.Report
	err    error
}

// followStore waits for reports and sends further plans, until a call fails, the store restarts, or there is no more work.
// The poll stays open while a plan is sent, since ending it would close its connection.
func (l *link) followStore(ctx context.Context, client *store.Client) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var polled <-chan pollResult
	for sentAt := time.Now(); l.hasWork(l.assignment()); {
		if polled == nil {
			polled = l.startPoll(ctx, client)
		}
		if l.isOutdated() || time.Since(sentAt) >= l.resendInterval() {
			run := l.status.report.Run
			if !l.sendPlan(ctx, client) {
				return
			}
			if l.status.report.Run != run {
				polled = nil // the poll began before this store had started, so it would miss the store's changes
			}
			sentAt = time.Now()
			continue
		}
		select {
		case result := <-polled:
			polled = nil
			if !l.recordPoll(ctx, result) {
				return
			}
		case <-time.After(l.resendInterval() - time.Since(sentAt)):
		case <-l.wake:
		case <-ctx.Done():
			return
		}
	}
}

func (l *link) resendInterval() time.Duration {
	if len(l.sent.Volumes.Incoming)+len(l.sent.Volumes.Outgoing) > 0 || l.isFetching() && !l.status.stalled {
		return busyResendInterval
	}
	if l.status.hasImageLacks() {
		return lackResendInterval
	}
	return resendInterval
}

// isFetching reports whether the store has a fetch that should be making progress.
func (l *link) isFetching() bool {
	return slices.ContainsFunc(l.status.report.Fetches, func(fetch plan.Fetch) bool {
		return fetch.Failed == "" && l.status.hasSourceFor(fetch.Folder)
	})
}

func (l *link) startPoll(ctx context.Context, client *store.Client) <-chan pollResult {
	polled, last := make(chan pollResult, 1), *l.status.report
	l.t.wg.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, store.PollTime+callTimeout)
		defer cancel()
		report, err := client.WaitReport(ctx, last)
		polled <- pollResult{report, err}
	})
	return polled
}

// recordPoll records the answer to a poll. It returns false if the plan must be sent again.
func (l *link) recordPoll(ctx context.Context, result pollResult) bool {
	switch last := l.status.report; {
	case result.err != nil:
		l.recordFailure(ctx, time.Now(), result.err)
		return false
	case result.report.Run != last.Run:
		return false
	case result.report.Seq > last.Seq: // otherwise the answer to a plan has overtaken it
		l.recordReport(result.report)
	}
	return true
}

// recordSending is called before a new plan is sent. The plan may take effect even if no answer arrives.
func (l *link) recordSending(p plan.Plan) {
	needed := make(map[plan.Folder]plan.Version)
	for _, w := range p.Folders {
		if since, found := l.neededSince[w.Folder]; found && !w.Prefetch {
			needed[w.Folder] = since
		} else if !w.Prefetch {
			needed[w.Folder] = p.Version
		}
	}
	l.sent, l.neededSince = p, needed
	l.publishStatus()
}

func (l *link) recordReport(report plan.Report) {
	if l.status.isUnreachable() {
		l.t.c.cfg.Log.Info("the store of a node answers again", "id", l.id)
	}
	if l.status.report == nil || !l.isFetching() || !slices.Equal(l.status.report.Fetches, report.Fetches) {
		l.progressedAt = time.Now()
	}
	l.status.stalled = time.Since(l.progressedAt) >= stalledAfter
	l.status.report, l.status.have = &report, make(folderSet)
	l.status.failure, l.status.failingFor, l.status.unusable, l.failingSince = "", 0, false, time.Time{}
	for _, f := range report.Have {
		l.status.have[f] = true
	}
	if report.Plan == l.sent.Version {
		l.status.accepted, l.status.readers = l.sent, make(map[plan.Folder][]string)
		for _, w := range l.sent.Folders {
			if len(w.Workers) > 0 {
				l.status.readers[w.Folder] = w.Workers
			}
		}
	}
	l.publishStatus()
}

// recordFailure records that a call failed. due is the time from which its answer was expected.
func (l *link) recordFailure(ctx context.Context, due time.Time, err error) {
	if ctx.Err() != nil {
		return
	}
	if l.failingSince.IsZero() {
		l.failingSince = due
	}
	l.status.timedOut, l.status.unusable = errors.Is(err, context.DeadlineExceeded), errors.Is(err, store.ErrUnusable)
	wasUnreachable := l.status.isUnreachable()
	l.status.failure, l.status.failingFor = err.Error(), time.Since(l.failingSince)
	if l.status.isUnreachable() && !wasUnreachable && !l.sent.IsEmpty() {
		l.t.c.cfg.Log.Warn("cannot reach the store of a node", "id", l.id, "why", err)
	}
	l.publishStatus()
}

// publishStatus makes the status known to the rest of the term.
func (l *link) publishStatus() {
	st := l.status
	st.kept = make(folderSet)
	for f, since := range l.neededSince {
		if st.have[f] && since.Compare(st.accepted.Version) <= 0 {
			st.kept[f] = true
		}
	}
	if reflect.DeepEqual(&st, l.t.statusOf(l.id)) {
		return
	}
	l.t.statuses.Store(l.id, &st)
	l.t.statusChanged.Store(true)
	wait.Wake(l.t.wake)
}
