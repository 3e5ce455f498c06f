package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Census counts the workers of a tree by state. Each worker is in exactly one of the six states.
type Census struct {
	Up       int
	Starting int // has a node, but its start is not confirmed yet
	Waiting  int // waits for a node, its back-off, its schedule, or the end of its process
	Down     int // has failed for good
	Stopped  int // was stopped, or has finished
	Paused   int // would start but for a pause

	// Windows are the restart windows that are not empty. A window that siblings share has the path of
	// the first sibling.
	Windows []WindowUse
	Pauses  []*tree.PauseStatus
}

// WindowUse is the fraction of a restart limit that is used.
type WindowUse struct {
	Path  string
	Share float64
}

// Census counts the workers at the cluster time now. It is cheaper than Children, because it builds no
// sentences.
func (t *Tree) Census(now time.Duration) (c Census) {
	t.nodes.root.walk(func(n *node) {
		if n.pause != nil {
			c.Pauses = append(c.Pauses, n.pause)
		}
		if n.parent == nil {
			return
		}
		if n.isWorker() {
			*c.counterFor(&n.life)++
		}
		if charges := n.restartWindow(); len(charges) > 0 && (n.pos == 0 || !n.parent.policy.Shared()) {
			b := n.restartBudget()
			if expired, _ := slices.BinarySearch(charges, now-b.Period); expired < b.Used {
				c.Windows = append(c.Windows, WindowUse{n.path, min(1, float64(b.Used-expired)/float64(b.Max))})
			}
		}
	})
	return c
}

func (c *Census) counterFor(l *life) *int {
	switch {
	case l.Away:
	case l.Phase == tree.PhaseRunning:
		return &c.Up
	case l.Phase == tree.PhaseStarting && (l.Spawned || !l.Delayed):
		return &c.Starting
	case l.Phase == tree.PhaseFailed:
		return &c.Down
	case l.Phase == tree.PhaseStopped, l.Phase == tree.PhaseFinished:
		return &c.Stopped
	case l.Phase == tree.PhasePaused:
		return &c.Paused
	}
	return &c.Waiting
}
