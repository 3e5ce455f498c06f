package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file handles dependencies between trees (tree.Spec.After). At the end of an entry, every tree
// whose neighbours in the graph have changed receives two inputs. First, in dependency order, it
// receives the state of the paths that it comes after (tree.Depend). Then it receives, for its own
// paths, whether the trees that come after them have stopped (tree.Follow). Both inputs carry the
// complete state, and are sent only if that differs from what the tree last received. So nothing needs
// to be remembered, and a new leader has nothing to take over.
//
// All commands in one entry happen at the same time: a start that the entry orders may be based on what
// was up when the entry began.

// dependencyGraph says which trees come after which. It is derived from their specs. It has no cycles,
// because an apply that would create a cycle is refused.
type dependencyGraph struct {
	// after maps each tree to the trees that it comes after. followers maps each tree, and each path in
	// it, to the trees that come after that path. All lists are sorted.
	after     map[string][]string
	followers map[string]map[string][]string
	// rank orders the trees: a tree has a greater rank than every tree that it comes after.
	rank map[string]int
}

// hasTree reports whether the tree has a dependency or a dependent.
func (g *dependencyGraph) hasTree(name string) bool {
	_, ok := g.rank[name]
	return ok
}

// newDependencyGraph builds the graph of trees. Trees without dependencies or dependents are left out.
func newDependencyGraph(trees map[string]*core.Tree) dependencyGraph {
	g := dependencyGraph{after: make(map[string][]string), followers: make(map[string]map[string][]string), rank: make(map[string]int)}
	for _, name := range slices.Sorted(maps.Keys(trees)) {
		for _, path := range trees[name].Spec().After {
			of := tree.TreeName(path)
			g.after[name] = append(g.after[name], of)
			if g.followers[of] == nil {
				g.followers[of] = make(map[string][]string)
			}
			g.followers[of][path] = append(g.followers[of][path], name)
		}
		if len(g.after[name]) > 0 {
			slices.Sort(g.after[name])
			g.after[name] = slices.Compact(g.after[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(g.after)) {
		g.computeRank(name)
	}
	return g
}

// computeRank computes and stores the rank of a tree, and first the ranks of its dependencies.
func (g *dependencyGraph) computeRank(treeName string) int {
	if rank, ok := g.rank[treeName]; ok {
		return rank
	}
	rank := 0
	g.rank[treeName] = 0 // if there were a cycle, the recursion would end here
	for _, of := range g.after[treeName] {
		rank = max(rank, g.computeRank(of)+1)
	}
	g.rank[treeName] = rank
	return rank
}

// dependentsOf returns the trees that come directly after a tree, sorted.
func (g *dependencyGraph) dependentsOf(treeName string) []string {
	var all []string
	for _, path := range slices.Sorted(maps.Keys(g.followers[treeName])) {
		all = append(all, g.followers[treeName][path]...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkNoCycle returns an error if spec would come after itself through other trees. next holds the
// specs that the same command applies to other trees, or is nil.
func (s *state) checkNoCycle(spec *tree.Spec, next specsByName) error {
	seen := make(map[string]bool)
	var back func(name string, after []string) text
	back = func(name string, after []string) text {
		for _, path := range after {
			of := tree.TreeName(path)
			if of == spec.Name {
				return newMessage("circle", text(name), text(path))
			}
			if seen[of] {
				continue
			}
			seen[of] = true
			if rest := back(of, s.afterPathsOf(of, next)); rest != "" {
				return newMessage("circle", text(name), text(path), rest)
			}
		}
		return ""
	}
	if steps := back(spec.Name, spec.After); steps != "" {
		return refusalError("tree.circle", steps)
	}
	return nil
}

// afterPathsOf returns the After list of a tree. A spec in next takes priority over the current spec.
func (s *state) afterPathsOf(treeName string, next specsByName) []string {
	if spec := next[treeName]; spec != nil {
		return spec.After
	}
	if t := s.trees[treeName]; t != nil {
		return t.Spec().After
	}
	return nil
}

// markAffected records that a tree has changed, so its neighbours in the graph may need an update.
func (s *state) markAffected(treeName string) {
	if s.graph.hasTree(treeName) {
		s.affected[treeName] = true
	}
}

// rebuildGraph rebuilds the graph after the dependencies of a tree have changed. It marks all trees in
// the old and the new graph as affected.
func (s *state) rebuildGraph() {
	old := s.graph
	s.graph = newDependencyGraph(s.trees)
	for _, g := range []dependencyGraph{old, s.graph} {
		for name := range g.rank { // order-free: a set
			s.affected[name] = true
		}
	}
}

// propagateDependencies sends the affected trees and their neighbours each other's state. Each of the
// two inputs takes a single position in the entry for all trees together, because no tree receives the
// same input twice. If the entry has no positions left, the work is left to the next entry.
func (s *state) propagateDependencies(e *Entry) {
	if len(s.affected) == 0 || e.countInputs() > tree.MaxInputs-2 {
		return
	}
	s.sendDependInputs()
	s.pos++
	s.sendFollowInputs()
	s.pos++
	clear(s.affected)
}

// sendDependInputs sends each tree the state of the paths that it comes after. It works in dependency
// order, because a tree that restarts makes its dependents restart too.
func (s *state) sendDependInputs() {
	var todo []string
	byRank := func(a, b string) int { return cmp.Or(cmp.Compare(s.graph.rank[a], s.graph.rank[b]), cmp.Compare(a, b)) }
	add := func(name string) {
		if i, found := slices.BinarySearchFunc(todo, name, byRank); !found {
			todo = slices.Insert(todo, i, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.affected)) {
		add(name)
		for _, next := range s.graph.dependentsOf(name) {
			add(next)
		}
	}
	for len(todo) > 0 {
		name := todo[0]
		todo = todo[1:]
		t := s.trees[name]
		if t == nil || len(s.graph.after[name]) == 0 {
			continue
		}
		if on := s.dependencyStates(t); !slices.Equal(on, t.Dependencies()) {
			_, _ = s.stepTreeSamePos(t, tree.Depend{On: on}) // the only error is ErrStale
			for _, next := range s.graph.dependentsOf(name) {
				add(next)
			}
		}
	}
}

// dependencyStates returns the state of every path that t comes after.
func (s *state) dependencyStates(t *core.Tree) []tree.Dependency {
	var on []tree.Dependency
	for _, path := range t.Spec().After {
		d := tree.Dependency{Path: path}
		if of := s.trees[tree.TreeName(path)]; of != nil {
			d = of.Dependency(path)
		}
		on = append(on, d)
	}
	return on
}

// sendFollowInputs sends each tree the list of its paths that other trees come after, and whether those
// trees and their own dependents have stopped.
func (s *state) sendFollowInputs() {
	todo, ending := make(map[string]bool), make(map[string]bool)
	var add func(name string)
	add = func(name string) {
		if !todo[name] {
			todo[name] = true
			for _, of := range s.graph.after[name] {
				add(of)
			}
		}
	}
	for name := range s.affected { // order-free: a set
		add(name)
	}
	for _, name := range slices.Sorted(maps.Keys(todo)) {
		t := s.trees[name]
		if t == nil {
			continue
		}
		if paths := s.followedPaths(t, ending); !slices.Equal(paths, t.Follows()) {
			_, _ = s.stepTreeSamePos(t, tree.Follow{Paths: paths}) // the only error is ErrStale
		}
	}
}

// followedPaths lists the paths of t that other trees come after. While such a tree is still stopping,
// Clear keeps its previous value.
func (s *state) followedPaths(t *core.Tree, endingCache map[string]bool) []tree.Followed {
	var paths []tree.Followed
	followers := s.graph.followers[t.Name()]
	for _, path := range slices.Sorted(maps.Keys(followers)) {
		f := tree.Followed{Path: path, Clear: t.Dependency(path).Begun}
		if slices.ContainsFunc(followers[path], func(name string) bool { return s.isTreeOrDependentEnding(name, endingCache) }) {
			f.Clear = 0
			if i := slices.IndexFunc(t.Follows(), func(was tree.Followed) bool { return was.Path == path }); i >= 0 {
				f.Clear = t.Follows()[i].Clear
			}
		}
		paths = append(paths, f)
	}
	return paths
}

// isTreeOrDependentEnding reports whether a tree, or a tree that comes after it, has lives that are
// still ending. cache holds earlier results.
func (s *state) isTreeOrDependentEnding(name string, cache map[string]bool) bool {
	if ends, ok := cache[name]; ok {
		return ends
	}
	cache[name] = false // if there were a cycle, the recursion would end here
	cache[name] = s.trees[name].Ending() || slices.ContainsFunc(s.graph.dependentsOf(name), func(next string) bool {
		return s.isTreeOrDependentEnding(next, cache)
	})
	return cache[name]
}

// Awaited is a path that a tree waits for, and the reason why it is not up.
type Awaited struct {
	Path, Why string
	// Missing is true if the path does not exist.
	Missing bool
}

// Awaits lists the paths that keep a whole tree from starting. The list is empty if the tree waits for
// nothing.
func (v View) Awaits(name string) []Awaited {
	t := v.s.trees[name]
	if t == nil {
		return nil
	}
	var all []Awaited
	for _, path := range t.WaitsFor() {
		a, of := Awaited{Path: path}, tree.TreeName(path)
		if p := v.s.trees[of]; p == nil {
			a.Why, a.Missing = "there is no tree "+of, true
		} else {
			a.Why, a.Missing = p.NotUp(path)
		}
		all = append(all, a)
	}
	return all
}

// HeldUpBy returns the trees that must stop before a child can restart, sorted: those that come after
// the child, directly or through other trees, and still have children that are stopping.
func (v View) HeldUpBy(path string) []string {
	t := v.s.trees[tree.TreeName(path)]
	if t == nil {
		return nil
	}
	var todo, stopping []string
	for _, at := range t.HeldUpAt(path) {
		todo = append(todo, v.s.graph.followers[t.Name()][at]...)
	}
	seen := make(map[string]bool)
	for i := 0; i < len(todo); i++ {
		name := todo[i]
		if seen[name] {
			continue
		}
		seen[name] = true
		if v.s.trees[name].Ending() {
			stopping = append(stopping, name)
		}
		todo = append(todo, v.s.graph.dependentsOf(name)...)
	}
	slices.Sort(stopping)
	return stopping
}

// isAwaited reports whether other children may wait for the child at path to be up. These are its later
// siblings, and the children of trees that come after its tree.
func (s *state) isAwaited(childPath string) bool {
	name := tree.TreeName(childPath)
	t := s.trees[name]
	return t != nil && (len(s.graph.followers[name]) > 0 || t.InOrder(childPath))
}
