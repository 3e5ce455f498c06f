package spec

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/schedule"
	"github.com/selfware/selfware/tree"
)

// jobEntries returns the keys of a job. The key schedule makes a worker a job, and the other keys
// require it.
func jobEntries() []entry[draft] {
	return []entry[draft]{
		bind(entry[draft]{name: "schedule", workerOnly: true, field: "Job.Schedule", examples: []any{"15 3 * * *", "@hourly", "every 10m", "manual"},
			doc: "Makes the worker a job, which runs once in the whole cluster at each due time: a cron expression of five fields, `@hourly`, `@daily`, `@weekly`, " +
				"`@monthly`, `@yearly`, `every` and a duration, or `manual` if only `selfware-node run-job PATH` starts it."},
			omitZero(textKind()), "", func(d *draft) *string { return &d.job.Schedule }),
		bind(entry[draft]{name: "time_zone", workerOnly: true, field: "Job.TimeZone", examples: []any{"Europe/Berlin"},
			doc: "Time zone of the schedule, which may begin with `CRON_TZ=Europe/Berlin` instead. The default is UTC, whatever zone the nodes have."},
			omitZero(textKind()), "", func(d *draft) *string { return &d.job.TimeZone }),
		bind(entry[draft]{name: "overlap", workerOnly: true, field: "Job.Overlap", examples: []any{"queue"},
			doc: "What happens when a job is due while it still runs: `skip` starts no run, `queue` starts it afterwards, `replace` stops the present run first."},
			enumKind(tree.OverlapSkip, tree.OverlapQueue, tree.OverlapReplace), tree.OverlapSkip, func(d *draft) *tree.Overlap { return &d.job.Overlap }),
		bind(entry[draft]{name: "missed", workerOnly: true, field: "Job.Missed", examples: []any{"skip"},
			doc: "What happens about due times that passed while the cluster was down or the job paused: `run_once` starts one run for all of them, `skip` none."},
			enumKind(tree.MissedRunOnce, tree.MissedSkip), tree.MissedRunOnce, func(d *draft) *tree.Missed { return &d.job.Missed }),
		bind(entry[draft]{name: "timeout", workerOnly: true, field: "Job.Timeout", examples: []any{"30m"},
			doc: "How long the program of a job may run. After that it is stopped, with its `grace`, and has failed. The default is no limit."},
			omitZero(durationKind(time.Millisecond, maxDuration)), 0, func(d *draft) *time.Duration { return &d.job.Timeout }),
		bind(entry[draft]{name: "keep", workerOnly: true, field: "Job.Keep", examples: []any{100},
			doc: "How many results of a job are kept."},
			intKind(1, tree.MaxKeep), tree.DefaultKeep, func(d *draft) *int { return &d.job.Keep }),
	}
}

func (d *draft) isJob() bool { return d.job.Schedule != "" }

// restartTypeEntry returns the key restart_type, which has a different default for a job.
func restartTypeEntry() entry[draft] {
	e := bind(entry[draft]{name: "restart_type", field: "ChildSpec.RestartType", examples: []any{"transient"},
		doc: "When a child that has exited is restarted: `permanent` always, `transient` only after a failure, `temporary` never. " +
			"For a job the default is `temporary`; with the others a failed run is repeated, at most max_restarts times."},
		enumKind(tree.Permanent, tree.Transient, tree.Temporary), tree.Permanent,
		func(d *draft) *tree.RestartType { return &d.spec.RestartType })
	e.isDefault = func(d *draft) bool { return d.spec.RestartType == d.defaultRestartType() }
	return e
}

func (d *draft) defaultRestartType() tree.RestartType {
	if d.isJob() {
		return tree.Temporary
	}
	return tree.Permanent
}

// jobKeys are the keys that require a schedule.
var jobKeys = []string{"time_zone", "overlap", "missed", "timeout", "keep"}

// notForJobs are keys that a job cannot have, with the reason.
var notForJobs = [][2]string{
	{"replicas", "it runs once in the whole cluster"},
	{"each_node", "it runs once in the whole cluster"},
	{"significant", "it never ends for good"},
	{"on_exhausted", "after a failed run it waits for its next time"},
	{"escalate_on", "its failure never stops its siblings"},
	{"watch_files", "each run reads its files again"},
}

// checkJob checks the job keys of a worker, and sets the default restart_type of a job.
func checkJob(r *reader, n *node, d *draft) {
	_, scheduled := n.get("schedule")
	for _, key := range jobKeys {
		if p, given := n.get(key); given && !scheduled {
			r.addError(p.key, `add one, such as schedule: "@daily", or schedule: manual`, "%q is for jobs, and %s has no schedule", key, r.owner)
		}
	}
	if !d.isJob() {
		return
	}
	for _, no := range notForJobs {
		if p, given := n.get(no[0]); given {
			r.addError(p.key, "leave it out", "a job cannot have %s: %s", no[0], no[1])
		}
	}
	if p, given := n.get("move_after"); given && !d.spec.Stays {
		r.addError(p.key, "leave it out", "a job cannot have move_after: only move_on repeats a run on another node")
	} else if given && len(d.spec.Placement.Nodes) == 0 {
		r.addError(p.key, "add nodes: [NAME]", "a job with move_after: never needs nodes, which says where its runs start")
	}
	if _, given := n.get("restart_type"); !given {
		d.spec.RestartType = d.defaultRestartType()
	}
	if _, err := schedule.Zone(d.job.TimeZone); err != nil {
		r.addError(d.nodeFor("time_zone"), "", "time_zone: %v", err)
	} else if len(d.job.Schedule) > tree.MaxSchedule {
		r.addError(d.nodeFor("schedule"), "", "schedule is longer than %d bytes", tree.MaxSchedule)
	} else {
		checkSchedule(r, d)
	}
}

// checkSchedule reports a schedule that cannot be parsed, and warns of the first one that is never due.
func checkSchedule(r *reader, d *draft) {
	s, err := schedule.Parse(d.job.Schedule, d.job.TimeZone)
	switch {
	case err != nil:
		r.addError(d.nodeFor("schedule"), "", "cannot use schedule %q: %v", textutil.Shorten(d.job.Schedule, maxQuoted), err)
	case r.warning == "" && !strings.Contains(d.job.Schedule, schedule.Manual) && s.Next(time.Unix(0, 0)).IsZero():
		r.warning = fmt.Sprintf("%s is never due, because there is no such date as in %q; if that is intended, write `schedule: manual`", r.path, d.job.Schedule)
	}
}

var unquotedSchedule = regexp.MustCompile(`\bschedule:\s+[*@]`)

// addScheduleQuoteHint replaces the hint of a YAML error if the error's line has a schedule that needs
// quotes.
func addScheduleQuoteHint(text string, fault *Error) {
	if unquotedSchedule.MatchString(lineAt(text, fault.Line)) {
		fault.Hint = `a schedule that begins with * or @ needs quotes: schedule: "*/5 * * * *"`
	}
}
