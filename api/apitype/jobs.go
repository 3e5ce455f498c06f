package apitype

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// JobStatus is the schedule of a job, and its runs.
type JobStatus struct {
	Schedule string    `json:"schedule" example:"15 3 * * *"`
	TimeZone string    `json:"time_zone,omitempty"`
	NextRun  time.Time `json:"next_run,omitzero" doc:"Absent while the job is stopped or paused, and if it runs only on request"`
	Problem  string    `json:"problem,omitempty" doc:"Why the leader cannot use the schedule"`
	Skipped  int       `json:"skipped,omitempty" doc:"Number of scheduled runs that were skipped because the previous run had not ended"`
	Runs     []JobRun  `json:"runs" doc:"Newest first. /v1/why has all results that are kept, other answers the last 5"`
}

// JobRun is one run of a job. Its times are by the leader's wall clock.
type JobRun struct {
	Number   int            `json:"number"`
	Status   tree.RunStatus `json:"status" enum:"queued,starting,running,succeeded,failed,timed_out,cancelled"`
	Due      time.Time      `json:"due,omitzero" doc:"The time for which it was scheduled; absent if it was started on request"`
	By       string         `json:"by,omitempty" doc:"Who asked for it"`
	Args     []string       `json:"args,omitempty" doc:"Only in answers of /v1/runs"`
	Started  time.Time      `json:"started,omitzero"`
	Ended    time.Time      `json:"ended,omitzero"`
	ExitCode *int           `json:"exit_code,omitempty" doc:"Absent if the program did not exit"`
	Signal   string         `json:"signal,omitempty"`
	Reason   string         `json:"reason,omitempty" doc:"How it ended, or what it waits for"`
	Attempts []JobAttempt   `json:"attempts,omitempty" doc:"The last 8 starts of the program, oldest first"`
	Volumes  []string       `json:"volumes,omitempty" doc:"What the run copies, if it is a backup; only in answers of /v1/runs"`
}

// JobAttempt is one start of the program of a job.
type JobAttempt struct {
	Number int    `json:"number"`
	Node   string `json:"node"` // its name
	Epoch  uint64 `json:"epoch"`
}

// RunJob is a request to start a run of a job now.
type RunJob struct {
	Path string   `json:"path" minLength:"1" maxLength:"8192" doc:"Path of a job" example:"shop/backup"`
	Args []string `json:"args,omitempty" maxItems:"4096" doc:"Arguments after those in the tree file, 4 KiB at most. They require the role admin"`

	Check               bool `json:"check,omitempty" doc:"For a backup: also check all data of its repository"`
	AcceptNewRepository bool `json:"accept_new_repository,omitempty" doc:"For a backup: use the repository that is now at its address, or create one. It needs the role admin"`
}
