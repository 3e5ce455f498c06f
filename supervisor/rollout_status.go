package supervisor

import "github.com/selfware/selfware/tree"

// Rollout returns the state of the rollout, or of the last one if it was reverted; false if there
// is none.
func (t *Tree) Rollout() (tree.RolloutStatus, bool) {
	r := t.rollout
	if r == nil {
		return tree.RolloutStatus{}, false
	}
	s := tree.RolloutStatus{Phase: r.Phase, By: r.By, Why: renderText(text(r.Why)), Done: r.Done, Total: r.Total}
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			s.Trying = append(s.Trying, n.path)
		}
	}
	s.Next, _ = t.NextAt()
	return s, true
}

func (n *node) rolloutTurn() tree.Turn {
	switch {
	case n.nextSpec != nil:
		return tree.TurnWaits
	case n.watch != nil:
		return tree.TurnTries
	}
	return ""
}
