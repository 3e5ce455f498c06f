package runner

import (
	"path"
	"runtime"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/priority"
	"github.com/selfware/selfware/internal/wait"
)

// This file paces the starts of children. If 300 programs start at once, each takes 300 times as long, and their
// startup checks time out. Starting a few at a time takes no longer in total, and each timeout begins only at the fork.
//
// A start waits only while the machine is overloaded and other starts of this node add to that load. So a program that
// has been busy for a long time delays no start, and neither does one that sleeps while it starts.

const (
	// overload is the number of runnable threads for each processor above which starts are paced.
	overload = 4
	// startsPerCore is how many busy starts the children of one supervisor may have. All children together may have
	// twice as many, so that a single restart need not wait behind the replicas of another child.
	startsPerCore = 2
	// A busy child counts as starting for shortStart, or for up to longStart until its health checks have passed.
	shortStart = time.Second
	longStart  = 30 * time.Second
	// While starts wait, the pause between two checks of the busy starts doubles from minPacingPause to maxPacingPause.
	minPacingPause = time.Millisecond
	maxPacingPause = 16 * time.Millisecond
)

// pacing holds the starts that are under way, and those that wait for them. Runner.mu guards it.
type pacing struct {
	groupLimit   int
	isOverloaded func() bool
	isBusy       func(pid int) bool // may block, so it is called without mu
	wake         chan struct{}

	admitted []admittedStart // oldest first
	// waiting has a queue for each supervisor. The queues take turns, so the one that was served last is at the end.
	waiting []*startQueue
}

type admittedStart struct {
	proc  *proc
	group string
	since time.Time
}

type startQueue struct {
	group string
	procs []*proc
}

func newPacing() pacing {
	return pacing{
		groupLimit:   startsPerCore * runtime.GOMAXPROCS(0),
		isOverloaded: func() bool { return priority.Load() > overload },
		isBusy:       isProcessTreeBusy,
		wake:         make(chan struct{}, 1),
	}
}

// waitForTurn is the start step that suspends the start of a child while too many others are busy starting.
func (r *Runner) waitForTurn(p *proc) error {
	if p.kind != kindChild {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	pace, group := &r.pacing, path.Dir(p.name)
	pace.forgetFinishedStarts()
	if len(pace.waiting) == 0 && (pace.hasRoomFor(group) || !pace.isOverloaded()) {
		pace.admit(p, group)
		return nil
	}
	i := slices.IndexFunc(pace.waiting, func(q *startQueue) bool { return q.group == group })
	if i < 0 {
		i = len(pace.waiting)
		pace.waiting = append(pace.waiting, &startQueue{group: group})
	}
	pace.waiting[i].procs = append(pace.waiting[i].procs, p)
	wait.Wake(pace.wake)
	return p.suspendStart()
}

func (pace *pacing) hasRoomFor(group string) bool {
	inGroup := 0
	for _, s := range pace.admitted {
		if s.group == group {
			inGroup++
		}
	}
	return inGroup < pace.groupLimit && len(pace.admitted) < 2*pace.groupLimit
}

// admit records a start. Only the latest starts are kept, because a machine that is not overloaded admits any number.
func (pace *pacing) admit(p *proc, group string) {
	pace.admitted = append(pace.admitted, admittedStart{p, group, time.Now()})
	pace.admitted = slices.Delete(pace.admitted, 0, max(0, len(pace.admitted)-8*pace.groupLimit))
}

func (pace *pacing) forgetFinishedStarts() {
	pace.admitted = slices.DeleteFunc(pace.admitted, func(s admittedStart) bool {
		p, limit := s.proc, shortStart
		if c := p.health.checks; p.phase < phaseUp && c != nil && (c.Probe != nil || c.Readiness != nil) {
			limit = longStart
		}
		return p.hasEnded() || time.Since(s.since) >= limit
	})
}

// pacingLoop resumes the starts that waitForTurn has suspended.
func (r *Runner) pacingLoop() {
	for {
		select {
		case <-r.quit:
			return
		case <-r.pacing.wake:
		}
		for pause, more := minPacingPause, true; more && r.stepContext.Err() == nil; {
			r.forgetIdleStarts()
			var resumed int
			resumed, more = r.resumeWaitingStarts()
			pause = min(2*pause, maxPacingPause)
			if resumed > 0 {
				pause = minPacingPause
			}
			wait.Sleep(r.stepContext, pause)
		}
	}
}

// forgetIdleStarts forgets the starts whose processes are all asleep.
func (r *Runner) forgetIdleStarts() {
	r.mu.Lock()
	pids := make(map[*proc]int)
	for _, s := range r.pacing.admitted {
		pids[s.proc] = s.proc.pid
	}
	r.mu.Unlock()
	idle := make(map[*proc]bool)
	for p, pid := range pids {
		idle[p] = pid != 0 && !r.pacing.isBusy(pid)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pacing.admitted = slices.DeleteFunc(r.pacing.admitted, func(s admittedStart) bool { return idle[s.proc] })
}

// resumeWaitingStarts resumes the starts that may go on now. It returns their number, and whether others still wait.
func (r *Runner) resumeWaitingStarts() (resumed int, more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pace := &r.pacing
	pace.forgetFinishedStarts()
	spare := 0 // starts beyond the limits; they are few, because the load rises only when they have been forked
	if !pace.isOverloaded() && len(r.queue) == 0 {
		spare = 2 * pace.groupLimit
	}
	for {
		i := slices.IndexFunc(pace.waiting, func(q *startQueue) bool { return resumed < spare || pace.hasRoomFor(q.group) })
		if i < 0 {
			return resumed, len(pace.waiting) > 0
		}
		q := pace.waiting[i]
		p := q.procs[0]
		q.procs[0] = nil
		q.procs = q.procs[1:]
		pace.waiting = slices.Delete(pace.waiting, i, i+1)
		if len(q.procs) > 0 {
			pace.waiting = append(pace.waiting, q)
		}
		if p.phase == phaseWaiting { // otherwise it was stopped meanwhile
			pace.admit(p, q.group)
			r.resumeStart(p, nil)
			resumed++
		}
	}
}
