package simulate

import (
	"fmt"

	"github.com/selfware/selfware/tree"
)

// describeAutoShutdown says what happens when a significant worker exits by itself and is not restarted.
// It returns "" if the worker is not significant.
func describeAutoShutdown(spec *tree.Spec, m worker) string {
	if !m.child.Significant {
		return ""
	}
	when := "when it ends as it should"
	if m.child.RestartType == tree.Temporary {
		when = "when it ends, for whatever reason"
	}
	if m.supervisor.AutoShutdown == tree.AutoAll {
		when += ", and no other significant child of " + m.parent + " runs"
	}
	if m.parent == spec.Name {
		return fmt.Sprintf("%s, the tree has finished and all of it stops (auto_shutdown: %s)", when, m.supervisor.AutoShutdown)
	}
	return fmt.Sprintf("%s, %s ends and all of it stops (auto_shutdown: %s)", when, m.parent, m.supervisor.AutoShutdown)
}

// isCausedByOthers reports whether the child restarts together with other children, rather than because
// of its own exit.
func isCausedByOthers(d tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseEscalation, tree.CauseGroup:
		return true
	case tree.CauseShutdown: // the shutdown of the supervisor above
		return d.Verdict == tree.VerdictRestart
	}
	return false
}
