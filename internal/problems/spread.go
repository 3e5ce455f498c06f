package problems

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds instances that share a node although another node could take one of them.

// spreadTolerance is how long instances may share a node after another node has become available. The
// leader needs that time to spread out a child with rebalance.
const spreadTolerance = 5 * time.Minute

// checkSpread reports the children whose instances the command rebalance would move, those whose instances
// all have their volumes on one node, and twins that share a node.
func (s *survey) checkSpread() {
	if s.r.NoLeader {
		return
	}
	for _, move := range decide.ListRebalances(s.v, s.r.Tree) {
		if s.byKey[findingKey{view.ReplicasShareNode, move.Child}] == nil && s.absent[move.From] == nil && s.absent[move.To] == nil {
			s.reportSharedNode(move)
		}
	}
	s.checkSpreadOfVolumes()
	s.checkSpreadOfTwins()
}

// reportSharedNode reports the first move that would spread out the instances of a child.
func (s *survey) reportSharedNode(move decide.Rebalance) {
	pool, _ := s.v.Tree(tree.TreeName(move.Child)).Find(move.Child)
	since, _ := s.v.LastOfNode(move.To, "")
	total, onTarget, severity := 0, 0, view.Note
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
		severity = view.Watch
	case onTarget == 0:
		severity = s.severityByAge(since, spreadTolerance, view.Note, view.Watch)
	}
	s.addFinding(view.ReplicasShareNode, move.Child, severity, since, func(f *finding) {
		f.Path, f.Node = move.Child, move.From
		f.Headline = fmt.Sprintf("%s of %s instances of %s run on %s", textutil.Number(move.Sharing), textutil.Number(total), move.Child, s.names.Of(move.From))
		f.Cause = fmt.Sprintf("they would fail together; %s has room, and runs %s of them", s.names.Of(move.To), textutil.Number(onTarget))
		f.addRemedies(commandRemedy("Spread them out, one at a time", "rebalance", move.Child))
	})
}

// checkSpreadOfVolumes reports the children whose instances have volumes and all share a node, although another node
// fits. Neither rebalance nor a failure moves such an instance. Instances that share a volume are meant to share a node.
func (s *survey) checkSpreadOfVolumes() {
	children := make(map[string]bool)
	for path := range s.v.VolumesByPath() { // order-free: sorted below
		if t := s.v.Tree(tree.TreeName(path)); t != nil && t.Kin(path) != "" && s.v.VolumeGroupOf(path) == nil && naming.IsVisible(s.r.Tree, path) {
			children[t.Kin(path)] = true
		}
	}
	for _, child := range slices.Sorted(maps.Keys(children)) {
		instances := s.instancesOnOneHome(child)
		if len(instances) < 2 || s.explained >= maxExplained {
			continue
		}
		s.explained++
		last := instances[len(instances)-1]
		if decide.WhyVolumeStays(s.v, s.v.VolumesByPath()[last.Path()][0]) != "" {
			continue
		}
		s.addFinding(view.ReplicasShareNode, child, view.Watch, 0, func(f *finding) {
			count := textutil.Number(len(instances))
			f.Path, f.Node = child, last.Node()
			f.Headline = fmt.Sprintf("%s of %s instances of %s run on %s", count, count, child, s.names.Of(last.Node()))
			f.Cause = "they would fail together, and their volumes share a disk; instances with volumes do not move by themselves"
			f.addRemedies(actionRemedy("Move one of them, with its volumes, to another node", "move", last.Path()))
		})
	}
}

// instancesOnOneHome returns the instances of a child if all of them have volumes and run on the same node. It returns nil
// if the child's placement asks for that, or if a drain or a move is about to change it.
func (s *survey) instancesOnOneHome(child string) (instances []core.Inspected) {
	pool, found := s.v.Tree(tree.TreeName(child)).Find(child)
	if !found {
		return nil
	}
	for c := range pool.All() {
		if !c.Worker() || !c.Wanted() {
			continue
		}
		volumes, rules, node := s.v.VolumesByPath()[c.Path()], &c.Spec().Placement, s.v.Roster().Node(c.Node())
		if len(volumes) == 0 || rules.Mode == tree.Pack || len(rules.Nodes) > 0 || c.Phase() != tree.PhaseRunning {
			return nil
		}
		_, moving := s.v.TransferOf(volumes[0])
		isNodeUsable := node != nil && !node.Draining && s.absent[node.ID] == nil
		if moving || !isNodeUsable || len(instances) > 0 && instances[0].Node() != node.ID {
			return nil
		}
		instances = append(instances, c)
	}
	return instances
}
