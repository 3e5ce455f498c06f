package fsm

import (
	"strings"

	"github.com/selfware/selfware/tree"
)

// isDownWithItsNode reports whether no worker serves an address, and the loss of a node is the reason: a worker is
// still on a lost node, or is being started again after it was.
func (s *state) isDownWithItsNode(use string) (lost bool) {
	t := s.trees[tree.TreeName(use)]
	if t == nil {
		return false
	}
	address := tree.FindAddress(t.Addresses(), use)
	if address == nil {
		return false
	}
	child, found := t.Find(address.Path)
	if !found {
		return false
	}
	for c := range child.All() {
		host := s.nodes[c.Node()]
		switch {
		case !c.Wanted():
		case host != nil && host.State != NodeAlive:
			lost = true
		case c.Phase() == tree.PhaseRunning:
			return false
		default:
			lost = lost || strings.HasPrefix(string(c.StartReason()), string(tree.CauseNodeLost))
		}
	}
	return lost
}
