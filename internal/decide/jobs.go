package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/syntax/schedule"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// A due time counts as missed if the leader is late by more than a tenth of the job's period. That
// tolerance is kept between minLateness and maxLateness. maxLateness is longer than an election.
const (
	minLateness = time.Second
	maxLateness = 10 * time.Second
)

// maxTicks is how many jobs one log entry deals with.
const maxTicks = 512

// Scheduler finds the jobs that are due. It is the only place where a wall clock and a time zone decide
// anything; replicas get the result through the log. The zero value is ready for use.
type Scheduler struct {
	parsed map[[2]string]parsedSchedule // by schedule and zone
	// nextReplacementSearch is in cluster time; see replacementSearchInterval.
	nextReplacementSearch time.Duration
}

type parsedSchedule struct {
	*schedule.Schedule
	err error
}

// Due returns the commands that the leader must propose for jobs and backups, before the commands of its Decider.
// now is cluster time, and wall is the leader's wall clock.
func (s *Scheduler) Due(v fsm.View, now time.Duration, wall time.Time) []fsm.Command {
	var cmds []fsm.Command
	jobs := len(v.BackupSets())
	v.EachJob(func(j core.Job) {
		jobs++
		tick, ok := s.timerTick(j, v.Generation(), tree.WallTimeOf(wall))
		if ok || j.NeedsTick(now) {
			tick.Path = j.Path()
			cmds = append(cmds, fsm.Command{Type: fsm.TypeJobTick, Tick: new(tick)})
		}
	})
	if len(s.parsed) > 2*jobs {
		s.parsed = nil // most of the cached schedules are no longer in use
	}
	slices.SortFunc(cmds, func(a, b fsm.Command) int { // the job that has waited longest comes first
		return cmp.Or(cmp.Compare(a.Tick.Version, b.Tick.Version), cmp.Compare(a.Tick.Path, b.Tick.Path))
	})
	return append(cmds[:min(len(cmds), maxTicks)], s.dueBackupCommands(v, now, tree.WallTimeOf(wall))...)
}

// timerTick returns the tick that sets the timer of a job, or false if the timer does not change.
func (s *Scheduler) timerTick(j core.Job, generation uint64, now tree.WallTime) (tree.JobTick, bool) {
	timer := j.Timer()
	// After a restore, the due times since the snapshot may already have had their runs, so they do not
	// count as missed.
	unset := timer.SetAt == 0 || timer.Generation != generation || timer.Problem != ""
	due := timer.Next != 0 && now >= timer.Next
	if !j.Active() || !unset && !due && now >= timer.SetAt {
		return tree.JobTick{}, false
	}
	tick := tree.JobTick{Version: timer.Version, Now: now}
	p := s.parseCached(j.Spec().Job)
	if p.err != nil {
		tick.Problem = p.err.Error()
		if tick.Problem == timer.Problem && timer.Generation == generation {
			return tree.JobTick{}, false
		}
		return tick, true
	}
	tick.Next = p.nextUnhandled(timer, now)
	switch {
	case unset:
	case due:
		p.fillDueTick(timer, &tick)
	case tick.Next >= timer.Next: // the clock went back, and nothing is due sooner because of that
		return tree.JobTick{}, false
	}
	return tick, true
}

func (s *Scheduler) parseCached(j *tree.Job) parsedSchedule {
	key := [2]string{j.Schedule, j.TimeZone}
	p, ok := s.parsed[key]
	if !ok {
		if s.parsed == nil {
			s.parsed = make(map[[2]string]parsedSchedule)
		}
		p.Schedule, p.err = schedule.Parse(j.Schedule, j.TimeZone)
		s.parsed[key] = p
	}
	return p
}

// fillDueTick fills in the tick of a timer that has expired. If several due times have passed, only the
// latest counts.
func (p parsedSchedule) fillDueTick(timer *tree.Timer, tick *tree.JobTick) {
	tick.Due = tree.WallTimeOf(p.Latest(timer.Next.Time(), tick.Now.Time()))
	if p.Interval() > 0 {
		tick.Next = p.nextUnhandled(timer, tick.Due) // so delays do not add up
	} else if slices.ContainsFunc(timer.Handled, func(s tree.Span) bool { return s.From <= tick.Due && tick.Due <= s.To }) {
		tick.Due = 0 // the clock was behind for a while, and is right again
		return
	}
	due := tick.Due.Time()
	tick.Late = tick.Now.Time().Sub(due) > min(max(p.Next(due).Sub(due)/10, minLateness), maxLateness)
}

// nextUnhandled returns the first due time later than after that has not been handled yet. A schedule
// with an interval has no fixed times of day, so it ignores what was handled before the clock went back.
func (p parsedSchedule) nextUnhandled(timer *tree.Timer, after tree.WallTime) tree.WallTime {
	next := tree.WallTimeOf(p.Next(after.Time()))
	for _, s := range timer.Handled {
		if p.Interval() == 0 && s.From <= next && next <= s.To {
			next = tree.WallTimeOf(p.Next(s.To.Time()))
		}
	}
	return next
}

// dropRiskyJobPlacements drops the placements of jobs on nodes that the state lists as alive but that
// may not be: after a restart of the cluster, or just before they are declared lost. Once an order is
// sent, the job may have run and cannot be placed again, so that run would be lost.
func dropRiskyJobPlacements(assigns []tree.Assign, t Times, v fsm.View, seen map[string]Seen) []tree.Assign {
	return slices.DeleteFunc(assigns, func(a tree.Assign) bool {
		if s := seen[a.Node]; s.Session && !s.Stopping && !s.Bye && s.Silent <= 3*t.Ping && !isSuspect(v, a.Node) {
			return false
		}
		_, job := v.Job(a.Path)
		return job
	})
}
