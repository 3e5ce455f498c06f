package show

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// isRolling reports whether an update is in progress and continues by itself.
func isRolling(r *apitype.Rollout) bool {
	return r != nil && (r.Status == tree.RolloutUpdating || r.Status == tree.RolloutReverting)
}

// isRolledBack reports whether the rollback of a failed update has finished.
func isRolledBack(r *apitype.Rollout) bool { return r != nil && r.Status == tree.RolloutReverted }

// isHalted reports whether an update waits for an operator.
func isHalted(r *apitype.Rollout) bool { return r != nil && r.Status == tree.RolloutHalted }

// isAtCanary reports whether an update has updated its canary instances, and waits for an operator.
func isAtCanary(r *apitype.Rollout) bool { return isHalted(r) && r.Canary }

// describeImage names the container image that a worker runs, or returns "".
func describeImage(ch apitype.ChildStatus) string {
	if ch.Image == "" {
		return ""
	}
	return "image " + ch.Image
}

// describeRevision names the revision that a worker runs. It returns "" if the revision is not known, or
// if the tree has had only one revision.
func describeRevision(t apitype.TreeStatus, ch apitype.ChildStatus) string {
	if t.Revision <= 1 || ch.Revision == 0 {
		return ""
	}
	return fmt.Sprint("revision ", ch.Revision)
}

// describeUpdateTurn describes the state of a running child in an update.
func describeUpdateTurn(ch apitype.ChildStatus) string {
	switch ch.Turn {
	case tree.TurnWaits:
		return "waiting to be updated"
	case tree.TurnTries:
		return "is being updated"
	}
	return ""
}

// describeRollout describes an update in one line.
func describeRollout(r *apitype.Rollout, s Style) string {
	if isAtCanary(r) {
		return fmt.Sprintf("%s (%d of %d done): the canary is updated (continue with `rollout resume`, or roll back with `rollout revert`)", s.colorize(yellow, "waiting"), r.Done, r.Total)
	}
	line := s.colorize(colorOf(r.Status), string(r.Status))
	if r.Paused {
		line = s.colorize(yellow, string(r.Status))
	}
	switch {
	case r.Status == tree.RolloutReverted && !r.RevertedAt.IsZero():
		line += " to the previous revision at " + r.RevertedAt.Local().Format(time.DateTime)
	case r.Status == tree.RolloutReverted:
		line += " to the previous revision"
	case r.Total > 0:
		line += fmt.Sprintf(" (%d of %d done)", r.Done, r.Total)
	}
	if !isRolling(r) {
		line += ": " + Clean(r.Why)
		return line + adviseOnHaltedUpdate(r)
	}
	switch n := len(r.Trying); {
	case len(r.SuspectNodes) > 0:
		return textutil.JoinClauses(line, Clean(problems.DescribeAwaitedNodes(r.SuspectNodes)), Clean(r.Why))
	case r.Migration != "":
		line += ", waiting for the running migration " + Clean(r.Migration)
	case r.MemoryWaits > 0:
		return textutil.JoinClauses(line+", "+Clean(describeMemoryWaits(r)), Clean(r.Why))
	case n == 0:
		line += ", waiting until the next child can be updated"
	case n > 3:
		line += fmt.Sprintf(", waiting for %s and %d more", Clean(strings.Join(r.Trying[:3], ", ")), n-3)
	default:
		line += ", waiting for " + Clean(strings.Join(r.Trying, ", "))
	}
	if r.Until != nil {
		line += " (until " + r.Until.Local().Format("15:04:05") + " at the latest)"
	}
	if r.Why != "" {
		line += ": " + Clean(r.Why)
	}
	return line
}

// describeMemoryWaits says how many children of an update wait for memory, and where.
func describeMemoryWaits(r *apitype.Rollout) string {
	return textutil.Count(r.MemoryWaits, "child waits", "children wait") + " for free memory on " + strings.Join(r.MemoryNodes, ", ")
}

// adviseOnHaltedUpdate returns the commands that end the halt of an update, or "" if it is not halted.
func adviseOnHaltedUpdate(r *apitype.Rollout) string {
	switch {
	case !isHalted(r):
		return ""
	case r.Migration != "":
		return " (continues when the migration " + Clean(r.Migration) + " exits)"
	case r.OnlySecrets && r.Paused:
		return " (continue with `rollout resume`)"
	case r.OnlySecrets:
		return " (set a working value with `secret set`, or run `rollout resume`)"
	case r.Paused:
		return " (continue with `rollout resume`, or roll back with `rollout revert`)"
	}
	return " (apply a fixed file, or run `rollout resume` or `rollout revert`)"
}

