package agent

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// A deploy tries its revision on sleepers too, and they may not all fit into the node at once. So such a start is queued, and its
// life is a sleeper meanwhile: a client starts it at once. Otherwise it starts when memory_plan.go allows that. The leader learns of
// a wait, so that no deadline runs. This file keeps the queue, and measures the processes of sleepers while they start.

const (
	// The node is measured every deployInterval while a start is queued or on trial, and every wakeInterval while other
	// processes are watched. It rests for at least restFactor times as long as the last measurement took.
	deployInterval = 200 * time.Millisecond
	wakeInterval   = 2 * time.Second
	restFactor     = 20
	// A process is watched until its trial ends, or else until it has been up for growthTime. After maxWatchTime, even a trial
	// that never ends holds up no other start.
	growthTime   = time.Minute
	maxWatchTime = 5 * time.Minute
)

// deployCauses are the start reasons with which all sleepers of a pool can be started without a trial.
var deployCauses = []tree.CauseKind{tree.CauseUpdate, tree.CauseRevert, tree.CauseFiles, tree.CauseOperator}

// isDeployToSleeper reports whether an order starts a worker with idle only to try it. A new worker or name is no sleeper yet, and
// somebody waits for it. The life of the order must not have been added.
func (c *child) isDeployToSleeper(o *order) bool {
	cause := tree.CauseKind(o.reason)
	isNew := cause == tree.CauseInitial || cause == tree.CauseOperator && c.last == 0
	return o.program != nil && o.program.Idle > 0 && !isNew && (o.idle == 0 || slices.Contains(deployCauses, cause))
}

// memoryGate has the starts that wait for memory, and the measurements that decide about them.
type memoryGate struct {
	queue   []*queuedStart // oldest first
	watched map[tree.Ref]*watchedStart
	pools   map[string]*poolMemory // by the path of a pool or a single worker
	// dueAt is the time of the next measurement, and restsUntil the earliest time for it. dueAt is zero if none is planned.
	dueAt, restsUntil time.Time
	isMeasuring       bool
}

type queuedStart struct {
	tree.Ref
	demand
}

// watchedStart is a start of a worker with idle that may still take more memory.
type watchedStart struct {
	demand
	// isTrial is true if it comes from the queue.
	isTrial bool
	// upAt is zero until the process has been measured while it was up.
	began, upAt time.Time
	peak        int64
}

// measureWithin makes the next measurement due after at most d, unless the gate rests for longer.
func (g *memoryGate) measureWithin(d time.Duration) {
	g.dueAt = earlierTime(g.dueAt, time.Now().Add(d))
}

// nextMeasurement returns the zero time if the timer need not start a measurement.
func (g *memoryGate) nextMeasurement() time.Time {
	switch {
	case g.isMeasuring || g.dueAt.IsZero():
		return time.Time{}
	case g.dueAt.Before(g.restsUntil):
		return g.restsUntil
	}
	return g.dueAt
}

// newDemand returns the evidence for the start that an order asks for.
func (a *Agent) newDemand(e *entry, o *order) demand {
	name := e.path
	if o.instance != "" && strings.HasSuffix(name, "/"+o.instance) {
		name = path.Dir(name)
	}
	pool := a.memory.pools[name]
	if pool == nil {
		maps.DeleteFunc(a.memory.pools, func(_ string, p *poolMemory) bool {
			last := a.table.children[p.lastPath]
			return last == nil || last.isEmpty()
		})
		pool = new(poolMemory)
		a.memory.pools[name] = pool
	}
	pool.lastPath = e.path
	d := demand{pool: pool, revision: pool.getOrAddRevision(o.program), own: e.startPeak, reserved: o.reservedMemory}
	if o.program.Resources != nil {
		d.limit = o.program.Resources.Memory
	}
	return d
}

// queueStart begins a life without a process, until it is admitted or has a client.
func (a *Agent) queueStart(e *entry, l *life, o *order) {
	ref := tree.Ref{Path: e.path, Epoch: l.epoch}
	l.exclusive, l.sleep.phase = o.exclusive, queued
	a.cfg.Ports.Sleep(ref, o.token())
	a.memory.queue = append(a.memory.queue, &queuedStart{ref, a.newDemand(e, o)})
	a.memory.measureWithin(0)
}

// launchQueued starts the first process of a life that is queued.
func (a *Agent) launchQueued(e *entry, l *life, o *order) {
	ref := tree.Ref{Path: e.path, Epoch: l.epoch}
	if l.sleep.isWaitReported {
		a.out.add(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventAdmitted})
	}
	a.watchStart(e, ref, o, true)
	l.sleep.phase, l.sleep.isAdmitted, l.sleep.wasOnTrial = waking, false, true // also without a trial, it sleeps once it is up
	a.launchProcess(e, l, ref, o)
	l.sleep.isWanted = false
}

// watchStart begins to measure the next process of a life, unless it is watched already.
func (a *Agent) watchStart(e *entry, ref tree.Ref, o *order, isTrial bool) {
	g := &a.memory
	if a.cfg.MeasureMemory == nil || o.program.Idle == 0 || g.watched[ref] != nil {
		return
	}
	g.watched[ref] = &watchedStart{demand: a.newDemand(e, o), isTrial: isTrial, began: time.Now()}
	g.measureWithin(deployInterval)
}

