package show

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
)

// isRolling reports whether an update is in progress and continues by itself.
func isRolling(r *api.Rollout) bool {
	return r != nil && (r.Status == "updating" || r.Status == "reverting")
}

// isHalted reports whether an update waits for an operator.
func isHalted(r *api.Rollout) bool { return r != nil && r.Status == "halted" }

// describeUpdateTurn describes the state of a running child in an update.
func describeUpdateTurn(ch api.ChildStatus) string {
	switch ch.Turn {
	case "waits":
		return "waiting to be updated"
	case "tries":
		return "is being updated"
	}
	return ""
}

// describeRollout describes an update in one line.
func describeRollout(r *api.Rollout, s Style) string {
	line := s.colorize(colorOf(r.Status), r.Status)
	switch {
	case r.Status == "reverted":
		line += " to the previous revision"
	case r.Total > 0:
		line += fmt.Sprintf(" (%d of %d done)", r.Done, r.Total)
	}
	if !isRolling(r) {
		line += ": " + Clean(r.Why)
		if r.Status == "halted" {
			line += " (apply a fixed file, or run `rollout resume` or `rollout revert`)"
		}
		return line
	}
	switch n := len(r.Trying); {
	case n == 0:
		line += ", waiting for a supervisor that is paused or not running"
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

// Versions prints the latest revisions of a tree's file, newest first. The API says who replaced each
// revision and what that changed, which describes the revision in the row above. The first three
// columns are those of version 0.2, which scripts may read.
func Versions(w io.Writer, all []api.FileVersion, s Style) {
	t := table{style: s, head: []string{"VERSION", "UNTIL", "REPLACED BY", "APPLIED", "APPLIED BY", "CHANGES IN THIS VERSION"}}
	for i, v := range all {
		var previous api.FileVersion
		if i+1 < len(all) {
			previous = all[i+1]
		}
		changes := describeVersionChanges(v, previous)
		if i == 0 {
			changes += " (current)"
		}
		t.addRow(numberCell(v.Number), textCell(cmp.Or(formatReplacedAt(v, dateTimeLayout), "now")), cellOrDash(v.By),
			cellOrDash(formatReplacedAt(previous, time.DateTime)), cellOrDash(previous.By), textCell(changes))
	}
	t.print(w, "")
}

func formatReplacedAt(v api.FileVersion, layout string) string {
	if v.Until == nil {
		return ""
	}
	return v.Until.Local().Format(layout)
}

// describeVersionChanges names the children in which v differs from the previous revision, and says what
// changed in each if the API has sent that.
func describeVersionChanges(v, previous api.FileVersion) string {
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
