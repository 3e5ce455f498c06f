package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

var (
	strategies = []tree.Strategy{tree.OneForOne, tree.OneForAll, tree.RestForOne}
	types      = []tree.RestartType{tree.Permanent, tree.Transient, tree.Temporary}
)

const (
	perm  = tree.Permanent
	trans = tree.Transient
	temp  = tree.Temporary
)

func policy(n int) tree.RestartPolicy {
	return tree.RestartPolicy{MaxRestarts: n, MaxSeconds: period}
}

func worker(id string, t tree.RestartType) tree.ChildSpec {
	return tree.ChildSpec{ID: id, RestartType: t, Program: &tree.Program{Argv: []string{"v1"}}}
}

func group(id string, s tree.Strategy, t tree.RestartType, children ...tree.ChildSpec) tree.ChildSpec {
	return tree.ChildSpec{
		ID: id, RestartType: t, Supervisor: &tree.SupervisorSpec{Strategy: s, RestartPolicy: policy(1)}, Children: children,
	}
}

func treeOf(s tree.Strategy, children ...tree.ChildSpec) tree.Spec {
	return tree.Spec{Name: "t", Strategy: s, RestartPolicy: policy(1), Children: children}
}

// initials are short names of strategies, letter those of restart types.
func initials(s tree.Strategy) string {
	return map[tree.Strategy]string{tree.OneForOne: "one", tree.OneForAll: "all", tree.RestForOne: "rest"}[s]
}

func letter(ts ...tree.RestartType) (s string) {
	for _, t := range ts {
		s += map[tree.RestartType]string{perm: "P", trans: "T", temp: "M"}[t]
	}
	return s
}

// typings are all restart types of n children. Children of a one_for_one supervisor do
// not wait for each other, so that their order does not matter there.
func typings(s tree.Strategy, n int) [][]tree.RestartType {
	all := [][]tree.RestartType{nil}
	for range n {
		var longer [][]tree.RestartType
		for _, ts := range all {
			for i, t := range types {
				if s != tree.OneForOne || len(ts) == 0 || slices.Index(types, ts[len(ts)-1]) <= i {
					longer = append(longer, append(slices.Clone(ts), t))
				}
			}
		}
		all = longer
	}
	return all
}

// flats are all trees of n workers.
func flats(n int) (all []*scope) {
	for _, s := range strategies {
		for _, ts := range typings(s, n) {
			var children []tree.ChildSpec
			for i, t := range ts {
				children = append(children, worker(string(rune('a'+i)), t))
			}
			all = append(all, &scope{name: "flat " + initials(s) + " " + letter(ts...), specs: []tree.Spec{treeOf(s, children...)}, hosts: 1})
		}
	}
	return all
}

// nested are all trees of a worker and a supervisor of two, in either order, with all
// strategies and restart types of the supervisor.
func nested(outer tree.RestartType, inside ...tree.RestartType) (all []*scope) {
	for _, s := range strategies {
		for _, g := range strategies {
			for _, t := range types {
				w := worker("a", outer)
				sup := group("s", g, t, worker("b", inside[0]), worker("c", inside[1]))
				inner := fmt.Sprintf("(%s %s %s)", initials(g), letter(t), letter(inside...))
				name := "nested " + initials(s) + " " + letter(outer) + inner
				all = append(all, &scope{name: name, specs: []tree.Spec{treeOf(s, w, sup)}, hosts: 1})
				if s != tree.OneForOne { // otherwise their order does not matter
					name = "nested " + initials(s) + " " + inner + letter(outer)
					all = append(all, &scope{name: name, specs: []tree.Spec{treeOf(s, sup, w)}, hosts: 1})
				}
			}
		}
	}
	return all
}

// deepest are trees of three levels: supervisors of one, with a worker in each.
func deepest() (all []*scope) {
	for _, s := range strategies {
		for _, t := range types {
			inner := group("u", tree.OneForAll, t, worker("c", perm))
			all = append(all, &scope{
				name: "three levels " + initials(s) + " " + letter(t), hosts: 1,
				specs: []tree.Spec{treeOf(s, worker("a", perm), group("s", tree.RestForOne, perm, inner, worker("b", trans)))},
			})
		}
	}
	return all
}

// pools are trees of a pool and a worker. An operator may give the instances another
// program, and the file another size.
func pools() (all []*scope) {
	for _, s := range strategies {
		for _, t := range types {
			file := func(size int, run string) tree.Spec {
				p := worker("p", t)
				p.Program.Argv[0] = run
				p.Pool = &tree.Pool{Size: size, Max: 2, RestartPolicy: policy(1)}
				return treeOf(s, p, worker("z", perm))
			}
			all = append(all, &scope{
				name: "pool " + initials(s) + " " + letter(t), hosts: 1, pool: "t/p",
				specs: []tree.Spec{file(1, "v1"), file(1, "v2"), file(2, "v1")},
			})
		}
	}
	return all
}

// everywhere are trees of a child on each node, and another worker.
func everywhere() (all []*scope) {
	for _, s := range strategies {
		for _, t := range types {
			each := worker("p", t)
			each.EachNode = true
			all = append(all, &scope{
				name: "each " + initials(s) + " " + letter(t), hosts: 2, each: true, specs: []tree.Spec{treeOf(s, each, worker("z", perm))},
			})
		}
	}
	return all
}