// RevisionDiff prints the differences between two revisions of a tree file.
func RevisionDiff(w io.Writer, d apitype.RevisionDiff, s Style) {
	count := "no changes"
	if len(d.Changes) > 0 {
		count = textutil.Count(len(d.Changes), "change", "changes")
	}
	fmt.Fprintf(w, "tree %s, from revision %d to revision %d: %s\n", Clean(d.Tree), d.From, d.To, count)
	for _, ch := range d.Changes {
		line, color := "~ "+ch.Path, yellow
		switch ch.Kind {
		case spec.Add:
			line, color = "+ "+ch.Path+" (added)", green
		case spec.Remove:
			line, color = "- "+ch.Path+" (removed)", red
		}
		fmt.Fprintf(w, "  %s\n", s.colorize(color, Clean(line)))
		for _, f := range ch.Fields {
			fmt.Fprintf(w, "      %s\n", Clean(f.String()))
		}
	}
}

// Versions prints the latest revisions of a tree's file, newest first. The API says who replaced each
// revision and what that changed, which describes the revision in the row above. The first three
// columns are those of version 0.2, which scripts may read. A person gets a narrower table without the second and third,
// which repeat the row above.
func Versions(w io.Writer, all []apitype.FileVersion, s Style) {
	t := table{style: s, head: []string{"VERSION", "UNTIL", "REPLACED BY", "APPLIED", "APPLIED BY", "CHANGES IN THIS VERSION"}}
	for i, v := range all {
		var previous apitype.FileVersion
		if i+1 < len(all) {
			previous = all[i+1]
		}
		changes := describeOrigin(v) + describeVersionChanges(v, previous)
		switch {
		case i > 0 && all[i-1].Reason != "":
			changes += " (failed, and was rolled back)"
		case v.Unfinished:
			changes += " (update not finished)"
		}
		if i == 0 {
			changes += " (current)"
		}
		applied := formatReplacedAt(previous, time.DateTime)
		if !v.AppliedAt.IsZero() {
			applied = v.AppliedAt.Local().Format(time.DateTime)
		}
		t.addRow(numberCell(v.Number), textCell(cmp.Or(formatReplacedAt(v, dateTimeLayout), "now")), cellOrDash(v.By),
			cellOrDash(applied), cellOrDash(cmp.Or(v.AppliedBy, previous.By)), textCell(changes))
	}
	if s.Person {
		t.head = []string{"REVISION", "APPLIED", "BY", "CHANGES"}
		for i, row := range t.rows {
			t.rows[i] = append(row[:1], row[3:]...)
		}
	}
	t.print(w, "")
}

// describeOrigin returns the message of a revision or the details of a rollback, followed by a colon. It
// returns "" for other revisions.
func describeOrigin(v apitype.FileVersion) string {
	switch {
	case v.Message != "":
		return strconv.Quote(strings.Join(strings.Fields(v.Message), " ")) + ": "
	case !v.Rollback:
		return ""
	}
	text := "rollback"
	if v.Restores > 0 {
		text += fmt.Sprint(" to revision ", v.Restores)
	}
	if v.Reason != "" {
		text += " because " + v.Reason
	}
	return text + ": "
}

func formatReplacedAt(v apitype.FileVersion, layout string) string {
	if v.Until == nil {
		return ""
	}
	return v.Until.Local().Format(layout)
}

// describeVersionChanges names the children in which v differs from the previous revision, and says what
// changed in each if the API has sent that.
func describeVersionChanges(v, previous apitype.FileVersion) string {
	switch {
	case previous.Until == nil && v.Number <= 1:
		return "created the tree"
	case previous.Until == nil:
		return "unknown: older revisions are not kept"
	case len(previous.Changed) == 0:
		return "none"
	}
	var shown []string
	separator := ", "
	for i, path := range previous.Changed[:min(len(previous.Changed), 3)] {
		if i < len(previous.Details) && previous.Details[i] != "" {
			path, separator = path+": "+previous.Details[i], "; "
		}
		shown = append(shown, path)
	}
	text := strings.Join(shown, separator)
	if previous.Changes > 3 {
		text += fmt.Sprintf(" and %d more", previous.Changes-3)
	}
	return text
}
