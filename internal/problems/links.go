package problems

import (
	"time"

	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"

	"github.com/selfware/selfware/internal/base/textutil"
)

// explainBrokenLink reports whether a lost node is known to be running. If so, it adds the cause and the remedies to f, and
// the caller must offer nothing that gives up the node or its data.
func (s *survey) explainBrokenLink(f *finding, id string) bool {
	n := s.v.Roster().Node(id)
	if s.r.NoLeader || slices.Contains(s.r.Stores.WentBack, id) || !HasBrokenLink(n, s.r.Gossiping, s.now) {
		return false
	}
	link := "gossip still sees " + n.Name + " running, so the link between " + n.Name + " and the leader " + s.Leader + " is broken"
	f.Cause = textutil.JoinClauses(f.Cause, link, "to give "+n.Name+" up, power it off first")
	for _, other := range s.nodes {
		if other.ID != s.r.Leader && s.r.isReachable(other) && slices.Contains(s.r.Voters, other.ID) {
			f.addRemedies(commandRemedy("Choose a leader that may still reach "+n.Name, "raft transfer", other.Name))
			break
		}
	}
	f.addRemedies(commandRemedy("Check the network and the machine: run this on "+n.Name, "doctor"))
	return true
}

// HasBrokenLink reports whether n is lost, although gossip shows that it runs. Its programs may still serve, so an operator must
// not replace their data. n may be nil. gossiping holds the ids of the nodes that gossip considers alive, and now is the cluster time.
func HasBrokenLink(n *fsm.Node, gossiping map[string]bool, now time.Duration) bool {
	if n == nil || n.State != fsm.NodeDown || n.Succeeded || !gossiping[n.ID] {
		return false
	}
	// The leader notices a killed agent before gossip does.
	return textutil.IsStoredReasonNoSession(n.Reason) || now-n.Since > gossip.Timing(gossip.Profile(n.Profile)).Detect
}
