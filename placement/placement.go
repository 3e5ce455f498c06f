package placement

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/tree"
)

// MaxChildren is the most children that one node gets. There are also limits for what a node can
// be told when its session begins, and for what it can report then.
const MaxChildren = 20_000

// Node is a node as the leader sees it. IDs are unique.
type Node struct {
	ID     string
	Name   string // as shown to people; the ID if empty
	Labels map[string]string
	// CPU in thousandths of a core and Memory in bytes are its capacity; 0 means unknown, and
	// then there is no limit.
	CPU    int64
	Memory int64
	Used   Used
	// Eligible is false if the node can take no children at all. Why then says so in a few words:
	// "draining", "lost".
	Eligible bool
	Why      string
	Circuit  Circuit
	// Lacks has what the node is known to lack, and the words for it. No child that needs it to
	// start gets the node.
	Lacks map[tree.Prerequisites]string
	// Machine is the same for nodes that share their ports; empty: no other does.
	Machine string
	// Degraded, if set, is what the node itself reports to be wrong with it.
	Degraded string
}

// Circuit keeps children off a node as long as another one fits. The zero value is a closed
// circuit.
type Circuit struct {
	// Why says why the circuit is not closed; empty if it is closed.
	Why string
	// Room is how many children the node can still get as trials.
	Room int
	// Since is the time when it opened; 0 if it is half-open. If only nodes with such circuits
	// fit, the one with the smallest Since is the least bad.
	Since time.Duration
}

// refuses reports whether the node gets a child only if no other one fits.
func (c Circuit) refuses() bool { return c.Why != "" && c.Room <= 0 }

// Used is what the children on a node ask for, and their number.
type Used struct {
	CPU      int64
	Memory   int64
	Children int
}

// Input is the state of the cluster. It is never changed.
type Input struct {
	Nodes []Node
	// Where maps the path of every placed child to its node's id. It is used only for apart_from
	// and for the instances of one child. For free room, Node.Used counts.
	Where map[string]string
	// InTree, if set, visits the part of Where that belongs to one tree. It saves a walk over all of it.
	InTree func(name string, visit func(path, node string))
	// ApartFrom is the apart_from of placed children, by path. It works in both directions:
	// children that run already also keep new ones away.
	ApartFrom map[string][]string
	// Listens is Request.Listens of placed children, by path.
	Listens map[string][]string
}

// eachNear visits the placed children of the trees that these paths are in, each once, and perhaps others.
func (in *Input) eachNear(paths []string, visit func(path, node string)) {
	if in.InTree == nil && len(paths) > 0 {
		for path, node := range in.Where { // order-free: callers count, or keep the smallest
			visit(path, node)
		}
		return
	}
	done := make(map[string]bool)
	for _, path := range paths {
		if name := tree.TreeName(path); !done[name] {
			done[name] = true
			in.InTree(name, visit)
		}
	}
}

// Refusal says why a node does not fit. Node is its name.
type Refusal struct {
	Node   string
	Reason string
}

// Result is the answer to one request. Node is the id of the chosen node, empty if none fits. Why
// is one sentence. Refusals has each node that was left out, sorted by name.
type Result struct {
	Node     string
	Why      string
	Refusals []Refusal
}

// Place chooses the node for one request.
func Place(req tree.Request, in Input) Result {
	return newPlanner([]tree.Request{req}, in).place(req)
}

// PlaceAll chooses nodes for requests in their order. Each choice counts for the next ones.
// Result i is for request i.
func PlaceAll(reqs []tree.Request, in Input) []Result { return newPlanner(reqs, in).placeAll(reqs) }

// Choose is PlaceAll for a caller that wants only the nodes: there are no Refusals, and no Why without a Node.
func Choose(reqs []tree.Request, in Input) []Result {
	p := newPlanner(reqs, in)
	p.terse = true
	return p.placeAll(reqs)
}

func (p *planner) placeAll(reqs []tree.Request) []Result {
	results := make([]Result, len(reqs))
	for i, req := range reqs {
		results[i] = p.place(req)
		p.record(req, results[i].Node)
	}
	return results
}