// with gives copies of scopes under a longer name, changed. What change does to a spec
// it does to each.
func with(name string, all []*scope, change func(sc *scope, s *tree.Spec)) (copies []*scope) {
	for _, sc := range all {
		c := *sc
		c.name += ", " + name
		c.specs = slices.Clone(sc.specs)
		for i := range c.specs {
			s := &c.specs[i]
			s.Children = slices.Clone(s.Children)
			change(&c, s)
		}
		copies = append(copies, &c)
	}
	return copies
}

// happen gives copies in which so much may happen, on so many nodes.
func happen(l limits, hosts int, all []*scope) []*scope {
	var words []string
	for _, x := range []struct {
		n    uint8
		word string
	}{{l.ends, "ends"}, {l.fatals, "fatal"}, {l.words, "words"}, {l.asks, "verbs"}, {l.pauses, "pauses"}, {l.repairs, "repairs"}, {l.others, "others"}, {l.losses, "losses"}} {
		if x.n > 0 {
			words = append(words, fmt.Sprintf("%d %s", x.n, x.word))
		}
	}
	words = append(words, fmt.Sprintf("%d nodes", hosts))
	return with(strings.Join(words, " "), all, func(sc *scope, _ *tree.Spec) { sc.limits, sc.hosts = l, hosts })
}

// budget changes the root's.
func budget(n int, whose tree.Scope, all []*scope) []*scope {
	name := fmt.Sprintf("max %d", n)
	if whose != "" {
		name += " shared"
	}
	return with(name, all, func(_ *scope, s *tree.Spec) {
		s.RestartPolicy.MaxRestarts, s.RestartPolicy.Scope = n, whose
	})
}

// lending has nodes that are cut off restart children alone, by a budget of n for each.
func lending(n int, all []*scope) []*scope {
	return with("alone", budget(n, "", all), func(sc *scope, _ *tree.Spec) { sc.alone = true })
}

// between has the tree come after another one, and another one after its child a.
func between(all []*scope) []*scope {
	return with("after", all, func(_ *scope, s *tree.Spec) { s.After = []string{elder} })
}

// asking has an operator use these verbs only.
func asking(verbs string, all []*scope) []*scope {
	return with(verbs, all, func(sc *scope, _ *tree.Spec) { sc.verbs = strings.Fields(verbs) })
}

func exclusive(all []*scope) []*scope {
	return with("exclusive", all, func(sc *scope, s *tree.Spec) { s.Exclusive = true })
}

// edited adds specs that an operator may give the tree: one child's program is another,
// and one child less.
func edited(all []*scope) []*scope {
	return with("edits", all, func(sc *scope, s *tree.Spec) {
		other := *s
		other.Children = slices.Clone(s.Children)
		other.Children[0].Program = &tree.Program{Argv: []string{"v2"}}
		if sc.specs = append(sc.specs, other); len(s.Children) > 1 {
			less := *s
			less.Children = slices.Clone(s.Children[:len(s.Children)-1])
			sc.specs = append(sc.specs, less)
		}
	})
}

// rolling has edits carried out child by child; revert: and taken back if one fails.
func rolling(revert bool, all []*scope) []*scope {
	name := "rolling"
	if revert {
		name = "rolling, revert"
	}
	return with(name, all, func(_ *scope, s *tree.Spec) {
		for i := range s.Children {
			if s.Children[i].Program != nil {
				s.Children[i].Program = &tree.Program{Argv: []string{s.Children[0].Program.Argv[0]}}
			}
		}
		s.Update = &tree.UpdatePolicy{Parallel: 1, MinReady: period, Deadline: 2 * period, AutoRevert: revert}
	})
}

// significant makes all children significant that may be, in each supervisor.
func significant(auto tree.AutoShutdown, all []*scope) []*scope {
	return with("significant "+string(auto), all, func(_ *scope, s *tree.Spec) {
		s.AutoShutdown = auto
		signify(auto, s.Children)
	})
}

func signify(auto tree.AutoShutdown, children []tree.ChildSpec) {
	for i := range children {
		c := &children[i]
		c.Significant = c.RestartType != perm
		if c.Supervisor != nil {
			inner := *c.Supervisor
			inner.AutoShutdown = auto
			c.Supervisor, c.Children = &inner, slices.Clone(c.Children)
			signify(auto, c.Children)
		}
	}
}

// exhausting gives the children that are not temporary a rule for when they cannot be kept
// running: after 0 they stay down, else they restart after this time.
func exhausting(after time.Duration, all []*scope) []*scope {
	return with(fmt.Sprintf("on_exhausted %v", after), all, func(_ *scope, s *tree.Spec) { s.Children = exhaust(after, s.Children) })
}

func exhaust(after time.Duration, children []tree.ChildSpec) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		if c.RestartType != temp {
			c.OnExhausted = &tree.Exhausted{RetryAfter: after}
		}
		c.Children = exhaust(after, c.Children)
	}
	return children
}

// match gives those whose names have one of the parts.
func match(all []*scope, parts ...string) (some []*scope) {
	for _, sc := range all {
		if slices.ContainsFunc(parts, func(p string) bool { return strings.Contains(sc.name, p) }) {
			some = append(some, sc)
		}
	}
	return some
}
