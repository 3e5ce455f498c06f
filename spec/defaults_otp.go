package spec

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file prepares a spec without service rules for Format and Diff. Such a spec comes from the Go builder, or was stored by
// version 0.8 or older. Most of its behavior is in its fields. The rest follows from the missing rules, and needs keys in a file.

// withExplicitRules returns a copy of s in which fields say what the missing service rules mean. It leaves out Port.Drain,
// because a changed port restarts its program.
func withExplicitRules(s tree.Spec) tree.Spec {
	if s.HasServiceRules() {
		return s
	}
	if s.UnhealthyWhenDrained == nil && containsWorker(s.Children, isPublished) {
		s.UnhealthyWhenDrained = new(false)
	}
	s.Update = withStopFirst(s.Update, "", s.Children)
	s.Children = childrenWithStopFirst(s.Children, orderOf(s.Update))
	return s
}

func childrenWithStopFirst(children []tree.ChildSpec, above tree.UpdateOrder) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		switch c := &children[i]; {
		case c.Supervisor != nil:
			c.Supervisor = new(*c.Supervisor)
			c.Supervisor.Update = withStopFirst(c.Supervisor.Update, above, c.Children)
			c.Children = childrenWithStopFirst(c.Children, cmp.Or(orderOf(c.Supervisor.Update), above))
		case c.Replicas > 0 || c.Pool != nil:
			c.Update = withStopFirst(c.Update, above, children[i:i+1])
		}
	}
	return children
}

// withStopFirst returns the policy p for children. If p has no order, and a file would then give it the order above or let
// instances with ports start first, the result has the order stop_first.
func withStopFirst(p *tree.UpdatePolicy, above tree.UpdateOrder, children []tree.ChildSpec) *tree.UpdatePolicy {
	if p == nil || p.Order != "" || above == "" && !containsWorker(children, hasPorts) {
		return p
	}
	p = new(*p)
	p.Order = tree.StopFirst
	return p
}

func orderOf(p *tree.UpdatePolicy) tree.UpdateOrder {
	if p == nil {
		return ""
	}
	return p.Order
}

// containsWorker reports whether a worker at or below children matches.
func containsWorker(children []tree.ChildSpec, matches func(tree.ChildSpec) bool) bool {
	return slices.ContainsFunc(children, func(c tree.ChildSpec) bool {
		return c.Program != nil && matches(c) || containsWorker(c.Children, matches)
	})
}

func hasPorts(c tree.ChildSpec) bool { return len(c.Program.Ports) > 0 }

func isPublished(c tree.ChildSpec) bool {
	return len(c.Sites) > 0 || slices.ContainsFunc(c.Program.Ports, func(p tree.Port) bool { return p.Publish != 0 })
}

// diffRules returns the differences between the rules of two trees, since no key shows them.
func diffRules(old, new *tree.Spec) (fields []FieldChange) {
	if old.HasServiceRules() != new.HasServiceRules() {
		names := map[bool]string{false: "earlier", true: "current"}
		fields = append(fields, FieldChange{Name: "defaults", Old: names[old.HasServiceRules()], New: names[new.HasServiceRules()]})
	}
	if new.HasLevel9Rules && !old.HasLevel9Rules { // a tree never loses them
		fields = append(fields, level9RulesField)
	}
	return fields
}

var level9RulesField = FieldChange{Name: "rules", Old: "earlier", New: "version 0.10"}

// ChangesFile reports whether the changes do more than give a tree the rules of the cluster's level.
func ChangesFile(changes []Change) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return !slices.Equal(c.Fields, []FieldChange{level9RulesField}) })
}
