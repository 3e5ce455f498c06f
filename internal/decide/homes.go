package decide

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// This file refuses a tree file whose placement keys rule out all nodes for a running worker, or the node that it cannot leave
// because it has volumes or move_after: never. The update would stop the worker, and nothing could take its place.

// CheckPlacement returns an error if a tree file would keep a child from starting on the only nodes that it may use.
func CheckPlacement(v fsm.View, next *tree.Spec) error {
	return cmp.Or(checkPins(v, next), checkTiesToUntrustedNodes(v, next), checkHomes(v, next))
}

// CheckPlacementOfRollback is like CheckPlacement, for a previous revision.
func CheckPlacementOfRollback(v fsm.View, previous *tree.Spec) error {
	if t := v.Tree(previous.Name); t != nil && t.Spec().HasLevel9Rules { // a rollback keeps them
		previous = new(*previous)
		previous.HasLevel9Rules = true
	}
	return cmp.Or(checkPinsOfRollback(v, previous), checkTiesToUntrustedNodes(v, previous), checkHomes(v, previous))
}

// checkHomes follows the update in the order of the file. It assumes that a changed worker which is free to move makes way,
// so it looks for the nodes of such workers last.
func checkHomes(v fsm.View, next *tree.Spec) error {
	t := v.Tree(next.Name)
	if t == nil {
		return nil
	}
	before, after := make(map[string]*tree.ChildSpec), make(map[string]*tree.ChildSpec)
	var changed []string
	leaving := findChildrenLeavingUntrustedNodes(v, next)
	visitWorkers(next.Name, t.Spec().Children, func(path string, c *tree.ChildSpec) { before[path] = c })
	visitWorkers(next.Name, next.Children, func(path string, c *tree.ChildSpec) {
		after[path] = c
		if old := before[path]; old != nil && c.Job == nil && !c.EachNode && (leaving[path] || !reflect.DeepEqual(old.Placement, c.Placement)) {
			changed = append(changed, path)
		}
	})
	if len(changed) == 0 {
		return nil
	}
	nodes := newOccupancy(v)
	staying := make(map[string][]tree.Request) // by the path in the file
	for _, path := range slices.Sorted(maps.Keys(v.Where())) {
		r, isOfTree := t.Asks(path)
		switch child := cmp.Or(r.Kin, path); {
		case !isOfTree:
		case after[child] == nil || isSurplusInstance(r, after[child]):
			nodes[v.Where()[path]].remove(r)
		default:
			staying[child] = append(staying[child], r)
		}
	}
	movable := make(map[string][]tree.Request)
	for _, child := range changed {
		for _, r := range staying[child] {
			home := nodes[v.Where()[r.Path]]
			home.remove(r)
			if v.TieToVolumes(&r) != "" {
				continue
			}
			r.Private = next.HasLevel9Rules && after[child].Program.HasPrivateData()
			if !mustStay(v, r, after[child]) {
				movable[child] = append(movable[child], r)
			} else if why := whyHomeRefuses(v, home, r, after[child]); why != "" {
				return fmt.Errorf("%w: %s", tree.ErrRefused, why)
			}
		}
	}
	for _, child := range changed {
		if why := whyNoNodeFits(v, nodes, movable[child], after[child]); why != "" {
			return fmt.Errorf("%w: %s", tree.ErrRefused, why)
		}
	}
	return nil
}

// mustStay reports whether the worker of r can run only on its present node once it has the spec next.
func mustStay(v fsm.View, r tree.Request, next *tree.ChildSpec) bool {
	keepsVolume := slices.ContainsFunc(next.Program.Volumes, func(own tree.Volume) bool {
		return slices.ContainsFunc(v.Tree(tree.TreeName(r.Path)).Program(r.Path).Volumes, func(old tree.Volume) bool { return old.Name == own.Name })
	})
	return r.Stays && (keepsVolume || next.Stays)
}

// whyNoNodeFits says why one of the workers of a child could start nowhere with the placement of next, or returns "". It leaves
// nodes as they were: another order of the children might fit better, so two children never rule each other out.
func whyNoNodeFits(v fsm.View, nodes map[string]*occupiedNode, workers []tree.Request, next *tree.ChildSpec) string {
	if len(workers) == 0 {
		return ""
	}
	in, indexOf := newInputWithout(v, nodes, workers)
	counts := make(map[string]int) // by node
	in.CountInstances = func(string) (map[string]int, bool) { return counts, true }
	for _, worker := range workers {
		r := tree.Request{Ref: worker.Ref, Kin: worker.Kin, Placement: next.Placement, Private: worker.Private} // only placement keys count
		result := placement.Place(r, in)
		if result.Node == "" {
			return fmt.Sprintf("%s would be stopped and could not start again: %s. Change the file, or first add a node that fits", r.Path, result.Why)
		}
		used := &in.Nodes[indexOf[result.Node]].Used
		used.CPU, used.Memory = used.CPU+r.Placement.CPU, used.Memory+r.Placement.Memory
		in.Where[r.Path] = result.Node
		counts[result.Node]++
	}
	return ""
}

