package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file keeps room for workers that need it more than the workers that ask for it first.

// keptRoom is the result of keepRoomForEachNode.
type keptRoom struct {
	// results has the placement of each waiting each_node instance, by path.
	results map[string]placement.Result
	// claims must be placed before other requests, so that the ports and the apart_from of these instances count.
	claims []tree.Request
}

// keepRoomForEachNode places the each_node instances that wait, and adds what they reserve to in. They can run nowhere
// else, so they come before all other workers. An instance that does not fit yet also keeps its room, unless it would
// not fit even if all other workers left its node.
func keepRoomForEachNode(v fsm.View, in *placement.Input) (kept keptRoom) {
	waiting := waitingEachNodeInstances(v)
	if len(waiting) == 0 {
		return kept
	}
	kept.results = make(map[string]placement.Result, len(waiting))
	for i, result := range placement.Choose(waiting, *in) {
		r := waiting[i]
		kept.results[r.Path] = result
		at := slices.IndexFunc(in.Nodes, func(n placement.Node) bool { return n.ID == r.Home })
		if at < 0 || result.Node == "" && !fitsAmongEachNodeInstances(v, *in, in.Nodes[at], r) {
			continue
		}
		used := &in.Nodes[at].Used
		used.CPU, used.Memory = used.CPU+r.Placement.CPU, used.Memory+r.Placement.Memory
		r.Placement.CPU, r.Placement.Memory = 0, 0
		kept.claims = append(kept.claims, r)
	}
	return kept
}

// waitingEachNodeInstances returns the requests of the each_node instances that wait although their node takes children.
// Instances that also wait for a secret or a port come last.
func waitingEachNodeInstances(v fsm.View) []tree.Request {
	var ready, later []tree.Request
	name, hasEachNode := "", false
	for _, ref := range v.Queue() {
		if next := tree.TreeName(ref.Path); next != name {
			name, hasEachNode = next, v.Tree(next) != nil && v.Tree(next).EachNode() > 0
		}
		if !hasEachNode {
			continue
		}
		r, _ := v.Tree(name).Request(ref.Path)
		switch home := v.Roster().Node(r.Home); {
		case home == nil || !home.Eligible():
		case missingRequirement(v, &r) == "":
			ready = append(ready, r)
		default:
			later = append(later, r)
		}
	}
	return append(ready, later...)
}

// fitsAmongEachNodeInstances reports whether r would fit on the node if only each_node instances reserved room there.
func fitsAmongEachNodeInstances(v fsm.View, in placement.Input, n placement.Node, r tree.Request) bool {
	n.Used = placement.Used{}
	for _, name := range v.TreeNames() {
		t := v.Tree(name)
		if t.EachNode() == 0 {
			continue
		}
		for _, path := range t.On(n.ID) {
			if other, _ := t.Asks(path); other.Home != "" {
				n.Used.CPU, n.Used.Memory = n.Used.CPU+other.Placement.CPU, n.Used.Memory+other.Placement.Memory
			}
		}
	}
	in.Nodes = []placement.Node{n}
	return placement.Choose([]tree.Request{r}, in)[0].Node != ""
}

// movesServedByExtras returns the planned moves of the children that have an extra instance among reqs. These moves get
// their room first. Otherwise an extra instance could take the only room, and wait for a move that waits for that room.
func movesServedByExtras(v fsm.View, reqs []tree.Request) (moves []tree.Request) {
	departing, done := make(map[string][]tree.Request), make(map[string]bool)
	for _, r := range reqs {
		if r.Kin == "" || r.Home != "" || done[r.Kin] {
			continue
		}
		t := v.Tree(tree.TreeName(r.Path))
		if _, known := departing[t.Name()]; !known {
			departing[t.Name()] = t.Departing()
		}
		if len(departing[t.Name()]) == 0 {
			continue
		}
		if status, _ := t.Child(r.Path); !status.Extra {
			continue
		}
		done[r.Kin] = true
		for _, move := range departing[t.Name()] {
			if move.Kin == r.Kin && missingRequirement(v, &move) == "" {
				moves = append(moves, move)
			}
		}
	}
	return moves
}

// placeInOrderOfNeed is like placement.Choose, but keeps room for each_node instances and for planned moves. The
// workers of a group that has no node yet get one node together.
func placeInOrderOfNeed(v fsm.View, reqs []tree.Request, in placement.Input) []placement.Result {
	kept := keepRoomForEachNode(v, &in)
	others := slices.DeleteFunc(slices.Clone(reqs), func(r tree.Request) bool { return r.Home != "" })
	first := slices.Concat(kept.claims, volumeMoveClaims(v), movesServedByExtras(v, others))
	merged, index := mergeGroups(v, others, isUntied)
	placed := placement.Choose(slices.Concat(first, merged), in)[len(first):]
	results := make([]placement.Result, len(reqs))
	for i, r := range reqs {
		if r.Home != "" {
			results[i] = kept.results[r.Path]
		} else {
			results[i], index = placed[index[0]], index[1:]
		}
	}
	return results
}
