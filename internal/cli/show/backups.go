package show

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
)

// Backups prints a table of backups, and a table of their runs: all of them, or else each child's last run and
// those under way.
func Backups(w io.Writer, list apitype.Backups, allRuns bool, s Style) {
	switch {
	case len(list.Backups)+len(list.Jobs) == 0:
		fmt.Fprintln(w, "no backups: to back up the volumes of a child, add `backup: {schedule: \"@daily\"}` to it in the tree file")
		return
	case len(list.Backups) == 0 && slices.ContainsFunc(list.Jobs[0].Runs, func(run apitype.JobRun) bool { return run.Ended.IsZero() }):
		fmt.Fprintln(w, "no backups yet: a run is under way")
	case len(list.Backups) == 0:
		fmt.Fprintln(w, "no backups yet: `"+Clean(cmdline.Format("run-job", list.Jobs[0].Path))+"` makes one now")
	default:
		t := table{style: s, head: []string{"BACKUP", "TAKEN", "AGE", "WHERE", "SIZE", "NOTE"}}
		for _, b := range list.Backups {
			t.addRow(textCell(b.Name), textCell(formatInstant(b.At)), textCell(s.formatAge(b.At)), textCell(cmp.Or(b.Node, "repository")),
				textCell(textutil.Bytes(b.Bytes)), textCell(describeBackupDetails(b)))
		}
		t.print(w, "")
	}
	for _, job := range list.Jobs {
		next := "runs only on request"
		if !job.NextRun.IsZero() {
			next = "is next due at " + formatInstant(job.NextRun)
		}
		fmt.Fprintln(w, "\n"+Clean(textutil.JoinClauses(job.Path+" "+next, job.Problem)))
		if job.Check != nil {
			fmt.Fprintln(w, "  "+Clean(describeRepositoryCheck(*job.Check)))
		}
		if !allRuns {
			isPast := func(run apitype.JobRun) bool { return !run.Ended.IsZero() && run.Number != job.Runs[0].Number }
			job.Runs = slices.DeleteFunc(slices.Clone(job.Runs), isPast)
		}
		printBackupRuns(w, job.Runs, s)
	}
}

func describeRepositoryCheck(c apitype.RepositoryCheck) string {
	check := "The check of its repository at " + formatInstant(c.At)
	switch {
	case c.Status == apitype.CheckOff:
		return "Its repository is not checked (check: false)."
	case c.Status == apitype.CheckPending:
		return "Its repository has not been checked yet."
	case c.Status == apitype.CheckDamaged:
		return check + " found damage: " + c.Fault
	case c.Status != apitype.CheckPassed:
		return check + " did not finish: " + c.Fault
	case c.AllData:
		return check + " passed, and read all data."
	}
	return check + " passed, and read a twelfth of the data."
}

func printBackupRuns(w io.Writer, runs []apitype.JobRun, s Style) {
	if len(runs) == 0 {
		return
	}
	t := table{style: s, head: []string{"RUN", "STATUS", "STARTED", "TOOK", "NOTE"}}
	for _, run := range runs {
		took, note := "", run.Reason
		if !run.Ended.IsZero() {
			took = RoughDuration(run.Ended.Sub(run.Started))
		}
		if run.By != "" {
			note = textutil.JoinClauses(note, "started by "+run.By)
		}
		t.addRow(numberCell(run.Number), statusCell(run.Status), textCell(formatInstant(run.Started)), cellOrDash(took), textCell(note))
	}
	t.print(w, "  ")
}

// formatInstant formats a time in the local zone, as --at reads it.
func formatInstant(at time.Time) string { return at.Local().Format(time.DateTime) }

// describeVolumeOf says to which of the volumes with its name a backup belongs.
func describeVolumeOf(b apitype.Backup) string {
	text := "of an earlier volume"
	switch {
	case !b.Earlier:
		return "of the present volume"
	case b.Other.Later:
		text = "of a later volume in another cluster"
	}
	if !b.Other.Created.IsZero() {
		text += ", created " + formatInstant(b.Other.Created)
	}
	if b.Other.ID != "" {
		text += " (" + b.Other.ID + ")"
	}
	return text
}

func describeBackupDetails(b apitype.Backup) string {
	details := []string{b.Fault}
	if b.Earlier {
		details = append(details, describeVolumeOf(b))
	}
	if !b.KeptUntil.IsZero() {
		details = append(details, "kept until "+formatInstant(b.KeptUntil))
	}
	if len(b.With) > 0 {
		details = append(details, "with "+textutil.AndList(b.With))
	}
	if b.Paused > 0 {
		details = append(details, "paused for "+max(b.Paused.Round(time.Millisecond), time.Millisecond).String())
	}
	return textutil.JoinClauses(details...)
}

// describeLatestBackup is the column BACKUP in the table of volumes.
func describeLatestBackup(b *apitype.Backup, s Style) string {
	switch {
	case b == nil:
		return "none"
	case b.Fault != "":
		return s.formatAge(b.At) + " on " + b.Node + ", unavailable"
	}
	return s.formatAge(b.At) + " on " + b.Node
}
