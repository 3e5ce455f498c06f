package apply

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/spec"
)

// maxAppliedNamed is how many paths are named for each effect of an apply.
const maxAppliedNamed = 5

// appliedEffects lists the effects of a change on processes in the order in which they are printed.
var appliedEffects = []struct {
	phrase  string
	effects []string
}{
	{"will start", []string{spec.Starts}},
	{"will be restarted", []string{spec.Restarts, spec.Reshapes}},
	{"will get a rolling update", []string{spec.InTurn}},
	{"will get more instances", []string{spec.Grows}},
	{"will get fewer instances", []string{spec.Shrinks}},
	{"will run on schedule", []string{spec.Scheduled}},
	{"will change with the next run", []string{spec.NextRun}},
	{"will stop", []string{spec.Stops}},
	{"changed without a restart", []string{spec.NoRestart}},
}

// printApplyEffects prints what happens to the children now that the plans have been applied, one line for each
// kind of effect.
func printApplyEffects(w io.Writer, plans []apitype.Plan) {
	var changes []spec.Change
	for _, p := range plans {
		changes = append(changes, p.Changes...)
	}
	if len(plans) > 0 && len(changes) == 0 {
		fmt.Fprintln(w, "  no changes since the last apply")
	}
	for _, kind := range appliedEffects {
		var paths []string
		for _, ch := range changes {
			if slices.Contains(kind.effects, ch.Effect) && strings.Contains(ch.Path, "/") {
				paths = append(paths, ch.Path)
			}
		}
		text := strings.Join(paths[:min(len(paths), maxAppliedNamed)], ", ")
		if more := len(paths) - maxAppliedNamed; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		if text != "" {
			fmt.Fprintf(w, "  %s: %s\n", kind.phrase, show.Clean(text))
		}
	}
}
