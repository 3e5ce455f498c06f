package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/textutil"
)

// describeChildType returns the type of the child in words. A change of type always ends the child's
// processes.
func (d *draft) describeChildType() string {
	switch {
	case d.hasInstances():
		return "instances"
	case d.isJob():
		return "a job"
	case d.sup != nil:
		return "a supervisor"
	}
	return "one worker"
}

// describeRestartReason returns the reason for a restart that is caused by a change to keys.
func describeRestartReason(keys []string) string {
	return "to apply the change to " + textutil.AndList(keys)
}

// Reasons returns one sentence for each distinct reason for a restart. The sentence names the children,
// the reason and what happens to them. Further sentences name the children whose logs will expire earlier
// than before.
func Reasons(changes []Change) []string {
	var reasons []string
	paths := make(map[string][]string)
	for _, c := range changes {
		if c.reason == "" {
			continue
		}
		reason := "will restart " + c.reason
		if c.Effect == InTurn {
			reason += ", as part of a rolling update"
		}
		if !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
		paths[reason] = append(paths[reason], c.Path)
	}
	for i, reason := range reasons {
		who := paths[reason]
		if n := len(who) - 3; n > 0 {
			who = append(who[:3:3], fmt.Sprintf("%d more", n))
		}
		reasons[i] = strings.Join(who, ", ") + ": " + reason
	}
	return append(reasons, describeExpiringLogs(changes)...)
}