// finishWatch ends the watch of a start that has succeeded. Only such a start raises what later starts need at least, so a revision
// that fills the memory and crashes does not hold up its rollback.
func (a *Agent) finishWatch(e *entry, ref tree.Ref) {
	w := a.memory.watched[ref]
	delete(a.memory.watched, ref)
	if w == nil || w.upAt.IsZero() || w.peak == 0 {
		return
	}
	e.startPeak, w.pool.last = w.peak, w.peak
	if r := w.revision; r.least == 0 || w.peak < r.least {
		r.least = w.peak
	}
}

// measureMemoryIfDue starts a measurement. It reads many files, so it does not run in the loop.
func (a *Agent) measureMemoryIfDue(now time.Time) {
	g := &a.memory
	if at := g.nextMeasurement(); at.IsZero() || now.Before(at) {
		return
	}
	g.isMeasuring, g.dueAt = true, time.Time{}
	var pids []int
	for ref := range g.watched {
		if _, l := a.table.findRunningLife(ref); l != nil && l.pid != 0 {
			pids = append(pids, l.pid)
		}
	}
	go func() {
		began := time.Now()
		m := a.cfg.MeasureMemory(pids)
		restsUntil := time.Now().Add(restFactor * time.Since(began))
		a.callInLoop(func() {
			g.isMeasuring, g.restsUntil = false, restsUntil
			a.onMemoryMeasured(m)
		})
	}()
}

func (a *Agent) onMemoryMeasured(m Memory) {
	g := &a.memory
	a.updateWatchedStarts(m)
	budget := newMemoryBudget(m)
	for ref, w := range g.watched {
		if _, l := a.table.findRunningLife(ref); w.isTrial || w.upAt.IsZero() {
			budget.addStart(&w.demand, m.Used[l.pid], w.isTrial)
		}
	}
	a.admitQueuedStarts(&budget)
	switch {
	case len(g.queue) > 0 || budget.hasTrials:
		g.measureWithin(deployInterval)
	case len(g.watched) > 0:
		g.measureWithin(wakeInterval)
	}
}

// updateWatchedStarts records what the watched processes use, and ends the watches that are over.
func (a *Agent) updateWatchedStarts(m Memory) {
	now := time.Now()
	for _, ref := range slices.SortedFunc(maps.Keys(a.memory.watched), compareRefs) {
		w := a.memory.watched[ref]
		e, l := a.table.findRunningLife(ref)
		if l == nil {
			delete(a.memory.watched, ref)
			continue
		}
		used, isMeasured := m.Used[l.pid]
		w.peak = max(w.peak, used)
		w.revision.most = max(w.revision.most, used)
		if w.upAt.IsZero() && isMeasured && l.phase == up && l.sleep.phase == awake {
			w.upAt = now
		}
		o := e.findOrder(ref.Epoch)
		hasGrown := now.Sub(w.upAt) >= growthTime
		if w.isTrial {
			hasGrown = o != nil && o.idle > 0 && !o.outgoing // it has passed
		}
		if !w.upAt.IsZero() && hasGrown || now.Sub(w.began) >= maxWatchTime {
			a.finishWatch(e, ref)
		}
	}
}

// admitQueuedStarts admits the starts that fit, and reports the wait of the others.
func (a *Agent) admitQueuedStarts(budget *memoryBudget) {
	g := &a.memory
	g.queue = slices.DeleteFunc(g.queue, func(q *queuedStart) bool {
		e, l := a.table.findRunningLife(q.Ref)
		return l == nil || l.sleep.phase != queued || l.sleep.isAdmitted || e.findOrder(q.Epoch) == nil || e.findOrder(q.Epoch).outgoing
	})
	// An unmeasured revision is asked first, and no other start joins the trials until it has had its turn.
	var openEnded, others []*queuedStart
	for _, q := range g.queue {
		if q.isOpenEnded() {
			openEnded = append(openEnded, q)
		} else {
			others = append(others, q)
		}
	}
	budget.awaitsMeasurement = budget.awaitsMeasurement || len(openEnded) > 0
	for _, q := range slices.Concat(openEnded, others) {
		e, l := a.table.findRunningLife(q.Ref)
		switch why, isShort := budget.findShortage(&q.demand); {
		case !isShort:
			l.sleep.isAdmitted = true
			budget.addStart(&q.demand, 0, true)
			a.watchStart(e, q.Ref, e.findOrder(q.Epoch), true)
			a.table.markDirty(e)
		case !l.sleep.isWaitReported:
			l.sleep.isWaitReported = true
			a.log.Info("a start waits for free memory", "path", q.Path, "why", why.String())
			a.out.add(tree.ChildEvent{Path: q.Path, Epoch: q.Epoch, Type: tree.EventWaits, Detail: why.String()})
		}
	}
}

func compareRefs(a, b tree.Ref) int {
	return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Epoch, b.Epoch))
}
