package decide

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file finds the moves that would spread the instances of a child more evenly. rebalance_auto.go decides which of
// them the leader makes by itself.

// Rebalance is a move of an instance to a node that has at least two fewer instances of the same child, or a move
// of a single worker.
type Rebalance struct {
	tree.Ref
	// Child is the path of the child that has the instances, or of the single worker.
	Child string
	// From and To are node ids. Sharing is the number of the child's instances on From before the move. It is 1
	// only for a single worker.
	From, To string
	Sharing  int
	// Automatic is true if the child has ChildSpec.Rebalance. The leader then makes the move by itself, but not
	// before the cluster time HeldUntil, which is set after a crash on To or a move by an operator.
	Automatic bool
	HeldUntil time.Duration
}

// Command returns the command that plans the move.
func (r Rebalance) Command() fsm.Command {
	why := "it shares its node with other instances"
	if r.Sharing == 1 {
		why = "another node has fewer children"
	}
	return fsm.Command{Type: fsm.TypeEvict, Evict: &fsm.Evict{
		Node: r.From, Lives: []tree.Ref{r.Ref}, Cause: tree.CauseRebalance, To: r.To, Why: why,
	}}
}

// ListRebalances returns the moves that would spread the instances at and below a path, or in all trees if the path is
// empty. Each move takes the earlier moves into account, and goes to a healthy node that has room.
//
// It leaves out exclusive children and named pools. Pinned children never move for balance. Nor do paused
// instances, or children with placement: pack or with preferred nodes. A child is also left alone while one of its
// instances is updated, restarts, moves or does not serve.
func ListRebalances(v fsm.View, path string) (all []Rebalance) {
	return newRebalancer(v, v.Clock()).spreadInstances(path)
}

// treeNamesFor returns the name of a path's tree, or all names if the path is empty.
func treeNamesFor(v fsm.View, path string) []string {
	if path == "" {
		return v.TreeNames()
	}
	return []string{tree.TreeName(path)}
}

func (p *rebalancer) spreadInstances(path string) (all []Rebalance) {
	for _, name := range treeNamesFor(p.v, path) {
		for _, set := range p.unevenSets(name) {
			couldNotStart := p.withDowntime && len(set.t.WaitsFor()) > 0
			if !paths.Selects(path, set.path) || !set.isCalm() || couldNotStart {
				continue
			}
			moves, holds := p.planSpreadingMoves(set, p.healthy, len(set.instances)), holdsOf(set)
			for i := range moves {
				moves[i].HeldUntil = holds.until(moves[i].To)
			}
			all = append(all, moves...)
		}
	}
	return all
}

// rebalancer plans moves for balance, for one child after another.
type rebalancer struct {
	v       fsm.View
	now     time.Duration
	healthy map[string]bool // by node id
	// withDowntime makes unevenSets return the exclusive children and the named pools, instead of the other children.
	withDowntime bool
	// in is built when the first move is planned. expected has the requests that get their room before any further move.
	in       *placement.Input
	expected []tree.Request
	// movingTo has the node to which a worker is moving, by path. Only newRebalancerForAll fills it.
	movingTo map[string]string
}

func newRebalancer(v fsm.View, now time.Duration) *rebalancer {
	p := &rebalancer{v: v, now: now, healthy: make(map[string]bool)}
	for _, n := range v.Roster().All() {
		if n.Eligible() && !n.Suspect && n.Health.Level == link.HealthWell && v.Circuit(n.ID, now).State == breaker.Closed {
			p.healthy[n.ID] = true
		}
	}
	return p
}

// instanceSet has the instances of one child that run or should run. The single workers of all trees form one more
// set, which has no tree or path, and counts all children in onNode.
type instanceSet struct {
	t         *core.Tree
	path      string
	instances []core.Inspected
	onNode    map[string]int // the number of instances, by node id
}

// unevenSets returns the children of a tree that may move for balance, and of which some node has at least two more
// instances than a healthy node.
func (p *rebalancer) unevenSets(name string) (sets []instanceSet) {
	t := p.v.Tree(name)
	if t == nil || len(p.healthy) == 0 {
		return nil
	}
	var visit func(c core.Inspected)
	visit = func(c core.Inspected) {
		if spec := c.Spec(); spec == nil || spec.Replicas == 0 && spec.Pool == nil {
			for i := range c.Len() {
				visit(c.Child(i))
			}
			return
		}
		if c.Len() == 0 || p.withDowntime != (c.Spec().IsNamedPool() || c.Child(0).Exclusive()) {
			return
		}
		set, most := instanceSet{t: t, path: c.Path(), onNode: make(map[string]int)}, 0
		for i := range c.Len() {
			instance := c.Child(i)
			if !instance.Wanted() {
				continue
			}
			if instance.Named() && !isWorkerCalm(t, instance) { // it holds up no other, but counts on the node where it will run
				set.onNode[cmp.Or(p.movingTo[instance.Path()], instance.Node())]++
				continue
			}
			if !mayMoveForBalance(instance) || instance.Exclusive() && !p.withDowntime {
				return
			}
			set.instances = append(set.instances, instance)
			set.onNode[instance.Node()]++
			most = max(most, set.onNode[instance.Node()])
		}
		if most >= 2 && most >= set.fewestOn(p.healthy)+2 {
			sets = append(sets, set)
		}
	}
	visit(t.Root())
	return sets
}

