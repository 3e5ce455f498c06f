package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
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
// the reason and what happens to them. Further sentences name the children that wait for their siblings, and
// those whose logs will expire earlier than before.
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
	return slices.Concat(reasons, describeStartOrder(changes), describeExpiringLogs(changes))
}

// describeStartOrder returns a sentence for each of the first workers that will wait because of starts_after.
func describeStartOrder(changes []Change) (sentences []string) {
	const maxSentences = 20
	for _, c := range changes {
		if c.waitsUntil != "" && len(sentences) < maxSentences {
			sentences = append(sentences, c.Path+": will wait until "+c.waitsUntil)
		}
	}
	return sentences
}

// workerChange is a worker, with the index of its Change.
type workerChange struct {
	worker *draft
	index  int
}

// noteAddedOrRemoved completes the last change, which adds or removes a worker.
func (d *differ) noteAddedOrRemoved(worker *draft) {
	last, id := len(d.changes)-1, worker.spec.ID
	switch d.changes[last].Effect {
	case Starts, Scheduled:
		d.changes[last].waitsUntil = worker.describeStartConditions()
		d.added[id] = append(d.added[id], workerChange{worker, last})
	case Stops:
		d.removed[id] = append(d.removed[id], workerChange{worker, last})
	}
}

// explainNewPaths gives a reason and its changed keys to each worker that is removed below one supervisor and added below another.
func (d *differ) explainNewPaths() {
	for id, added := range d.added { // order-free: each by itself
		removed := d.removed[id]
		change := &d.changes[added[0].index]
		if len(added) != 1 || len(removed) != 1 || tree.TreeName(change.Path) != tree.TreeName(d.changes[removed[0].index].Path) {
			continue
		}
		change.Fields, _ = diffFields(childTable().entries, removed[0].worker, added[0].worker)
		if change.Effect == Starts {
			change.reason = "at once and with downtime, to get a new path; volumes that keep their names keep their data"
		}
	}
}
