package supervisor

import (
	"cmp"
	"iter"
	"slices"
	"sync"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file builds the spec and the tree of an in-process supervisor. The time to start many children
// grows with the memory that they take. So in a sequence of children without settings, the later
// children share the spec of the previous child.

// addedChild is a child as a Builder stores it.
type addedChild struct {
	id string
	Component
	settings *Child // nil if it has none
}

func (a addedChild) toChild() (c Child) {
	if a.settings != nil {
		c = *a.settings
	}
	c.ID, c.Component = a.id, a.Component
	return c
}

func (a addedChild) isPlainWorker() bool {
	_, nested := a.Component.(*Supervisor)
	return a.settings == nil && !nested
}

// sharesPreviousSpec reports whether child i uses the spec of the child before it. The second child
// never does, since warnAboutSettings uses the number of specs to see whether a child has siblings.
func (s *Supervisor) sharesPreviousSpec(i int) bool {
	return i > 1 && s.children[i].isPlainWorker() && s.children[i-1].isPlainWorker()
}

func (s *Supervisor) addChildren(children []addedChild) error {
	s.children, s.spec.Children = children, []tree.ChildSpec{}
	for i, a := range children {
		if s.sharesPreviousSpec(i) && describeNilComponent(a.Component) == "" {
			s.workers = append(s.workers, workerSettings{Component: a.Component, grace: DefaultGrace})
			continue
		}
		c := a.toChild()
		if err := cmp.Or(s.addChild(c), c.validateCheck(s.spec.Name)); err != nil {
			return err
		}
	}
	if len(s.spec.Children) < len(children) {
		s.fullSpec = sync.OnceValue(s.buildFullSpec)
	}
	return nil
}

// childSpecs yields the id of each child with its spec from specs, which it may share with other children.
func (s *Supervisor) childSpecs(specs []tree.ChildSpec) iter.Seq2[string, *tree.ChildSpec] {
	return func(yield func(string, *tree.ChildSpec) bool) {
		own := -1
		for i, a := range s.children {
			if !s.sharesPreviousSpec(i) {
				own++
			}
			if !yield(a.id, &specs[own]) {
				return
			}
		}
	}
}

func (s *Supervisor) buildFullSpec() Spec {
	whole := s.spec
	whole.Children = make([]tree.ChildSpec, 0, len(s.children))
	for id, c := range s.childSpecs(s.spec.Children) {
		own := *c
		own.ID = id
		whole.Children = append(whole.Children, own)
	}
	return whole
}

// countChildren returns the same as Spec().Size(), without building the full spec.
func (s *Supervisor) countChildren() int {
	return s.spec.Size() + len(s.children) - len(s.spec.Children)
}

// validate returns the same as Spec().Validate(). It builds the full spec only if it needs it for an
// error message.
func (s *Supervisor) validate() error {
	seen := make(map[string]struct{}, len(s.children))
	badID := slices.ContainsFunc(s.children, func(a addedChild) bool {
		seen[a.id] = struct{}{}
		return !tree.ValidID(a.id)
	})
	if badID || len(seen) < len(s.children) || s.countChildren() > tree.MaxChildren {
		return s.Spec().Validate()
	}
	return s.spec.Validate()
}

// newLocalTree makes the tree of a supervisor in a process.
func newLocalTree(s *Supervisor) core.Local {
	return core.NewLocal(s.spec, s.countChildren(), s.childSpecs(tree.Shape{}.Outline(s.spec).Children))
}
