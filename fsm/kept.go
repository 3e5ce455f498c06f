package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file has the rule for runs on lost nodes (P35): a run is kept for as long as its node may return and its plain volumes
// tie it to that node. A running migration needs no volumes for that, and neither does a run that nothing would replace, as
// during a pause. supervisor/core/kept.go says what that means within a tree.

// whyNotTied returns why the worker at path need not wait for a node, or "" if it can run nowhere else.
func (s *state) whyNotTied(path, nodeID string) text {
	if n := s.nodes[nodeID]; n == nil || n.State == NodeGone || n.Succeeded {
		return newMessage("kept.node-gone")
	}
	for _, name := range s.volumesByPath[path] {
		volume, _ := s.volumes.find(name)
		t, _ := s.volumes.transferOf(name)
		isReplaced := t.Phase == tree.TransferFinal || t.Phase == tree.TransferStopping && t.Kind == TransferRestore
		if volume.Home != nodeID || volume.Mirror != nil || isReplaced {
			return newMessage("kept.volume-gone", text(name))
		}
	}
	if s.oldRulesKeepOnlyTiedRuns() {
		return ""
	}
	if len(s.volumesByPath[path]) == 0 && s.trees[tree.TreeName(path)].WouldBeReplaced(path) {
		return newMessage("kept.replaced")
	}
	return ""
}

// workersTiedTo returns tree.NodeLost.Tied for a node.
func (s *state) workersTiedTo(nodeID string) []string {
	if s.oldRulesLackKeptRuns() {
		return nil
	}
	paths := slices.Sorted(maps.Keys(s.volumesByPath))
	if s.oldRulesLackKeptMigrations() {
		return s.filterTiedTo(nodeID, paths)
	}
	for _, t := range s.trees { // order-free: filterTiedTo sorts them
		for _, c := range t.RunningMigrations() {
			paths = append(paths, c.Path())
		}
	}
	if s.oldRulesKeepOnlyTiedRuns() {
		return s.filterTiedTo(nodeID, paths)
	}
	for _, t := range s.trees { // order-free: filterTiedTo sorts them
		paths = append(paths, t.On(nodeID)...)
	}
	return s.filterTiedTo(nodeID, paths)
}

// filterTiedTo returns those of the workers that are on a node and can run nowhere else, sorted. It overwrites paths.
func (s *state) filterTiedTo(nodeID string, paths []string) []string {
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool {
		return s.placed.where[path] != nodeID || s.whyNotTied(path, nodeID) != ""
	})
}

// findRun is like Tree.Find, but also finds a running migration whose path an edit has given to its replicas.
func findRun(t *core.Tree, path string) (core.Inspected, bool) {
	for _, c := range t.RunningMigrations() {
		if c.Path() == path {
			return c, true
		}
	}
	return t.Find(path)
}

// updateKept updates one path in s.kept.
func (s *state) updateKept(t *core.Tree, path string) {
	before := s.kept[path]
	delete(s.kept, path)
	if c, found := findRun(t, path); found && c.IsKept() {
		s.kept[path] = c.Node()
	}
	s.nodesChanged = s.nodesChanged || s.kept[path] != before // the leader sends kept runs with the list of lost nodes
}

// endUntiedRuns ends the kept runs that the rule no longer covers. It follows every command.
func (s *state) endUntiedRuns() (ds []tree.Decision) {
	ends := make(map[string]tree.SettleKept) // by node id
	for _, run := range (View{s: s}).KeptRuns() {
		if why := s.whyNotTied(run.Path, run.Node); why != "" {
			ends[run.Node] = tree.SettleKept{Node: run.Node, End: append(ends[run.Node].End, run.Path), Reason: string(why)}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(ends)) {
		ds = append(ds, s.stepAllTrees(ends[id])...)
	}
	return ds
}

// settleKeptRuns continues the kept runs of a node that is back. If the node has a new agent, the runs that are missing from
// its lives end.
func (s *state) settleKeptRuns(n *Node, hasNewAgent bool, lives []tree.Ref) (ds []tree.Decision, found bool) {
	in := tree.SettleKept{Node: n.ID, Reason: string(newMessage("agent-restarted"))}
	for _, run := range (View{s: s}).KeptRuns() {
		switch c, _ := findRun(s.trees[tree.TreeName(run.Path)], run.Path); {
		case run.Node != n.ID, s.whyNotTied(run.Path, n.ID) != "": // a restored state may be older than its volumes
		case hasNewAgent && !slices.Contains(lives, tree.Ref{Path: run.Path, Epoch: c.Epoch()}):
			in.End = append(in.End, run.Path)
		default:
			in.Continue = append(in.Continue, run.Path)
		}
	}
	if len(in.Continue)+len(in.End) == 0 {
		return nil, false
	}
	ds = s.stepAllTrees(in)
	if p := n.Paused; p != nil { // the pause may have begun while the node was lost
		ds = append(ds, s.stepAllTrees(tree.PauseNode{Node: n.ID, By: p.By, Why: p.Why})...)
	}
	return ds, true
}

// KeptRuns returns the workers whose runs are kept on lost nodes, sorted by path.
func (v View) KeptRuns() (runs []tree.Backend) {
	for _, path := range slices.Sorted(maps.Keys(v.s.kept)) {
		runs = append(runs, tree.Backend{Path: path, Node: v.s.kept[path]})
	}
	return runs
}
