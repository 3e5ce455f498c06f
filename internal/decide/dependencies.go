package decide

import (
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// dependencyGraph says which children need which others, also across trees. It is valid for one state.
type dependencyGraph struct {
	v fsm.View
	// more returns further children that a child needs.
	more func(g *dependencyGraph, child string) []string
	// The remaining fields are caches, by child.
	direct map[string][]string
	needs  map[string]map[string]bool
}

func newDependencyGraph(v fsm.View, more func(g *dependencyGraph, child string) []string) *dependencyGraph {
	return &dependencyGraph{v: v, more: more, direct: make(map[string][]string), needs: make(map[string]map[string]bool)}
}

func (g *dependencyGraph) find(path string) (core.Inspected, bool) {
	if t := g.v.Tree(tree.TreeName(path)); t != nil {
		return t.Find(path)
	}
	return core.Inspected{}, false
}

func (g *dependencyGraph) childOf(worker string) string {
	if c, found := g.find(worker); found {
		return c.Pool()
	}
	return worker
}

// allNeeds returns the children that a child needs, directly or through others.
func (g *dependencyGraph) allNeeds(child string) map[string]bool {
	if all := g.needs[child]; all != nil {
		return all
	}
	all := make(map[string]bool)
	for queue := []string{child}; len(queue) > 0; queue = queue[1:] {
		for _, needed := range g.directNeeds(queue[0]) {
			if !all[needed] {
				all[needed], queue = true, append(queue, needed)
			}
		}
	}
	g.needs[child] = all
	return all
}

// directNeeds returns the children in the uses of a child, those that start just before it, and those that g.more adds.
func (g *dependencyGraph) directNeeds(child string) []string {
	c, found := g.find(child)
	if needs, known := g.direct[child]; known || !found {
		return needs
	}
	needs := slices.Clone(g.more(g, child))
	for worker := range c.All() {
		if !worker.Worker() {
			continue
		}
		for _, use := range worker.Spec().Program.Used() {
			used, _, _ := strings.Cut(use, ":")
			needs = append(needs, g.childOf(used))
		}
	}
	for at := child; strings.Contains(at, "/"); at = path.Dir(at) {
		if parent, found := g.find(path.Dir(at)); found && parent.Ordered() {
			needs = append(needs, childrenBefore(parent, at)...)
		}
	}
	slices.Sort(needs)
	g.direct[child] = slices.Compact(needs)
	return g.direct[child]
}

// childrenBefore returns the children at and below the last sibling before at that has any.
func childrenBefore(parent core.Inspected, at string) (children []string) {
	i := 0
	for i < parent.Len() && parent.Child(i).Path() != at {
		i++
	}
	for ; i > 0 && len(children) == 0; i-- {
		children = childrenBelow(parent.Child(i - 1))
	}
	return children
}

// listAwaitedChildren returns the children that a child names in starts_after, and that its tree names in after.
func (g *dependencyGraph) listAwaitedChildren(child string) (children []string) {
	awaited := slices.Clone(g.v.Tree(tree.TreeName(child)).Spec().After)
	c, _ := g.find(child)
	for worker := range c.All() {
		for _, on := range worker.Spec().StartsAfter {
			awaited = append(awaited, path.Dir(child)+"/"+on.ID)
		}
	}
	for _, top := range awaited {
		if c, found := g.find(top); found {
			children = append(children, childrenBelow(c)...)
		}
	}
	return children
}

// childrenBelow returns the child of each worker at and below top.
func childrenBelow(top core.Inspected) (children []string) {
	for c := range top.All() {
		if c.Worker() {
			children = append(children, c.Pool())
		}
	}
	return children
}
