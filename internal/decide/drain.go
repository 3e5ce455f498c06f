package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file decides when workers may leave a node that is being drained. A tree cannot decide that by itself, because
// it knows neither the room on other nodes nor the workers of other trees. See supervisor/core/drain.go for the rules.

// drainSearch finds the workers that may leave draining nodes. It does no work unless a draining node has children.
type drainSearch struct {
	roster *fsm.Roster
	nodes  []string // ids of the nodes in roster that are being emptied
	roomAt uint64   // fsm.View.RoomAt at the last search
	found  bool     // the last search found something, which may not be in the state yet
}

// dueEvictions returns the evictions that are due. Unless periodic is set, it searches only after a change that can let a
// worker leave, such as a new drain, free room, or the exit of another worker.
func (s *drainSearch) dueEvictions(v fsm.View, now time.Duration, periodic bool) []fsm.Command {
	if s.roster != v.Roster() {
		s.roster, s.nodes = v.Roster(), drainingNodes(v)
	}
	if len(s.nodes) == 0 || !periodic && !s.found && s.roomAt == v.RoomAt() {
		return nil
	}
	cmds := drainCommands(v, now, s.nodes)
	s.roomAt, s.found = v.RoomAt(), len(cmds) > 0
	return cmds
}

func drainingNodes(v fsm.View) (ids []string) {
	for _, n := range v.Roster().All() {
		if n.State == fsm.NodeAlive && (n.Draining || n.Stopping) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// drainCommands returns one command for each of the nodes that has workers which may leave now.
func drainCommands(v fsm.View, now time.Duration, nodes []string) (cmds []fsm.Command) {
	workers, leaving := findLeavers(v, now, nodes)
	order := newDrainOrder(v, now, workers)
	for _, r := range workers {
		if !order.mustWait(r.Path) {
			id := v.Where()[r.Path]
			leaving[id] = append(leaving[id], r.Ref)
		}
	}
	for _, id := range nodes {
		if lives := leaving[id]; len(lives) > 0 {
			evict := &fsm.Evict{Node: id, Lives: lives[:min(len(lives), maxAssigns)], Cause: tree.CauseDrain}
			cmds = append(cmds, fsm.Command{Type: fsm.TypeEvict, Evict: evict})
		}
	}
	return cmds
}

// findLeavers returns the workers without volumes that can leave the nodes, and by node the each_node instances that may
// stop.
func findLeavers(v fsm.View, now time.Duration, nodes []string) (leavers []tree.Request, stopping map[string][]tree.Ref) {
	stopping = make(map[string][]tree.Ref)
	var workers []tree.Request
	for _, id := range nodes {
		if v.Used(id).Children == 0 {
			continue
		}
		others, eachNode, busy := evictableOn(v, id)
		workers = append(workers, slices.DeleteFunc(others, hasVolume)...) // volumes.go evicts these
		if !busy {
			stopping[id] = eachNode
		}
	}
	if len(workers) > 0 {
		for i, nowhere := range whyNowhere(v, placementInput(v, now), expectedRequests(v, nodes), workers) {
			if r := workers[i]; nowhere == "" || !staysWithoutRoom(v, r.Path) {
				leavers = append(leavers, r)
			}
		}
	}
	return leavers, stopping
}

// evictableOn is core.Tree.Evictable for all trees.
func evictableOn(v fsm.View, node string) (workers []tree.Request, eachNode []tree.Ref, busy bool) {
	for _, name := range v.TreeNames() {
		reqs, hasOthers := v.Tree(name).Evictable(node)
		busy = busy || hasOthers
		for _, r := range reqs {
			if r.Home == "" {
				workers = append(workers, r)
			} else {
				eachNode = append(eachNode, r.Ref)
			}
		}
	}
	return workers, eachNode, busy
}

// staysWithoutRoom reports whether a worker keeps running on a drained node if no other node can take it.
func staysWithoutRoom(v fsm.View, path string) bool {
	return v.Tree(tree.TreeName(path)).Spec().HasServiceRules()
}

// expectedRequests returns the requests that will take room soon: those of runs that wait for a node, and those of
// workers that are about to move. draining has the ids of the nodes that are being emptied.
func expectedRequests(v fsm.View, draining []string) (reqs []tree.Request) {
	queue := v.Queue()
	for _, ref := range queue[max(0, len(queue)-maxAssigns):] { // older runs have not fitted so far
		if r, ok := v.Request(ref.Path); ok && r.Home == "" {
			reqs = append(reqs, r)
		}
	}
	for _, name := range v.TreeNames() {
		for _, r := range v.Tree(name).Departing(draining...) {
			if !hasVolume(r) && missingRequirement(v, &r) == "" {
				reqs = append(reqs, r)
			}
		}
	}
	return append(volumeMoveClaims(v), reqs...)
}

// whyNowhere says for each of the workers why no node can take it after the expected requests have been placed. The
// reason is empty if a node can. A suspect node cannot.
func whyNowhere(v fsm.View, in placement.Input, expected, workers []tree.Request) []string {
	in = withoutSuspects(in)
	reasons, reqs := make([]string, len(workers)), slices.Concat(keepRoomForEachNode(v, &in).claims, expected)
	first := len(reqs)
	var asked []int // the indexes in workers of reqs[first:]
	for i, r := range workers {
		reasons[i] = missingRequirement(v, &r)
		if reasons[i] == "" {
			reqs, asked = append(reqs, r), append(asked, i)
		}
	}
	for k, result := range placement.PlaceAll(reqs, in)[first:] {
		switch i := asked[k]; {
		case result.Node != "":
		case workers[i].Stays:
			reasons[i] = "it has move_after: never, so it waits for this node"
		case len(in.Nodes) == 0:
			reasons[i] = "this is the only node in the cluster"
		default:
			reasons[i] = result.Why
		}
	}
	return reasons
}

// missingRequirement says what keeps a worker from starting on any node, or returns "". It resolves r.Uses.
func missingRequirement(v fsm.View, r *tree.Request) string {
	if secret := v.Tree(tree.TreeName(r.Path)).LacksSecret(r.Path); secret != "" {
		return "there is no secret " + secret
	}
	r.Uses = slices.Clone(r.Uses)
	if use := v.ResolveUses(r); use != "" {
		return fmt.Sprintf("it uses %s, and there is no such port", use)
	}
	return ""
}

// Leaving is a child that has to leave its node.
type Leaving struct {
	Path string
	// Nowhere is the reason why no other node fits. It is empty if another node fits.
	Nowhere string
	// Stays is true if the child keeps running on the node for that reason. If the drain is forced, only a
	// child with volumes does.
	Stays bool
}

// Leavers returns the children that would have to move if the node with the given id were drained.
func Leavers(v fsm.View, node string) []Leaving {
	evictable, _, _ := evictableOn(v, node)
	undecided := make(map[string]bool, len(evictable))
	for _, r := range evictable {
		undecided[r.Path] = true
	}
	var workers []tree.Request
	for _, name := range v.TreeNames() {
		for _, r := range v.Tree(name).Displaced(node) {
			if !undecided[r.Path] { // it is on its way already, so it gets its room first
				workers = append(workers, r)
			}
		}
	}
	workers = append(workers, evictable...)
	for i, r := range workers {
		workers[i].Stays = r.Stays && (r.Pinned || !hasVolume(r)) // otherwise its volumes move with it
	}
	in := placementInput(v, v.Clock())
	in.Nodes = slices.DeleteFunc(in.Nodes, func(n placement.Node) bool { return n.ID == node })
	expected := slices.DeleteFunc(expectedRequests(v, drainingNodes(v)), func(r tree.Request) bool { return v.Where()[r.Path] == node })
	all := make([]Leaving, len(workers))
	merged, index := mergeGroups(v, workers, hasVolume)
	reasons := whyNowhere(v, in, expected, merged)
	for i := range workers {
		path, nowhere := workers[i].Path, reasons[index[i]]
		stays := hasVolume(workers[i]) || undecided[path] && staysWithoutRoom(v, path)
		all[i] = Leaving{Path: path, Nowhere: nowhere, Stays: nowhere != "" && stays}
	}
	return all
}