// planner is an Input prepared for fast questions. It also counts what was placed since.
type planner struct {
	nodes    []Node         // a copy, sorted by name and id
	index    map[string]int // node id -> index in nodes
	apart    apartness
	replicas replicaCount
	ports    listeners
	where    map[string]string // Input.Where
	fit      []int             // reused: indexes of the nodes that fit a request
	groups   []*group
	single   group
	terse    bool // see Choose
}

func newPlanner(reqs []tree.Request, in Input) *planner {
	p := &planner{nodes: slices.Clone(in.Nodes), index: make(map[string]int, len(in.Nodes)), where: in.Where}
	for i := range p.nodes {
		p.nodes[i].Name = cmp.Or(p.nodes[i].Name, p.nodes[i].ID)
	}
	slices.SortFunc(p.nodes, func(a, b Node) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	for i, n := range p.nodes {
		p.index[n.ID] = i
	}
	p.apart, p.replicas = newApartness(reqs, in, p.index), newReplicaCount(reqs, in, p.index)
	p.ports, p.fit = make(listeners), make([]int, 0, len(p.nodes))
	if slices.ContainsFunc(reqs, func(r tree.Request) bool { return len(r.Listens) > 0 }) {
		p.ports = p.newListeners(in)
	}
	return p
}

// place answers one request.
func (p *planner) place(req tree.Request) Result {
	if len(p.nodes) == 0 {
		return Result{Why: "there is no node"}
	}
	if req.Stays && req.Only == "" {
		req.Home = cmp.Or(req.Home, req.Last)
	}
	if req.Home != "" {
		req.Only = req.Home
	}
	fit, refusals := p.filter(req)
	if len(fit) == 0 && p.terse {
		return Result{}
	}
	fit, open, kept := p.dropOpenCircuits(req, fit)
	fit, avoided, more := p.dropAvoided(req, fit)
	fit, crowded := p.dropCrowded(req, fit)
	fit, spared := p.dropDegraded(req, fit)
	if more = slices.Concat(kept, more, crowded, spared); len(more) > 0 && !p.terse {
		refusals = append(refusals, more...)
		slices.SortStableFunc(refusals, func(a, b Refusal) int { return cmp.Compare(a.Node, b.Node) })
	}
	if len(fit) == 0 {
		return Result{Why: p.noneFits(req, refusals), Refusals: refusals}
	}
	best, why := p.choose(req, fit)
	switch {
	case avoided && len(fit) == 1:
		why = "to be avoided, but no other node fits"
	case avoided:
		why = "to be avoided, but no other node fits: " + why
	}
	switch c := p.nodes[best].Circuit; {
	case open:
		why = "the least bad node, since none with a closed circuit fits (" + c.Why + "): " + why
	case c.Why != "" && req.Only == "":
		why = "as a trial (" + c.Why + "): " + why
	case len(kept) > 0:
		why += ", without " + namesOf(kept) + " (" + kept[0].Reason + ")"
	}
	return Result{Node: p.nodes[best].ID, Why: why, Refusals: refusals}
}

// namesOf names the node of the first refusal, and says how many others there are.
func namesOf(refused []Refusal) string {
	if more := len(refused) - 1; more > 0 {
		return refused[0].Node + " and " + strconv.Itoa(more) + " more"
	}
	return refused[0].Node
}

// record counts a placement for the following requests.
func (p *planner) record(req tree.Request, node string) {
	if node == "" {
		return
	}
	i := p.index[node]
	u := &p.nodes[i].Used
	u.CPU = addSaturating(u.CPU, asked(req.Placement.CPU))
	u.Memory = addSaturating(u.Memory, asked(req.Placement.Memory))
	u.Children++
	if c := &p.nodes[i].Circuit; c.Room > 0 {
		c.Room--
	}
	p.apart.add(req.Path, i, req.Placement.ApartFrom)
	p.replicas.add(req.Path, i)
	p.ports.add(req.Path, &p.nodes[i], req.Listens)
	for _, g := range p.groups {
		g.judge(i, &p.nodes[i])
	}
}

// asked treats a negative requirement as none.
func asked(v int64) int64 { return max(v, 0) }

// addSaturating adds two numbers that are not negative. It returns the largest value instead of
// an overflow.
func addSaturating(a, b int64) int64 {
	if a > math.MaxInt64-b {
		return math.MaxInt64
	}
	return a + b
}
