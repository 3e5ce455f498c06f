package spec

import (
	"fmt"
	"slices"
	"strings"
)

// form says what a child is. A process survives no change of that.
func (d *draft) form() string {
	switch {
	case d.many():
		return "instances"
	case d.isJob():
		return "a job"
	case d.sup != nil:
		return "a supervisor"
	}
	return "one worker"
}

// held is the reason for a restart because of some keys.
func held(keys []string) string {
	if len(keys) == 1 {
		return keys[0] + " cannot change while a program runs"
	}
	return andList(keys) + " cannot change while a program runs"
}

// Reasons says in a sentence for each reason which children restart, and what happens then.
func Reasons(changes []Change) []string {
	var reasons []string
	paths := make(map[string][]string)
	for _, c := range changes {
		if c.reason == "" {
			continue
		}
		reason := c.reason + ": it stops and starts again"
		if c.Effect == InTurn {
			reason += " in its turn"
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
	return reasons
}
