package view

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/tree"
)

// This file finds instances that share a node although another node could take one of them.

// spreadTolerance is how long instances may share a node after another node has become available. The
// leader needs that time to spread out a child with rebalance.
const spreadTolerance = 5 * time.Minute

// checkSpread reports the children whose instances the command rebalance would move.
func (s *survey) checkSpread() {
	if s.r.NoLeader {
		return
	}
	for _, move := range decide.ListRebalances(s.v, s.r.Tree) {
		if s.byKey[findingKey{ReplicasShareNode, move.Child}] == nil && s.absent[move.From] == nil && s.absent[move.To] == nil {
			s.reportSharedNode(move)
		}
	}
}

// reportSharedNode reports the first move that would spread out the instances of a child.
func (s *survey) reportSharedNode(move decide.Rebalance) {
	pool, _ := s.v.Tree(tree.TreeName(move.Child)).Find(move.Child)
	since, _ := s.v.LastOfNode(move.To, "")
	total, onTarget, severity := 0, 0, Note
	for c := range pool.All() {
		if !c.Wanted() {
			continue
		}
		total, since = total+1, max(since, c.Since())
		if c.Node() == move.To {
			onTarget++
		}
	}
	switch {
	case move.Sharing == total && !move.Automatic:
		severity = Watch
	case onTarget == 0:
		severity = s.severityByAge(since, spreadTolerance, Note, Watch)
	}
	s.addFinding(ReplicasShareNode, move.Child, severity, since, func(f *finding) {
		f.Path, f.Node = move.Child, move.From
		f.Headline = fmt.Sprintf("%s of %s instances of %s run on %s", formatNumber(move.Sharing), formatNumber(total), move.Child, s.names.Of(move.From))
		f.Cause = fmt.Sprintf("they would fail together; %s has room, and runs %s of them", s.names.Of(move.To), formatNumber(onTarget))
		f.addRemedies(commandRemedy("Spread them out, one at a time", "rebalance", move.Child))
	})
}
