package decide

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file explains why children stay on a crowded node after all moves for balance.

// Stay is a child of which at least one worker stays on a crowded node.
type Stay struct {
	// Path is the path of a single worker, or of the child that has the instances.
	Path, Why string
}

// ListStays returns the children at and below a path that the moves leave on a node with at least two more children than a
// healthy node. It leaves out jobs and each_node instances, which nobody expects to move.
func ListStays(v fsm.View, path string, moves []Rebalance) (stays []Stay) {
	p := newRebalancerForAll(v)
	after, isMoving := instanceSet{onNode: p.countChildrenAfterMoves()}, make(map[string]bool)
	for _, r := range p.expected {
		isMoving[r.Path] = true
	}
	for _, m := range moves {
		after.onNode[m.From]--
		after.onNode[m.To]++
		isMoving[m.Path] = true
	}
	crowded, isListed := after.fewestOn(p.healthy)+2, make(map[Stay]bool)
	for _, name := range treeNamesFor(v, path) {
		t := v.Tree(name)
		if t == nil {
			continue
		}
		singles := make(map[string]bool)
		for _, c := range listMovableSingles(t, t.Root(), t.Spec().Strategy) {
			singles[c.Path()] = true
		}
		isUnsteady := findUnsteadyChildren(t)
		for c := range t.Inspect() {
			isCrowded := c.Wanted() && after.onNode[v.Where()[c.Path()]] >= crowded
			if !isCrowded || isMoving[c.Path()] || c.PerNode() || c.Spec().Job != nil || !paths.Selects(path, c.Path()) {
				continue
			}
			stay := Stay{c.Pool(), explainStay(t, c, singles[c.Path()], isUnsteady[c.Path()] || !c.Named() && isUnsteady[c.Pool()])}
			if !isListed[stay] {
				stays, isListed[stay] = append(stays, stay), true
			}
		}
	}
	return stays
}

// findUnsteadyChildren returns the paths of the workers that should run and are not calm, and of the children that have such instances.
func findUnsteadyChildren(t *core.Tree) map[string]bool {
	found := make(map[string]bool)
	for c := range t.Inspect() {
		if c.Wanted() && !isWorkerCalm(t, c) {
			found[c.Path()], found[c.Pool()] = true, true
		}
	}
	return found
}

// explainStay says why the worker c does not move. isSingle says that listMovableSingles has it. isUnsteady says that c is not
// calm, or must wait for an instance that is not.
func explainStay(t *core.Tree, c core.Inspected, isSingle, isUnsteady bool) string {
	child, _ := t.Find(c.Pool())
	subject := "it"
	if child.Len() > 1 {
		subject = "an instance"
	}
	switch pin := describePin(c.Spec()); {
	case pin != "":
		return pin
	case c.Paused() != nil:
		return subject + " is paused"
	case len(t.WaitsFor()) > 0:
		return "it could not start again, because its tree waits for another tree"
	case isUnsteady:
		return subject + " is not ready, or is being updated, restarted or moved"
	case child.Len() > 1:
		return "no node that can take one of its instances has at least two fewer of them"
	case isSingle:
		return "no node with at least two fewer children can take it"
	case c.Spec().RestartType != tree.Permanent:
		return "it is not permanent"
	}
	return "other children would restart with it, or it would have to wait for them"
}
