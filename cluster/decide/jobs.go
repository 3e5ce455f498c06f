package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/schedule"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// A due time is missed if the leader sees it more than a tenth of the job's period later, within these
// bounds. The upper one outlasts an election.
const (
	minLateness = time.Second
	maxLateness = 10 * time.Second
)

// maxTicks is how many jobs one log entry deals with.
const maxTicks = 512

// Scheduler finds the jobs that are due. It is the only place where a wall clock and a time zone
// decide anything; replicas get the outcome through the log. The zero value is ready for use.
type Scheduler struct {
	parsed map[[2]string]parsed // by schedule and zone
}

type parsed struct {
	*schedule.Schedule
	err error
}

// Due returns the commands that the leader must propose for jobs, ahead of those of its Decider. now is
// cluster time, and wall what its own clock shows.
func (s *Scheduler) Due(v fsm.View, now time.Duration, wall time.Time) []fsm.Command {
	var cmds []fsm.Command
	jobs := 0
	v.EachJob(func(j supervisor.Job) {
		jobs++
		tick, ok := s.timerTick(j, v.Generation(), tree.WallTimeOf(wall))
		if ok || j.NeedsTick(now) {
			tick.Path = j.Path()
			cmds = append(cmds, fsm.Command{Type: fsm.TypeJobTick, Tick: new(tick)})
		}
	})
	if len(s.parsed) > 2*jobs {
		s.parsed = nil // most are of former files
	}
	slices.SortFunc(cmds, func(a, b fsm.Command) int { // who has waited longest comes first
		return cmp.Or(cmp.Compare(a.Tick.Version, b.Tick.Version), cmp.Compare(a.Tick.Path, b.Tick.Path))
	})
	return cmds[:min(len(cmds), maxTicks)]
}

// timerTick returns the tick that sets the timer of a job; false if that stays as it is.
func (s *Scheduler) timerTick(j supervisor.Job, generation uint64, now tree.WallTime) (tree.JobTick, bool) {
	timer := j.Timer()
	// Due times since a restored snapshot may have had their runs, so they do not count as missed.
	unset := timer.SetAt == 0 || timer.Generation != generation || timer.Problem != ""
	due := timer.Next != 0 && now >= timer.Next
	if !j.Active() || !unset && !due && now >= timer.SetAt {
		return tree.JobTick{}, false
	}
	tick := tree.JobTick{Version: timer.Version, Now: now}
	p := s.parse(j.Spec().Job)
	if p.err != nil {
		if tick.Problem = p.err.Error(); tick.Problem == timer.Problem && timer.Generation == generation {
			return tree.JobTick{}, false
		}
		return tick, true
	}
	tick.Next = p.unhandled(timer, now)
	switch {
	case unset:
	case due:
		p.handle(timer, &tick)
	case tick.Next >= timer.Next: // the clock went back, and nothing is due sooner because of that
		return tree.JobTick{}, false
	}
	return tick, true
}

func (s *Scheduler) parse(j *tree.Job) parsed {
	key := [2]string{j.Schedule, j.TimeZone}
	p, ok := s.parsed[key]
	if !ok {
		if s.parsed == nil {
			s.parsed = make(map[[2]string]parsed)
		}
		p.Schedule, p.err = schedule.Parse(j.Schedule, j.TimeZone)
		s.parsed[key] = p
	}
	return p
}

// handle completes the tick of a timer that has run out. The latest due time stands for all that have
// passed.
func (p parsed) handle(timer *tree.Timer, tick *tree.JobTick) {
	tick.Due = tree.WallTimeOf(p.Latest(timer.Next.Time(), tick.Now.Time()))
	if p.Interval() > 0 {
		tick.Next = p.unhandled(timer, tick.Due) // so delays do not add up
	} else if slices.ContainsFunc(timer.Handled, func(s tree.Span) bool { return s.From <= tick.Due && tick.Due <= s.To }) {
		tick.Due = 0 // the clock was behind for a while, and is right again
		return
	}
	due := tick.Due.Time()
	tick.Late = tick.Now.Time().Sub(due) > min(max(p.Next(due).Sub(due)/10, minLateness), maxLateness)
}

// unhandled returns the first due time after a time that is not used up. An interval names no times of
// the day, so it goes on whatever the clock has shown before.
func (p parsed) unhandled(timer *tree.Timer, after tree.WallTime) tree.WallTime {
	next := tree.WallTimeOf(p.Next(after.Time()))
	for _, s := range timer.Handled {
		if p.Interval() == 0 && s.From <= next && next <= s.To {
			next = tree.WallTimeOf(p.Next(s.To.Time()))
		}
	}
	return next
}

// withoutRisky drops the placements of jobs on nodes that count as alive, but are not known to be: after
// a restart of the cluster, or just before they are declared lost. An order that is given may have been
// obeyed, so it would cost the run.
func withoutRisky(assigns []tree.Assign, t Times, v fsm.View, seen map[string]Seen) []tree.Assign {
	return slices.DeleteFunc(assigns, func(a tree.Assign) bool {
		if s := seen[a.Node]; s.Session && !s.Stopping && !s.Bye && s.Silent <= 3*t.Ping {
			return false
		}
		_, job := v.Job(a.Path)
		return job
	})
}
