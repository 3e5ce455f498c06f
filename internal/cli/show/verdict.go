package show

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// This file counts the instances of a tree for the verdict of a Wait, whether the deploy has succeeded or not.

// maxNamedInstances is how many instances a verdict names for each state.
const maxNamedInstances = 20

// instanceCensus has the workers of a tree by their state. It leaves out those that come and go: jobs, extra instances and
// workers that have finished.
type instanceCensus struct {
	total, serving int
	down           []apitype.ChildStatus
	// These have paths. An instance in crashed runs at the moment, but has not stayed up since its crash.
	crashed, stopped, paused []string
	// kept has the instances that have kept other code in a rollback, by the revision of that code.
	kept map[int][]string
}

func (t *settlingTree) countInstances() instanceCensus {
	c := instanceCensus{kept: make(map[int][]string)}
	for _, ch := range t.tree.Children {
		if ch.Supervisor || ch.Job != nil || ch.Extra {
			continue
		}
		if ch.KeptRevision != 0 {
			c.kept[ch.KeptRevision] = append(c.kept[ch.KeptRevision], ch.Path)
		}
		switch {
		case ch.Status == tree.PhaseFinished:
			continue
		case ch.Status == tree.PhaseStopped && !ch.SupervisorGaveUp:
			c.stopped = append(c.stopped, ch.Path)
		case ch.Status == tree.PhasePaused:
			c.paused = append(c.paused, ch.Path)
		case ch.Status != tree.PhaseRunning || !isSteady(ch):
			c.down = append(c.down, ch)
		case ch.Named && t.isRecovering(ch.Path): // a Wait lasts until the other workers have recovered
			c.crashed = append(c.crashed, ch.Path)
		default:
			c.serving++
		}
		c.total++
	}
	return c
}

// isRecovering reports whether a worker has not been up for long enough since its crash.
func (t *settlingTree) isRecovering(path string) bool {
	h := t.runs[path]
	return h != nil && time.Since(h.upSince) < h.needs
}

// isAllWell reports whether every instance that should run serves, and has the code of the tree's revision.
func (c instanceCensus) isAllWell() bool { return len(c.down)+len(c.crashed)+len(c.kept) == 0 }

// describeInstances says how many instances of the tree serve, and names the others and those that have kept other code. It
// returns "" if the cluster has never answered.
func (t *settlingTree) describeInstances() string {
	if t.tree.Status == "" {
		return ""
	}
	c := t.countInstances()
	count := fmt.Sprintf("%d of %s", c.serving, textutil.Count(c.total, "instance serves", "instances serve"))
	if c.total == 0 {
		count = "no instance has to run now"
	}
	var down []string
	for _, ch := range c.down {
		down = append(down, ch.Path)
	}
	clauses := []string{
		count, nameInstances(down, "is down", "are down"), nameInstances(c.crashed, "has just crashed", "have just crashed"),
		nameInstances(c.stopped, "is stopped", "are stopped"), nameInstances(c.paused, "is paused", "are paused"),
	}
	for _, revision := range slices.Sorted(maps.Keys(c.kept)) {
		code := fmt.Sprint(" the code of revision ", revision)
		clauses = append(clauses, nameInstances(c.kept[revision], "keeps"+code, "keep"+code))
	}
	return Clean(textutil.JoinClauses(clauses...))
}

// nameInstances returns a clause about the instances at paths, or "" if there are none.
func nameInstances(paths []string, singular, plural string) string {
	switch more := len(paths) - maxNamedInstances; {
	case len(paths) == 0:
		return ""
	case len(paths) == 1:
		return paths[0] + " " + singular
	case more > 1:
		paths = append(paths[:maxNamedInstances:maxNamedInstances], fmt.Sprint(more, " more"))
	}
	return textutil.AndList(paths) + " " + plural
}

// formatResult returns the line of a failure report that says what followed, and what runs now.
func (t *settlingTree) formatResult(result string) string {
	return "result: " + textutil.JoinClauses(result, t.describeInstances())
}
