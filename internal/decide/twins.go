package decide

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/treeinfo/twins"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file keeps the twins of a Compose project apart: services that have the same image, and volumes that do not move
// together. Only a new volume, a drain or an operator's move chooses a node for a twin, so nothing here moves a volume.

// maxTwinsTried limits the placements that one call of ListTwinMoves computes.
const maxTwinsTried = 20

// dataService is a service of a Compose project whose data is on one node.
type dataService struct {
	// worker is the service itself, or its first instance.
	worker core.Inspected
	// program is from the newest revision, because the images of twins differ while an update replaces them in turn.
	program *tree.Program
}

// listDataServices returns nothing for a tree file.
func listDataServices(t *core.Tree) (services []dataService) {
	if !t.IsCompose() {
		return nil
	}
	newest := make(map[string]*tree.Program)
	for _, c := range t.Spec().Children {
		newest[t.Name()+"/"+c.ID] = c.Program
	}
	isListed := make(map[string]bool)
	for c := range t.Inspect() {
		if !isListed[c.Pool()] && hasDataOnOneNode(t, c.Path()) {
			isListed[c.Pool()] = true
			services = append(services, dataService{worker: c, program: cmp.Or(newest[c.Pool()], c.Spec().Program)})
		}
	}
	return services
}

// findTwins returns the services that are twins of the worker at path, or of a service that moves with it.
func findTwins(v fsm.View, services []dataService, path string) (found []dataService) {
	names := v.VolumesByPath()[path]
	if len(names) == 0 {
		return nil
	}
	users := usersMovingWith(v, names[0])
	var own, others []dataService
	for _, s := range services {
		if slices.Contains(users, s.worker.Path()) {
			own = append(own, s)
		} else {
			others = append(others, s)
		}
	}
	return slices.DeleteFunc(others, func(other dataService) bool { return !slices.ContainsFunc(own, other.hasImageOf) })
}

func (s dataService) hasImageOf(other dataService) bool {
	return twins.HaveSameImage(s.program, other.program)
}

// twinHomes implements placement.Input.TwinHomes.
func twinHomes(v fsm.View, path string, chosen map[string]string) []string {
	if len(v.VolumesByPath()[path]) == 0 {
		return nil
	}
	return expectedHomes(v, findTwins(v, listDataServices(v.Tree(tree.TreeName(path))), path), chosen)
}

// expectedHomes returns the node on which each service will have its data. It leaves out a service if that is still open.
func expectedHomes(v fsm.View, services []dataService, chosen map[string]string) (homes []string) {
	for _, s := range services {
		path := s.worker.Path()
		home := cmp.Or(transferOfWorker(v, path).To, chosen[path], findHomeOfWorker(v, path))
		if home == "" && s.worker.Phase() != tree.PhaseStopping {
			home = cmp.Or(v.Where()[path], firstPreferredNode(v, s.worker))
		}
		if home != "" {
			homes = append(homes, home)
		}
	}
	return homes
}

// transferOfWorker returns the transfer of one of a worker's volumes, or the zero value.
func transferOfWorker(v fsm.View, path string) fsm.Transfer {
	for _, name := range v.VolumesByPath()[path] {
		if t, found := v.TransferOf(name); found {
			return t
		}
	}
	return fsm.Transfer{}
}

// firstPreferredNode returns the id of the first node in a worker's key "nodes" that takes children, or "".
func firstPreferredNode(v fsm.View, worker core.Inspected) string {
	for _, name := range worker.Spec().Placement.Nodes {
		if n, err := v.Node(name); err == nil && n.Eligible() {
			return n.ID
		}
	}
	return ""
}

// ListTwinMoves returns at most one move for each set of twins in a tree, because the next move depends on its result.
func ListTwinMoves(v fsm.View, t *core.Tree) (moves []twins.Move) {
	services, hasMove, tried := listDataServices(t), make(map[string]bool), 0
	for _, s := range services {
		path := s.worker.Path()
		if hasMove[path] || tried == maxTwinsTried {
			continue
		}
		others := findTwins(v, services, path)
		neighbor := slices.IndexFunc(others, func(other dataService) bool { return other.hasImageOf(s) && other.runsBeside(s) })
		isMoving := func(other dataService) bool { return transferOfWorker(v, other.worker.Path()).Kind != "" }
		if neighbor < 0 || slices.ContainsFunc(others, isMoving) || !isFreeToMove(v, t, path) {
			continue
		}
		tried++
		move := twins.Move{Path: s.worker.Pool(), Twin: others[neighbor].worker.Pool(), From: s.worker.Node()}
		move.To, move.MustNameTarget = chooseNodeWithoutTwins(v, path, expectedHomes(v, others, nil))
		if move.To == "" {
			continue
		}
		moves = append(moves, move)
		for _, other := range others {
			hasMove[other.worker.Path()] = true
		}
		for _, user := range usersMovingWith(v, v.VolumesByPath()[path][0]) {
			hasMove[user] = true
		}
	}
	return moves
}

func (s dataService) runsBeside(other dataService) bool {
	a, b := s.worker, other.worker
	return a.Phase() == tree.PhaseRunning && b.Phase() == tree.PhaseRunning && a.Node() == b.Node()
}

// isFreeToMove reports whether an operator could move the worker at path now. It is false if the worker or one that moves
// with it has asked for its node, or if a drain is about to move it.
func isFreeToMove(v fsm.View, t *core.Tree, path string) bool {
	home, name := v.Roster().Node(findHomeOfWorker(v, path)), v.VolumesByPath()[path][0]
	if home == nil || !home.Eligible() || whyGroupCannotStop(v, v.VolumeGroup(name)) != "" {
		return false
	}
	return !slices.ContainsFunc(usersMovingWith(v, name), func(user string) bool {
		r, _ := t.Asks(user)
		return len(r.Placement.Nodes) > 0 || r.Placement.Mode == tree.Pack || !mayLeaveWithVolumes(v, user)
	})
}

// chooseNodeWithoutTwins returns a healthy node outside homes that fits the worker at path and its volumes, or "".
// mustBeNamed is as twins.Move.MustNameTarget.
func chooseNodeWithoutTwins(v fsm.View, path string, homes []string) (node string, mustBeNamed bool) {
	now := v.Clock()
	move := []fsm.Transfer{{From: findHomeOfWorker(v, path), Volumes: VolumesUsedWith(v, v.VolumesByPath()[path]...)}}
	in := placementInput(v, now)
	unsuitable := slices.Concat(homes, homesToAvoid(v, requestOnTarget(v, move[0])))
	in.Nodes = slices.DeleteFunc(in.Nodes, func(n placement.Node) bool {
		return slices.Contains(unsuitable, n.ID) || n.Degraded != "" || n.Circuit.Why != ""
	})
	node = chooseTargetsAmong(v, in, move)[0].Node
	return node, node != "" && chooseTargets(v, now, move)[0].Node != node
}