// newInputWithout returns all nodes as occupied has them, and their indexes by id. The workers have been removed from occupied.
// Their nodes count as eligible, because a drain is not the fault of the file.
func newInputWithout(v fsm.View, occupied map[string]*occupiedNode, workers []tree.Request) (placement.Input, map[string]int) {
	in := placement.Input{Nodes: slices.Clone(placementInput(v, v.Clock()).Nodes), Where: make(map[string]string), ApartFrom: make(map[string][]string)}
	indexOf, hasWorker := make(map[string]int), make(map[string]bool)
	for _, r := range workers {
		hasWorker[v.Where()[r.Path]] = true
	}
	for i, n := range in.Nodes {
		indexOf[n.ID], in.Nodes[i].Eligible = i, n.Eligible || hasWorker[n.ID]
		if o := occupied[n.ID]; o != nil {
			in.Nodes[i].Used = o.Used
			maps.Copy(in.Where, o.where)
			maps.Copy(in.ApartFrom, o.apart)
		}
	}
	return in, indexOf
}

// isSurplusInstance reports whether r is for an instance with a higher number than next has replicas.
func isSurplusInstance(r tree.Request, next *tree.ChildSpec) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(r.Path, r.Kin+"/"))
	return err == nil && next.Pool == nil && !next.IsNamedPool() && !next.EachNode && number > max(next.Replicas, 1)
}

// whyHomeRefuses gives the worker of r the placement of next, and says why it could then not start on its node. It returns ""
// if its present placement does not fit either. The worker must have been removed from node.
func whyHomeRefuses(v fsm.View, node *occupiedNode, r tree.Request, next *tree.ChildSpec) string {
	didFit := node.place(r).Node != ""
	r.Placement = next.Placement
	if result := node.place(r); didFit && result.Node == "" {
		return fmt.Sprintf("%s would be stopped and could not start again: %s. %s", r.Path, result.Why, adviseMoving(v, r, node.ID))
	}
	node.add(r)
	return ""
}

// adviseMoving names another node than home that fits the request.
func adviseMoving(v fsm.View, r tree.Request, home string) string {
	r.Stays, r.Volume, r.Last, r.Only = false, "", "", ""
	others := withoutNodes(placementInput(v, v.Clock()), "is its home", func(id string) bool { return id == home })
	target := placement.Place(r, others).Node
	if target == "" {
		return "No other node fits either; change the file, or add a node that fits and move the child there"
	}
	return "First run `" + cmdline.FormatWithFlags("move", []string{r.Path}, "--to="+v.Roster().Node(target).Name) + "`, and wait until it has moved"
}

// occupiedNode is one node with its workers. It counts as eligible, so that only placement keys rule it out.
type occupiedNode struct {
	placement.Node
	where map[string]string
	apart map[string][]string
}

// newOccupancy returns the nodes by their ids. It has an entry for each node of v.Where.
func newOccupancy(v fsm.View) map[string]*occupiedNode {
	known := make(map[string]placement.Node)
	for _, n := range placementInput(v, v.Clock()).Nodes {
		n.Eligible, n.Lacks = true, nil
		known[n.ID] = n
	}
	nodes := make(map[string]*occupiedNode)
	for path, id := range v.Where() { // order-free: maps are filled
		if nodes[id] == nil {
			nodes[id] = &occupiedNode{Node: known[id], where: make(map[string]string), apart: make(map[string][]string)}
		}
		nodes[id].where[path] = id
		if others := v.Apart()[path]; others != nil {
			nodes[id].apart[path] = others
		}
	}
	return nodes
}

func (n *occupiedNode) place(r tree.Request) placement.Result {
	return placement.Place(r, placement.Input{Nodes: []placement.Node{n.Node}, Where: n.where, ApartFrom: n.apart})
}

func (n *occupiedNode) add(r tree.Request) {
	n.where[r.Path], n.apart[r.Path] = n.ID, r.Placement.ApartFrom
	n.Used.CPU += r.Placement.CPU
	n.Used.Memory += r.Placement.Memory
}

func (n *occupiedNode) remove(r tree.Request) {
	delete(n.where, r.Path)
	delete(n.apart, r.Path)
	n.Used.CPU -= r.Placement.CPU
	n.Used.Memory -= r.Placement.Memory
}
