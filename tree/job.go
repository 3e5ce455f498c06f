package tree

import (
	"slices"
	"time"
)

// Limits and defaults of a job.
const (
	DefaultKeep = 20
	MaxKeep     = 1000
	MaxQueued   = 16      // queued runs
	MaxArgs     = 4 << 10 // bytes in the arguments of a run, plus one for each argument
	MaxSchedule = 512     // bytes of a schedule
)

// Overlap says what happens when a job is due while a run of it is in progress.
type Overlap string

const (
	OverlapSkip    Overlap = "skip"    // no run starts
	OverlapQueue   Overlap = "queue"   // the new run starts after the others
	OverlapReplace Overlap = "replace" // the current run is stopped, then the new one starts
)

// Missed says what happens when a job could not be started at its due time.
type Missed string

const (
	MissedRunOnce Missed = "run_once" // one run makes up for all of them
	MissedSkip    Missed = "skip"     // the job waits for its next time
)

// Job makes a worker run at certain times, or on request, instead of all the time.
type Job struct {
	// Schedule and TimeZone have the syntax of package schedule. The replicated state treats them as
	// plain text.
	Schedule string  `json:"schedule"`
	TimeZone string  `json:"time_zone,omitempty"`
	Overlap  Overlap `json:"overlap"`
	Missed   Missed  `json:"missed"`
	// Timeout is how long a process may run; 0 is no limit.
	Timeout time.Duration `json:"timeout,omitempty"`
	// Keep is the number of results that are shown.
	Keep int `json:"keep"`
}

// validateJob checks the settings of a job, except for those that depend on a machine's time zone data.
func validateJob(path string, c *ChildSpec) error {
	switch j := c.Job; {
	case j == nil:
	case c.Program == nil || c.Many() || c.Significant:
		return specError("spec.job.worker", text(path))
	case j.Schedule == "" || len(j.Schedule) > MaxSchedule:
		return specError("spec.job", text(path), "schedule")
	case !slices.Contains([]Overlap{OverlapSkip, OverlapQueue, OverlapReplace}, j.Overlap):
		return specError("spec.job", text(path), "overlap")
	case j.Missed != MissedRunOnce && j.Missed != MissedSkip:
		return specError("spec.job", text(path), "missed")
	case j.Timeout < 0:
		return specError("spec.job", text(path), "timeout")
	case j.Keep < 1 || j.Keep > MaxKeep:
		return specError("spec.job", text(path), "keep")
	}
	return nil
}

// WallTime is a time by the leader's wall clock, in Unix milliseconds. 0 means no time.
type WallTime int64

// WallTimeOf converts t to a WallTime. The zero time becomes 0.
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

// Timer holds the due times of a job in the replicated state.
type Timer struct {
	// Version is the epoch of the last change.
	Version Epoch `json:"version,omitempty"`
	// SetAt is when a leader computed Next, or 0 if no leader has done so yet. Generation is the
	// generation of the cluster at that time.
	SetAt      WallTime `json:"set_at,omitempty"`
	Generation uint64   `json:"generation,omitempty"`
	Next       WallTime `json:"next,omitempty"`
	// Last is the due time right before Next, if that was handled.
	Last WallTime `json:"last,omitempty"`
	// Handled lists, in order, the periods whose due times have been handled. They are not handled again
	// if a clock goes back.
	Handled []Span `json:"handled,omitempty"`
	// Problem is why the leader cannot read the schedule.
	Problem string `json:"problem,omitempty"`
}

// JobTick is an input that the leader proposes when a job needs attention. If Now is set, it sets the
// timer of the job. It is then stale unless the timer still has Version, so no due time counts twice.
// Without Now it says that a run has timed out, or that a queued run can start.
type JobTick struct {
	Path    string   `json:"path"`
	Version Epoch    `json:"version,omitempty"`
	Now     WallTime `json:"now,omitempty"`
	// Due is the due time that has been reached, if any. Late says that it counts as missed.
	Due     WallTime `json:"due,omitempty"`
	Late    bool     `json:"late,omitempty"`
	Next    WallTime `json:"next,omitempty"`
	Problem string   `json:"problem,omitempty"`
}

// RunJob is an operator's request for a run. Args are appended to the arguments of the program. Request
// is the id by which the operator finds the run.
type RunJob struct {
	Path    string   `json:"path"`
	Args    []string `json:"args,omitempty"`
	By      string   `json:"by,omitempty"`
	Request string   `json:"request,omitempty"`
}

func (JobTick) isInput() {}
func (RunJob) isInput()  {}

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
	// Due is the scheduled time of the run. A run on request has the fields of RunJob instead.
	Due     WallTime `json:"due,omitempty"`
	Args    []string `json:"args,omitempty"`
	By      string   `json:"by,omitempty"`
	Request string   `json:"request,omitempty"`
	// Generation is the generation of the cluster when the run was created.
	Generation uint64   `json:"generation,omitempty"`
	Started    WallTime `json:"started,omitempty"`
	Ended      WallTime `json:"ended,omitempty"`
	// Attempts are the latest attempts of the run, oldest first.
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
