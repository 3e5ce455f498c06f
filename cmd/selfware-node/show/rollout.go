package show

import (
	"fmt"
	"io"
	"strings"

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
		return "waits to be updated"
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
		line += ", the former file applies again"
	case r.Total > 0:
		line += fmt.Sprintf(" %d of %d", r.Done, r.Total)
	}
	if !isRolling(r) {
		line += ": " + Clean(r.Why)
		if r.Status == "halted" {
			line += " (apply a file, or rollout resume or revert)"
		}
		return line
	}
	switch n := len(r.Trying); {
	case n == 0:
		line += ", waits for a supervisor that does not run, or is paused"
	case n > 3:
		line += fmt.Sprintf(", waits for %s and %d more", Clean(strings.Join(r.Trying[:3], ", ")), n-3)
	default:
		line += ", waits for " + Clean(strings.Join(r.Trying, ", "))
	}
	if r.Until != nil {
		line += ", checks again at " + r.Until.Local().Format("15:04:05")
	}
	if r.Why != "" {
		line += ": " + Clean(r.Why)
	}
	return line
}

// Versions prints the latest revisions of a tree's file.
func Versions(w io.Writer, all []api.FileVersion, s Style) {
	t := table{style: s, head: []string{"VERSION", "UNTIL", "REPLACED BY", "WHICH CHANGED"}}
	for _, v := range all {
		until, changed := "now", "-"
		if v.Until != nil {
			until = v.Until.Local().Format(dateTimeLayout)
		}
		if n := len(v.Changed); n > 0 {
			changed = strings.Join(v.Changed[:min(n, 3)], ", ")
			if v.Changes > 3 {
				changed += fmt.Sprintf(" and %d more", v.Changes-3)
			}
		}
		t.addRow(numberCell(v.Number), textCell(until), cellOrDash(v.By), textCell(changed))
	}
	t.print(w, "")
}
