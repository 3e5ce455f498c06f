package show

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/operator/cmdline"
	"github.com/selfware/selfware/internal/textutil"
)

// Backups prints a table of backups, and a table of their runs: all of them, or else each child's last run and
// those under way.
func Backups(w io.Writer, list apitype.Backups, allRuns bool, s Style) {
	switch {
	case len(list.Backups)+len(list.Jobs) == 0:
		fmt.Fprintln(w, "no backups: to back up the volumes of a child, add `backup: {schedule: \"@daily\"}` to it in the tree file")
		return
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
	case c.Status == "off":
		return "Its repository is not checked (check: false)."
	case c.Status == "pending":
		return "Its repository has not been checked yet."
	case c.Status == "damaged":
		return check + " found damage: " + c.Fault
	case c.Status != "passed":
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

func describeBackupDetails(b apitype.Backup) string {
	details := []string{b.Fault}
	if b.Earlier {
		details = append(details, "of an earlier volume")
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

// RestorePlan says what the restore of a backup will do, and what will be lost. others are the backups of the same name.
func RestorePlan(w io.Writer, b apitype.Backup, others []apitype.Backup, volumes []apitype.Volume, s Style) {
	names := append([]string{b.Volume}, b.With...)
	where := "in the repository"
	if b.Node != "" {
		where = "on " + b.Node
	}
	lines := []string{fmt.Sprintf("The backup %s %s has %s as of %s (%s).", b.Name, where, textutil.AndList(names), formatInstant(b.At), textutil.Bytes(b.Bytes))}
	volumes = slices.DeleteFunc(slices.Clone(volumes), func(v apitype.Volume) bool { return !slices.Contains(names, v.Name) })
	switch {
	case len(volumes) == 0:
	case b.Earlier:
		lines = append(lines, "It belongs to an earlier volume with that name, so all of the present data will be lost.")
	default:
		lines = append(lines, "The changes of the last "+s.formatAge(b.At)+" will be lost.")
	}
	if len(volumes) > 0 {
		lines = append(lines, describeEffectsOfRestore(b, volumes)...)
	}
	var earlier apitype.Backup
	for _, other := range others {
		if other.Earlier && other.Fault == "" && other.At.After(earlier.At) {
			earlier = other
		}
	}
	if earlier.Name != "" && !b.Earlier {
		const format = "An earlier volume with that name has a backup of %s (%s). To restore that instead, run `%s`."
		lines = append(lines, fmt.Sprintf(format, formatInstant(earlier.At), textutil.Bytes(earlier.Bytes), cmdline.Format("volumes restore", earlier.Name)))
	}
	for _, line := range lines {
		fmt.Fprintln(w, Clean(line))
	}
}

func describeEffectsOfRestore(b apitype.Backup, volumes []apitype.Volume) (lines []string) {
	home := volumes[0].Node
	if volumes[0].Status == "unavailable" {
		lines = append(lines, "If "+home+" returns, it keeps the present data for a day.")
	} else {
		lines = append(lines, home+" keeps the present data for a day.")
	}
	var users []string
	for _, v := range volumes {
		if len(v.SharedBy()) > 0 {
			users = append(users, v.SharedBy()...)
		} else if v.User != "" {
			users = append(users, v.User)
		}
	}
	slices.Sort(users)
	users = slices.Compact(users)
	if len(users) > 0 {
		lines = append(lines, strings.TrimSuffix(textutil.AndList(users)+" will be restarted on "+b.Node, " on ")+".")
	}
	return lines
}
