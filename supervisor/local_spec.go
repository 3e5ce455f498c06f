package supervisor

import (
	"slices"
	"sync"

	"github.com/selfware/selfware/tree"
)

// This file makes the spec and the tree of a supervisor in a process. The time to start many children
// goes with the memory that they take, so in a row of children without settings, the later ones
// borrow the spec of the one before.

// added is a child as a Builder has it.
type added struct {
	id string
	Component
	settings *Child // nil if it has none
}

func (a added) child() (c Child) {
	if a.settings != nil {
		c = *a.settings
	}
	c.ID, c.Component = a.id, a.Component
	return c
}

func (a added) plain() bool {
	_, nested := a.Component.(*Supervisor)
	return a.settings == nil && !nested
}

// borrows reports whether a child has the spec of the one before. The second never has, since advise
// asks whether a child has siblings.
func (s *Supervisor) borrows(i int) bool {
	return i > 1 && s.children[i].plain() && s.children[i-1].plain()
}

func (s *Supervisor) addAll(children []added) error {
	s.children, s.spec.Children = children, []tree.ChildSpec{}
	for i, a := range children {
		if s.borrows(i) && lacks(a.Component) == "" {
			s.workers = append(s.workers, work{Component: a.Component, grace: tree.DefaultGrace})
		} else if err := s.add(a.child()); err != nil {
			return err
		}
	}
	if len(s.spec.Children) < len(children) {
		s.whole = sync.OnceValue(s.wholeSpec)
	}
	return nil
}

// eachSpec visits the children, each with its own of the specs or the one that it borrows.
func (s *Supervisor) eachSpec(specs []tree.ChildSpec, visit func(id string, c *tree.ChildSpec)) {
	own := -1
	for i, a := range s.children {
		own += bool2int(!s.borrows(i))
		visit(a.id, &specs[own])
	}
}

func (s *Supervisor) wholeSpec() tree.Spec {
	whole := s.spec
	whole.Children = make([]tree.ChildSpec, 0, len(s.children))
	s.eachSpec(s.spec.Children, func(id string, c *tree.ChildSpec) {
		own := *c
		own.ID = id
		whole.Children = append(whole.Children, own)
	})
	return whole
}

// size is Spec().Size().
func (s *Supervisor) size() int { return s.spec.Size() + len(s.children) - len(s.spec.Children) }

// validate is Spec().Validate(), which is needed only to word an error.
func (s *Supervisor) validate() error {
	seen := make(map[string]struct{}, len(s.children))
	badID := slices.ContainsFunc(s.children, func(a added) bool {
		seen[a.id] = struct{}{}
		return !tree.ValidID(a.id)
	})
	if badID || len(seen) < len(s.children) || s.size() > tree.MaxChildren {
		return s.Spec().Validate()
	}
	return s.spec.Validate()
}

// localTree makes the tree of a supervisor in a process.
func localTree(s *Supervisor) *Tree {
	t, size := empty(s.spec), 1+s.size()
	t.host, t.unused, t.byPath = LocalNode, make([]node, size), make(map[string]*node, size)
	t.openings, t.waiting, t.changed = make([]opening, size), make([]*node, 0, size), make([]*node, 0, size)
	root := t.build(s.spec.Name, nil, nil, nil)
	root.children = make([]*node, 0, len(s.children))
	s.eachSpec(tree.Shape{}.Outline(s.spec).Children, func(id string, c *tree.ChildSpec) { t.buildChild(root, root.path+"/"+id, c) })
	t.setRoot(root)
	return t
}
