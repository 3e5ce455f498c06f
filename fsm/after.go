package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file is about trees that come after other trees (tree.Spec.After). At the end of an entry,
// every tree whose neighbours have changed is told their state: first the state of the paths that
// it comes after, in the order of the graph; then, for its own paths, whether the trees that come
// after them have ended. Both inputs carry the complete state and are sent if it differs from
// what was sent last. So nothing must be remembered, and a new leader has nothing to take over.
//
// What one entry carries happens at the same time: a start that it orders may be based on what
// was up when the entry began.

// graph says which trees come after which. It is derived from their specs. It has no cycles: an
// apply that would make one is refused.
type graph struct {
	// after has, for each tree, the trees that it comes after. followers has, for each tree and
	// each of its paths, the trees that come after the path. Both are sorted.
	after     map[string][]string
	followers map[string]map[string][]string
	// rank is greater for a tree than for all trees that it comes after.
	rank map[string]int
}

// has reports whether a tree comes after another one, or another one after it.
func (g *graph) has(name string) bool {
	_, ok := g.rank[name]
	return ok
}

// graphOf makes the graph of some trees. Trees without such relations are not in it.
func graphOf(trees map[string]*supervisor.Tree) graph {
	g := graph{after: make(map[string][]string), followers: make(map[string]map[string][]string), rank: make(map[string]int)}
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
		g.ranked(name)
	}
	return g
}

// ranked computes the rank of a tree, after those that it comes after.
func (g *graph) ranked(name string) int {
	if rank, ok := g.rank[name]; ok {
		return rank
	}
	rank := 0
	g.rank[name] = 0 // if there were a cycle, the recursion would end here
	for _, of := range g.after[name] {
		rank = max(rank, g.ranked(of)+1)
	}
	g.rank[name] = rank
	return rank
}

// next returns the trees that come after a tree, sorted.
func (g *graph) next(name string) []string {
	var all []string
	for _, path := range slices.Sorted(maps.Keys(g.followers[name])) {
		all = append(all, g.followers[name][path]...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// refuseCycle refuses a spec that would come after itself by way of other trees. next are the specs
// that these are to have at the same time; nil if none changes.
func (s *state) refuseCycle(spec *tree.Spec, next specs) error {
	seen := make(map[string]bool)
	var back func(name string, after []string) text
	back = func(name string, after []string) text {
		for _, path := range after {
			of := tree.TreeName(path)
			if of == spec.Name {
				return say("circle", text(name), text(path))
			}
			if seen[of] {
				continue
			}
			seen[of] = true
			if rest := back(of, s.afterOf(of, next)); rest != "" {
				return say("circle", text(name), text(path), rest)
			}
		}
		return ""
	}
	if steps := back(spec.Name, spec.After); steps != "" {
		return refuse("tree.circle", steps)
	}
	return nil
}

// afterOf returns what a tree comes after, or will.
func (s *state) afterOf(name string, next specs) []string {
	if spec := next[name]; spec != nil {
		return spec.After
	}
	if t := s.trees[name]; t != nil {
		return t.Spec().After
	}
	return nil
}

// noteNeighbours notes that the neighbours of a tree may have to be told about it.
func (s *state) noteNeighbours(name string) {
	if s.graph.has(name) {
		s.affected[name] = true
	}
}

// rebuildGraph updates the graph after a change of what trees come after. All trees in the old
// and in the new graph may have to be told.
func (s *state) rebuildGraph() {
	old := s.graph
	s.graph = graphOf(s.trees)
	for _, g := range []graph{old, s.graph} {
		for name := range g.rank { // order-free: a set
			s.affected[name] = true
		}
	}
}

// propagate tells the affected trees and their neighbours the state of the others. Each of the
// two inputs takes one position of the entry for all trees together, since no tree gets either
// twice. If the entry has no positions left, the next entry does it.
func (s *state) propagate(e *Entry) {
	if len(s.affected) == 0 || e.inputs() > tree.MaxInputs-2 {
		return
	}
	s.dependAll()
	s.pos++
	s.followAll()
	s.pos++
	clear(s.affected)
}

// dependAll tells each tree the state of what it comes after. It goes in the order of the graph,
// since a tree that restarts makes those after it restart too.
func (s *state) dependAll() {
	var todo []string
	byRank := func(a, b string) int { return cmp.Or(cmp.Compare(s.graph.rank[a], s.graph.rank[b]), cmp.Compare(a, b)) }
	add := func(name string) {
		if i, found := slices.BinarySearchFunc(todo, name, byRank); !found {
			todo = slices.Insert(todo, i, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.affected)) {
		add(name)
		for _, next := range s.graph.next(name) {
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
		if on := s.dependencies(t); !slices.Equal(on, t.Dependencies()) {
			_, _ = s.stepHere(t, tree.Depend{On: on}) // the only error is ErrStale
			for _, next := range s.graph.next(name) {
				add(next)
			}
		}
	}
}

// dependencies returns the state of everything that a tree comes after.
func (s *state) dependencies(t *supervisor.Tree) []tree.Dependency {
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

// followAll tells each tree which of its paths others come after, and whether those trees have
// ended, with all that come after them in turn.
func (s *state) followAll() {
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
		if paths := s.followed(t, ending); !slices.Equal(paths, t.Follows()) {
			_, _ = s.stepHere(t, tree.Follow{Paths: paths}) // the only error is ErrStale
		}
	}
}

// followed lists the paths of a tree that others come after. While such another tree is still
// ending, Clear stays as it was.
func (s *state) followed(t *supervisor.Tree, ending map[string]bool) []tree.Followed {
	var paths []tree.Followed
	followers := s.graph.followers[t.Name()]
	for _, path := range slices.Sorted(maps.Keys(followers)) {
		f := tree.Followed{Path: path, Clear: t.Dependency(path).Begun}
		if slices.ContainsFunc(followers[path], func(name string) bool { return s.ending(name, ending) }) {
			f.Clear = 0
			if i := slices.IndexFunc(t.Follows(), func(was tree.Followed) bool { return was.Path == path }); i >= 0 {
				f.Clear = t.Follows()[i].Clear
			}
		}
		paths = append(paths, f)
	}
	return paths
}

// ending reports whether a tree, or one that comes after it, has lives that are still ending.
// known has earlier answers.
func (s *state) ending(name string, known map[string]bool) bool {
	if ends, ok := known[name]; ok {
		return ends
	}
	known[name] = false // if there were a cycle, the recursion would end here
	known[name] = s.trees[name].Ending() || slices.ContainsFunc(s.graph.next(name), func(next string) bool { return s.ending(next, known) })
	return known[name]
}

// Awaited is a path that a tree waits for, and the reason why it is not up.
type Awaited struct {
	Path, Why string
	// Missing: there is no such path.
	Missing bool
}

// Awaits lists what keeps all of a tree from starting; empty if nothing does.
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
		todo = append(todo, v.s.graph.next(name)...)
	}
	slices.Sort(stopping)
	return stopping
}

// Circle returns the error that an apply of the spec would get because it comes after itself by
// way of other trees; nil if it does not.
func (v View) Circle(spec *tree.Spec) error { return v.s.refuseCycle(spec, nil) }

// Dependents returns the trees that come after a tree or a path of it, sorted.
func (v View) Dependents(name string) []string { return v.s.graph.next(name) }
