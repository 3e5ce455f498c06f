package show

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/tree"
)

// runTimeLayout formats the times of runs, which are printed in the reader's zone.
const runTimeLayout = "2006-01-02 15:04:05 MST"

// describeJob sums up a job in one line: its state, its next run and its last result.
func describeJob(ch apitype.ChildStatus) string {
	text := ""
	switch {
	case ch.Status != tree.PhaseScheduled && ch.Status != tree.PhaseRunning:
		text = ch.Reason
	case ch.Paused != nil:
		text = describePause(ch.Paused)
	}
	text = textutil.JoinClauses(text, describeChildReport(ch.Says), describeNextRun(ch.Job))
	if i := slices.IndexFunc(ch.Job.Runs, func(r apitype.JobRun) bool { return !r.Ended.IsZero() }); i >= 0 {
		last := ch.Job.Runs[i]
		text = textutil.JoinClauses(text, fmt.Sprintf("last run %s at %s", RunEnd(last), last.Ended.Local().Format(runTimeLayout)))
	}
	return text
}

func describeNextRun(j *apitype.JobStatus) string {
	switch {
	case j.Problem != "":
		return "will not run, because the leader cannot use its schedule: " + j.Problem
	case j.NextRun.IsZero():
		return ""
	}
	return "next run " + j.NextRun.Local().Format(runTimeLayout)
}

// RunEnd says how a run has ended: "failed (exit code 3)".
func RunEnd(r apitype.JobRun) string {
	verb := strings.NewReplacer("_", " ", "cancelled", "was cancelled").Replace(string(r.Status))
	return fmt.Sprintf("%s (%s)", verb, Clean(r.Reason))
}

// printJobRuns prints the schedule of a job and a table of its runs, oldest first.
func printJobRuns(w io.Writer, j *apitype.JobStatus, s Style) {
	fmt.Fprintln(w, Clean(textutil.JoinClauses(strings.TrimSpace("schedule: "+j.Schedule+" "+j.TimeZone), describeNextRun(j))))
	if j.Skipped > 0 {
		fmt.Fprintf(w, "skipped: %s, because the previous run had not finished\n", textutil.Count(j.Skipped, "scheduled run", "scheduled runs"))
	}
	if len(j.Runs) == 0 {
		fmt.Fprintln(w, "no runs yet")
		return
	}
	t := table{style: s, head: []string{"RUN", "STATUS", "STARTED", "TOOK", "NODE", "ATTEMPTS", "BY", "END"}}
	for _, r := range slices.Backward(j.Runs) {
		started, took, by, last := "", "", r.By, apitype.JobAttempt{}
		if len(r.Attempts) > 0 {
			started, last = r.Started.Local().Format(runTimeLayout), r.Attempts[len(r.Attempts)-1]
		}
		if started != "" && !r.Ended.IsZero() {
			took = textutil.Duration(max(0, r.Ended.Sub(r.Started)).Round(10 * time.Millisecond))
		}
		if !r.Due.IsZero() {
			by = "schedule"
		}
		t.addRow(numberCell(r.Number), statusCell(r.Status), cellOrDash(started), cellOrDash(took), cellOrDash(last.Node), numberCell(last.Number), cellOrDash(by), textCell(r.Reason))
	}
	t.print(w, "  ")
}

// describeRunningCount says how many workers of a tree are running. Jobs are counted separately, because
// they need not run.
func describeRunningCount(children []apitype.ChildStatus) string {
	running, asleep, workers, jobs := 0, 0, 0, 0
	for _, ch := range children {
		switch {
		case ch.Job != nil:
			jobs++
		case !ch.Supervisor && !ch.Extra:
			workers++
			if ch.Status == tree.PhaseRunning {
				running++
			}
			if status, _ := ch.ShownStatus(); status == apitype.StatusAsleep {
				asleep++
			}
		}
	}
	text := fmt.Sprintf("%d of %s running", running-asleep, textutil.Count(workers, "child", "children"))
	if asleep > 0 {
		text += fmt.Sprintf(", %d asleep", asleep)
	}
	switch {
	case jobs == 0:
		return text
	case workers == 0:
		return textutil.Count(jobs, "job", "jobs")
	}
	return text + ", " + textutil.Count(jobs, "job", "jobs")
}

// describeSimulatedRuns sums up what a job did in a simulation.
func describeSimulatedRuns(j *simulate.JobSummary) string {
	text := fmt.Sprintf("%s: %d succeeded, %d failed; %d skipped", textutil.Count(j.Started, "run", "runs"), j.Succeeded, j.Failed, j.Skipped)
	if j.Started == 0 && !j.Next.IsZero() {
		return "not due before " + j.Next.Format(runTimeLayout) + "; see --start and --for"
	}
	return text
}
