package tree

import (
	"slices"
	"time"
)

// Limits and defaults of a job.
const (
	DefaultKeep = 20
	MaxKeep     = 1000
	MaxQueued   = 16      // runs that wait for the present one
	MaxArgs     = 4 << 10 // bytes of the arguments of a run, with one more for each
	MaxSchedule = 512     // bytes of a schedule
)

// Overlap says what happens when a job is due while a run of it is in progress.
type Overlap string

const (
	OverlapSkip    Overlap = "skip"    // no run starts
	OverlapQueue   Overlap = "queue"   // the new run starts after the others
	OverlapReplace Overlap = "replace" // the present run is stopped, then the new one starts
)

// Missed says what happens about due times at which nothing could be started.
type Missed string

const (
	MissedRunOnce Missed = "run_once" // one run makes up for all of them
	MissedSkip    Missed = "skip"     // the job waits for its next time
)

// Job makes a worker run at certain times, or on request, instead of all the time.
type Job struct {
	// Schedule and TimeZone are as package schedule reads them. To the replicated state they are only
	// text.
	Schedule string  `json:"schedule"`
	TimeZone string  `json:"time_zone,omitempty"`
	Overlap  Overlap `json:"overlap"`
	Missed   Missed  `json:"missed"`
	// Timeout is how long a process may run; 0 is no limit.
	Timeout time.Duration `json:"timeout,omitempty"`
	// Keep is the number of results that are shown.
	Keep int `json:"keep"`
}

// validJob checks what does not depend on the zone data of a machine.
func validJob(path string, c *ChildSpec) error {
	switch j := c.Job; {
	case j == nil:
	case c.Program == nil || c.Many() || c.Significant:
		return unfit("spec.job.worker", text(path))
	case j.Schedule == "" || len(j.Schedule) > MaxSchedule:
		return unfit("spec.job", text(path), "schedule")
	case !slices.Contains([]Overlap{OverlapSkip, OverlapQueue, OverlapReplace}, j.Overlap):
		return unfit("spec.job", text(path), "overlap")
	case j.Missed != MissedRunOnce && j.Missed != MissedSkip:
		return unfit("spec.job", text(path), "missed")
	case j.Timeout < 0:
		return unfit("spec.job", text(path), "timeout")
	case j.Keep < 1 || j.Keep > MaxKeep:
		return unfit("spec.job", text(path), "keep")
	}
	return nil
}

// WallTime is a time by the leader's wall clock, in Unix milliseconds; 0 is none.
type WallTime int64

// WallTimeOf converts a time; the zero time is none.
func WallTimeOf(t time.Time) WallTime {
	if t.IsZero() {
		return 0
	}
	return WallTime(t.UnixMilli())
}

// Time is the reverse of WallTimeOf, in UTC.
func (w WallTime) Time() time.Time {
	if w == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(w)).UTC()
}

// Span is a period that includes both its ends.
type Span struct {
	From WallTime `json:"from"`
	To   WallTime `json:"to"`
}

// Timer is what the replicated state knows of the times of a job.
type Timer struct {
	// Version is the epoch of the last change.
	Version Epoch `json:"version,omitempty"`
	// SetAt is when a leader computed Next, in this generation of the cluster; 0 if it has yet to.
	SetAt      WallTime `json:"set_at,omitempty"`
	Generation uint64   `json:"generation,omitempty"`
	Next       WallTime `json:"next,omitempty"`
	// Last is the due time right before Next, if that was handled.
	Last WallTime `json:"last,omitempty"`
	// Handled are the periods whose due times are used up, in order. They stay so if a clock goes back.
	Handled []Span `json:"handled,omitempty"`
	// Problem is why the leader cannot read the schedule.
	Problem string `json:"problem,omitempty"`
}

// JobTick is what the leader finds when it looks at its clocks. With Now it sets the timer of a job,
// and is stale unless that still has Version; so no due time counts twice. Without Now it says that a
// run has timed out, or that one from the queue can start.
type JobTick struct {
	Path    string   `json:"path"`
	Version Epoch    `json:"version,omitempty"`
	Now     WallTime `json:"now,omitempty"`
	// Due is the time that has come, if any. Late: it counts as missed.
	Due     WallTime `json:"due,omitempty"`
	Late    bool     `json:"late,omitempty"`
	Next    WallTime `json:"next,omitempty"`
	Problem string   `json:"problem,omitempty"`
}

// RunJob is an operator's request for a run. Args follow those of the program. Request is the id by
// which the operator finds the run.
type RunJob struct {
	Path    string   `json:"path"`
	Args    []string `json:"args,omitempty"`
	By      string   `json:"by,omitempty"`
	Request string   `json:"request,omitempty"`
}

func (JobTick) input() {}
func (RunJob) input()  {}

// RunStatus says how far a run of a job is, or how it ended.
type RunStatus string

const (
	RunQueued    RunStatus = "queued"
	RunStarting  RunStatus = "starting" // it waits for a node, for other children or for its back-off
	RunRunning   RunStatus = "running"
	RunSucceeded RunStatus = "succeeded"
	RunFailed    RunStatus = "failed"
	RunTimedOut  RunStatus = "timed_out"
	RunCancelled RunStatus = "cancelled"
)

// JobRun is one run of a job: what follows from one due time or one request.
type JobRun struct {
	Number int       `json:"number"` // from 1
	Status RunStatus `json:"status"`
	// Due is its time by the schedule. A run without one has the fields of RunJob.
	Due     WallTime `json:"due,omitempty"`
	Args    []string `json:"args,omitempty"`
	By      string   `json:"by,omitempty"`
	Request string   `json:"request,omitempty"`
	// Generation is that of the cluster when the run was created.
	Generation uint64   `json:"generation,omitempty"`
	Started    WallTime `json:"started,omitempty"`
	Ended      WallTime `json:"ended,omitempty"`
	// Attempts are the last of its attempts, oldest first.
	Attempts []Attempt `json:"attempts,omitempty"`
	// Code or Signal say how its last process ended, if that is known. Reason may be a message.
	Code   *int   `json:"code,omitempty"`
	Signal string `json:"signal,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// Attempt is one start of the program for a run.
type Attempt struct {
	Number int    `json:"number"` // from 1
	Epoch  Epoch  `json:"epoch"`
	Node   string `json:"node"`
}
