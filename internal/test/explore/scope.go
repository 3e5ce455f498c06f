package main

import (
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// period of every window, and the step in which time passes. A charge counts when it is
// made and, as the boundary is inclusive, one step later.
const period = 10 * time.Second

// most is how many children a scope has, the root and those of all specs included.
const most = 8

// limits are how often something may happen on the way to a state.
type limits struct {
	// ends of processes by themselves; fatal ones are counted on their own, too.
	ends, fatals uint8
	// words of children: what should follow from their end, or that they be moved; or of nodes: that
	// they lack a child's program.
	words uint8
	// asks of an operator: start, stop, restart, move, drain, edit, scale, reset, delete,
	// and to halt a rollout or take it back.
	asks uint8
	// pauses of paths by an operator; each may be resumed at any time.
	pauses uint8
	// repairs: pauses of nodes by an operator; each may end at any time.
	repairs uint8
	// others: how often a tree that this one comes after begins anew, or fails.
	others uint8
	// losses of nodes: cut off, dead, agent begun anew, lease lapsed.
	losses uint8
}

// scope is what one exploration may do.
type scope struct {
	name string
	// specs: the tree's, and those that an operator may give it. Each has children of its
	// own memory, by which they are told apart.
	specs []tree.Spec
	hosts int
	limits
	// verbs are those that an operator uses; nil: all.
	verbs  []string
	barred []bool // by deed
	// each: a child has an instance on each node, so that these are no more alike.
	each bool
	// alone: nodes that are cut off restart children by what they were lent.
	alone bool
	// spawned: that a process executes is reported, too, apart from that it is up.
	spawned bool
	// deep scopes are explored by -deep only. Limit is the largest number of states to
	// visit there; 0: all.
	limit int

	// kin are the children, by shape; the same path has the same index in each.
	kin    [][]kin
	shapes []shape
	by     map[string]int
	// pool is the path of the only pool; empty: there is none.
	pool string
}

// shape is a spec with so many instances in its pool.
type shape struct{ spec, size int }

// kin is one child of a spec, worker or supervisor; 0 is the root.
type kin struct {
	path      string
	in        bool // the spec has it
	ord       int  // its place among all but the root, in start order
	parent    int
	pos       int
	children  []int
	worker    bool
	exclusive bool
	home      string // the node that an instance belongs to; empty: any
	restart   tree.RestartType
	strategy  tree.Strategy
	policy    tree.RestartPolicy
	max       int // its budget
	moveAfter int
	run       string // a worker's program
	// significant: its end may be that of its supervisor; auto: a supervisor's say in it.
	significant bool
	auto        tree.AutoShutdown
	// exhausted: what follows when it cannot be kept running; nil: that escalates.
	exhausted *tree.Exhausted
}

// givesUp tells whether it stays down once it cannot be kept running.
func (k *kin) givesUp() bool { return k.exhausted != nil && k.exhausted.RetryAfter == 0 }

// prepare derives the kin from the specs.
func (sc *scope) prepare() {
	sc.by, sc.barred = make(map[string]int), make([]bool, len(deeds))
	for i, d := range ofOperator {
		sc.barred[len(deeds)-len(ofOperator)+i] = sc.verbs != nil && !slices.Contains(always, d.name) && !slices.Contains(sc.verbs, d.name)
	}
	var shaped []tree.Spec
	for i := range sc.specs {
		s := &sc.specs[i]
		last := 0
		if p := s.Pool(sc.pool); p != nil {
			last = p.Max
		}
		for size := 0; size <= last; size++ {
			sc.shapes = append(sc.shapes, shape{i, size})
			shaped = append(shaped, sc.shaped(s, size))
		}
	}
	for _, s := range shaped {
		sc.enter(s.Name, s.Children)
	}
	if len(sc.by) > most {
		panic("explore: " + sc.name + " has too many children")
	}
	for i := range shaped {
		s := &shaped[i]
		family := make([]kin, len(sc.by))
		for path, k := range sc.by {
			family[k] = kin{path: path, parent: -1}
		}
		family[0].in, family[0].strategy, family[0].policy, family[0].auto = true, s.Strategy, s.RestartPolicy, s.AutoShutdown
		ord := 0
		sc.relate(family, 0, s.Children, s.Exclusive, &ord)
		sc.kin = append(sc.kin, family)
	}
}

// shaped is a spec with its instances.
func (sc *scope) shaped(s *tree.Spec, size int) tree.Spec {
	t, err := core.NewTreeOn(*s, sc.members(nil))
	if err == nil && s.Pool(sc.pool) != nil {
		_, err = t.Step(tree.Scale{Path: sc.pool, Size: size}, tree.Stamp{})
	}
	if err != nil {
		panic(err) // a scope of ours
	}
	return t.Shape()
}

func (sc *scope) enter(path string, children []tree.ChildSpec) {
	if _, known := sc.by[path]; !known {
		sc.by[path] = len(sc.by)
	}
	for i := range children {
		sc.enter(path+"/"+children[i].ID, children[i].Children)
	}
}

func (sc *scope) relate(family []kin, parent int, children []tree.ChildSpec, exclusive bool, ord *int) {
	for i := range children {
		c := &children[i]
		k := sc.by[family[parent].path+"/"+c.ID]
		x := &family[k]
		x.in, x.ord, x.parent, x.pos, x.worker, x.restart = true, *ord, parent, i, c.Program != nil, c.RestartType
		x.exclusive, x.max, x.moveAfter = exclusive || c.Exclusive, family[parent].policy.MaxRestarts, c.MoveAfter
		if c.MaxRestarts != nil {
			x.max = *c.MaxRestarts
		}
		x.exhausted = c.OnExhausted
		if x.significant = c.Significant; x.worker {
			x.run = c.Program.Argv[0]
		}
		*ord++
		family[parent].children = append(family[parent].children, k)
		if c.Supervisor != nil {
			x.strategy, x.policy, x.auto = c.Supervisor.Strategy, c.Supervisor.RestartPolicy, c.Supervisor.AutoShutdown
			sc.relate(family, k, c.Children, x.exclusive, ord)
			for i := range c.Children {
				if c.EachNode {
					family[x.children[i]].home = c.Children[i].ID
				}
			}
		}
	}
}

// shares tells whether the children of s spend one budget.
func (k *kin) shares() bool { return k.policy.Scope == tree.ScopeSupervisor }

// gated tells whether the children of s wait for each other.
func (k *kin) gated() bool { return k.strategy != tree.OneForOne }
