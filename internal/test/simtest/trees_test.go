package simtest

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/selfware/selfware/tree"
)

// worker is a permanent child.
func worker(id string) tree.ChildSpec {
	return tree.ChildSpec{
		ID: id, RestartType: tree.Permanent,
		Program: &tree.Program{Argv: []string{"sim"}, Grace: 2 * time.Second},
	}
}

// flatTree returns a tree of permanent workers c1, c2 and so on, which are restarted at once.
func flatTree(name string, strategy tree.Strategy, workers int) tree.Spec {
	policy := tree.DefaultRestartPolicy()
	policy.Backoff = tree.Backoff{Kind: tree.Fixed}
	spec := tree.Spec{Name: name, Strategy: strategy, RestartPolicy: policy}
	for i := range workers {
		spec.Children = append(spec.Children, worker(fmt.Sprintf("c%d", i+1)))
	}
	return spec
}

// workers lists the paths of a spec's workers in start order.
func workers(spec tree.Spec) []string {
	var paths []string
	eachChild(spec.Expand(), func(path string, c *tree.ChildSpec) {
		if c.Program != nil {
			paths = append(paths, path)
		}
	})
	return paths
}

// eachChild visits all children of a spec in start order.
func eachChild(spec tree.Spec, visit func(path string, c *tree.ChildSpec)) {
	var down func(prefix string, children []tree.ChildSpec)
	down = func(prefix string, children []tree.ChildSpec) {
		for i := range children {
			path := prefix + "/" + children[i].ID
			visit(path, &children[i])
			down(path, children[i].Children)
		}
	}
	down(spec.Name, spec.Children)
}

// chance draws the trees of a plan.
type chance struct{ *rand.Rand }

func chanceOf(seed uint64) chance { return chance{rand.New(rand.NewPCG(seed, 0x51e))} }

func (r chance) odds(percent int) bool { return r.IntN(100) < percent }

// between draws a duration.
func (r chance) between(a, b time.Duration) time.Duration {
	return a + time.Duration(r.Int64N(int64(b-a)+1)).Round(time.Millisecond)
}

// oneOf draws one of the values.
func oneOf[T any](r chance, of ...T) T { return of[r.IntN(len(of))] }

func (r chance) strategy() tree.Strategy {
	return oneOf(r, tree.OneForOne, tree.OneForOne, tree.OneForAll, tree.RestForOne)
}

func (r chance) policy() tree.RestartPolicy {
	return tree.RestartPolicy{
		MaxRestarts: 2 + r.IntN(4), MaxSeconds: oneOf(r, 20*time.Second, 60*time.Second),
		Backoff: oneOf(r,
			tree.Backoff{Kind: tree.Fixed},
			tree.Backoff{Kind: tree.Fixed, Base: 200 * time.Millisecond},
			tree.Backoff{Kind: tree.Exponential, Base: 100 * time.Millisecond, Max: 2 * time.Second}),
	}
}

// tree draws a tree of so many workers.
func (r chance) tree(name string, size int) tree.Spec {
	spec := tree.Spec{Name: name, Strategy: r.strategy(), RestartPolicy: r.policy()}
	spec.Exclusive = r.odds(15)
	if r.odds(70) {
		spec.RetryAfter = r.between(2*time.Second, 15*time.Second)
	}
	next := 0
	spec.Children = r.children(name, &next, size, 0)
	return spec
}

func (r chance) children(path string, next *int, size, depth int) []tree.ChildSpec {
	var out []tree.ChildSpec
	for size > 0 {
		*next++
		if size < 2 || depth > 1 || r.odds(65) {
			c := r.worker(fmt.Sprintf("w%d", *next))
			if n := len(out); n > 0 && out[n-1].Program != nil && r.odds(15) {
				c.Placement.ApartFrom = []string{path + "/" + out[n-1].ID}
			}
			out = append(out, c)
			size--
			continue
		}
		below := 1 + r.IntN(size)
		id := fmt.Sprintf("s%d", *next)
		out = append(out, tree.ChildSpec{
			ID: id, RestartType: oneOf(r, tree.Permanent, tree.Permanent, tree.Transient),
			Supervisor: &tree.SupervisorSpec{Strategy: r.strategy(), RestartPolicy: r.policy()},
			Exclusive:  r.odds(15),
			Children:   r.children(path+"/"+id, next, below, depth+1),
		})
		size -= below
	}
	return out
}

func (r chance) worker(id string) tree.ChildSpec {
	c := worker(id)
	switch {
	case r.odds(15):
		c.RestartType = tree.Transient
	case r.odds(10):
		c.RestartType = tree.Temporary
	}
	c.Exclusive = r.odds(30)
	if r.odds(20) {
		limit := 1 + r.IntN(4)
		c.MaxRestarts = &limit
	}
	if r.odds(25) {
		c.MoveAfter = 1 + r.IntN(3)
	}
	if r.odds(20) {
		c.Program.MinUptime = 50 * time.Millisecond
	}
	if r.odds(20) {
		c.Placement.Mode = tree.Pack
	}
	if r.odds(15) {
		c.Placement.Nodes = []string{fmt.Sprintf("n%d", 1+r.IntN(3))}
	}
	return c
}

// reorder gives siblings another order.
func (r chance) reorder(children []tree.ChildSpec) {
	r.Shuffle(len(children), func(i, j int) { children[i], children[j] = children[j], children[i] })
	for i := range children {
		r.reorder(children[i].Children)
	}
}
