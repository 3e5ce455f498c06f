package show

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/simulate"
)

// runTime is how the times of runs are printed, in the zone of the reader.
const runTime = "2006-01-02 15:04:05 MST"

// jobNote sums up a job in one line: what it does, its next run and its last result.
func jobNote(ch api.ChildStatus) string {
	text := ""
	switch {
	case ch.Status != "scheduled" && ch.Status != "running":
		text = ch.Reason
	case ch.Paused != nil:
		text = pausedLine(ch.Paused)
	}
	text = joined(joined(text, said(ch.Says)), nextRun(ch.Job))
	if i := slices.IndexFunc(ch.Job.Runs, func(r api.JobRun) bool { return !r.Ended.IsZero() }); i >= 0 {
		last := ch.Job.Runs[i]
		text = joined(text, fmt.Sprintf("last run %s at %s", RunEnd(last), last.Ended.Local().Format(runTime)))
	}
	return text
}

func nextRun(j *api.JobStatus) string {
	switch {
	case j.Problem != "":
		return "never due, since the leader cannot use its schedule: " + j.Problem
	case j.NextRun.IsZero():
		return ""
	}
	return "next run " + j.NextRun.Local().Format(runTime)
}

// RunEnd says how a run has ended: "failed (exit code 3)".
func RunEnd(r api.JobRun) string {
	verb := strings.NewReplacer("_", " ", "cancelled", "was cancelled").Replace(r.Status)
	return fmt.Sprintf("%s (%s)", verb, Clean(r.Reason))
}

// jobRuns prints the schedule of a job and a table of its runs, oldest first.
func jobRuns(w io.Writer, j *api.JobStatus, s Style) {
	fmt.Fprintln(w, Clean(joined(strings.TrimSpace("schedule: "+j.Schedule+" "+j.TimeZone), nextRun(j))))
	if j.Skipped > 0 {
		fmt.Fprintf(w, "skipped: %s, because a run had not ended\n", plural(j.Skipped, "due time", "due times"))
	}
	if len(j.Runs) == 0 {
		fmt.Fprintln(w, "no runs yet")
		return
	}
	t := table{style: s, head: []string{"RUN", "STATUS", "STARTED", "TOOK", "NODE", "ATTEMPTS", "BY", "END"}}
	for _, r := range slices.Backward(j.Runs) {
		started, took, by, last := "", "", r.By, api.JobAttempt{}
		if len(r.Attempts) > 0 {
			started, last = r.Started.Local().Format(runTime), r.Attempts[len(r.Attempts)-1]
		}
		if started != "" && !r.Ended.IsZero() {
			took = span(max(0, r.Ended.Sub(r.Started)).Round(10 * time.Millisecond))
		}
		if !r.Due.IsZero() {
			by = "schedule"
		}
		t.add(num(r.Number), status(r.Status), orDash(started), orDash(took), orDash(last.Node), num(last.Number), orDash(by), c(r.Reason))
	}
	t.print(w, "  ")
}

// headcount says how many workers of a tree run. Jobs need not, and are counted apart.
func headcount(children []api.ChildStatus) string {
	running, workers, jobs := 0, 0, 0
	for _, ch := range children {
		switch {
		case ch.Job != nil:
			jobs++
		case !ch.Supervisor:
			if workers++; ch.Status == "running" {
				running++
			}
		}
	}
	text := fmt.Sprintf("%d of %s running", running, plural(workers, "child", "children"))
	switch {
	case jobs == 0:
		return text
	case workers == 0:
		return plural(jobs, "job", "jobs")
	}
	return text + ", " + plural(jobs, "job", "jobs")
}

// simulatedRuns sums up what a job did in a simulation.
func simulatedRuns(j *simulate.JobSummary) string {
	text := fmt.Sprintf("%s: %d succeeded, %d failed; %d skipped", plural(j.Started, "run", "runs"), j.Succeeded, j.Failed, j.Skipped)
	if j.Started == 0 && !j.Next.IsZero() {
		return "not due before " + j.Next.Format(runTime) + "; see --start and --for"
	}
	return text
}
