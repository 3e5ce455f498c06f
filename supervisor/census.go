package supervisor

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Census is a tree in numbers. Each worker is in one of its six states.
type Census struct {
	Up       int
	Starting int // it has a node, and its start is not confirmed yet
	Waiting  int // for a node, its back-off, its schedule, or the end of its process
	Down     int // it has failed for good
	Stopped  int // or finished
	Paused   int // it would start without the pause

	// Windows are the restart windows in use. One that siblings share has the path of the first of them.
	Windows []WindowUse
	Pauses  []*tree.PauseStatus
}

// WindowUse is the share of a budget that is used.
type WindowUse struct {
	Path  string
	Share float64
}

// Census counts at a cluster time. Unlike Children, it puts nothing into words.
func (t *Tree) Census(now time.Duration) (c Census) {
	t.root.walk(func(n *node) {
		if n.pause != nil {
			c.Pauses = append(c.Pauses, n.pause)
		}
		if n.parent == nil {
			return
		}
		if n.worker() {
			*c.stateOf(&n.life)++
		}
		if charges := n.charged(); len(charges) > 0 && (n.pos == 0 || !n.parent.policy.Shared()) {
			b := n.budget()
			if expired, _ := slices.BinarySearch(charges, now-b.Period); expired < b.Used {
				c.Windows = append(c.Windows, WindowUse{n.path, min(1, float64(b.Used-expired)/float64(b.Max))})
			}
		}
	})
	return c
}

func (c *Census) stateOf(l *life) *int {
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