func mayMoveForBalance(instance core.Inspected) bool {
	return instance.Worker() && instance.Spec().Job == nil && describePin(instance.Spec()) == ""
}

// describePin returns the setting that keeps a worker from moving for balance, as a sentence, or "" if there is none.
func describePin(spec *tree.ChildSpec) string {
	switch {
	case len(spec.Program.Volumes) > 0:
		return "it has volumes; `selfware-node move PATH` takes them along"
	case spec.Stays:
		return "it has move_after: never"
	case spec.Placement.Mode == tree.Pack:
		return "it has placement: pack"
	case len(spec.Placement.Nodes) > 0:
		return "it has preferred nodes"
	}
	return ""
}

// fewestOn returns the smallest number of instances that one of the nodes has.
func (s instanceSet) fewestOn(nodes map[string]bool) int {
	if len(nodes) > len(s.onNode) {
		return 0
	}
	fewest := math.MaxInt32 / 2 // more than any node has
	for id := range nodes {     // order-free: a minimum
		fewest = min(fewest, s.onNode[id])
	}
	return fewest
}

// isCalm reports whether all instances serve, and nothing is planned for them.
func (s instanceSet) isCalm() bool {
	return !slices.ContainsFunc(s.instances, func(instance core.Inspected) bool { return !isWorkerCalm(s.t, instance) })
}

func isWorkerCalm(t *core.Tree, worker core.Inspected) bool {
	status, _ := t.Child(worker.Path())
	return status.Phase == tree.PhaseRunning && status.NotReady == "" && !status.Extra && status.Planned == "" && status.Turn == ""
}

// surplusRequests returns the requests of the instances whose node has at least two more instances than one of the targets.
// Those of the fullest nodes come first, and on each node those with the highest numbers.
func (p *rebalancer) surplusRequests(set instanceSet, targets map[string]bool) (reqs []tree.Request) {
	fewest, taken, rank := set.fewestOn(targets), make(map[string]int), make(map[string]int)
	for _, instance := range slices.Backward(set.instances) {
		node := instance.Node()
		if instance.Paused() != nil || set.onNode[node]-taken[node] < fewest+2 {
			continue
		}
		r, _ := p.v.Tree(tree.TreeName(instance.Path())).Asks(instance.Path())
		r.Last, r.Avoid = "", []string{node}
		if missingRequirement(p.v, &r) == "" {
			rank[r.Path] = set.onNode[node] - taken[node]
			taken[node]++
			reqs = append(reqs, r)
		}
	}
	slices.SortStableFunc(reqs, func(a, b tree.Request) int { return cmp.Compare(rank[b.Path], rank[a.Path]) })
	return reqs
}

// planSpreadingMoves returns at most limit moves that spread the instances over the target nodes, and keeps their room.
func (p *rebalancer) planSpreadingMoves(set instanceSet, targets map[string]bool, limit int) (moves []Rebalance) {
	reqs := p.surplusRequests(set, targets)
	reqs = reqs[:min(len(reqs), limit)]
	if len(reqs) == 0 {
		return nil
	}
	moves = p.placeSurplus(reqs, set.onNode, targets)
	for i := range moves {
		moves[i].Automatic = set.instances[0].Spec().Rebalance
	}
	return moves
}

// prepareInput builds in and expected. It also keeps room for all workers that are stopping to leave one of the sources.
func (p *rebalancer) prepareInput(sources []string) {
	p.in = new(placementInput(p.v, p.now))
	p.expected = slices.Concat(keepRoomForEachNode(p.v, p.in).claims, expectedRequests(p.v, sources))
}

// placeSurplus places each request, and plans its move if onNode counts at least two more on its current node than on the
// chosen target. It updates onNode for each move.
func (p *rebalancer) placeSurplus(reqs []tree.Request, onNode map[string]int, targets map[string]bool) (moves []Rebalance) {
	if p.in == nil {
		p.prepareInput(drainingNodes(p.v))
	}
	var others []string
	for _, n := range p.in.Nodes {
		if !targets[n.ID] {
			others = append(others, n.ID)
		}
	}
	for i := range reqs {
		reqs[i].Avoid = append(reqs[i].Avoid, others...)
	}
	for i, result := range placement.Choose(slices.Concat(p.expected, reqs), *p.in)[len(p.expected):] {
		r, to := reqs[i], result.Node
		from := r.Avoid[0]
		if !targets[to] || onNode[from] < onNode[to]+2 {
			continue
		}
		moves = append(moves, Rebalance{Ref: r.Ref, Child: cmp.Or(r.Kin, r.Path), From: from, To: to, Sharing: onNode[from]})
		onNode[from]--
		onNode[to]++
		r.Only = to
		p.expected = append(p.expected, r)
	}
	return moves
}
