package web

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// dependency says that a child uses a port, or that it starts after a path.
type dependency struct {
	User, Target string
	After        bool
	// Shape and State describe the target.
	Shape shape
	State string
}

// TargetURL returns the page of the child that is used.
func (d dependency) TargetURL() string {
	path, _, _ := strings.Cut(d.Target, ":")
	return pathURL(path)
}

func (p *page) dependenciesOf(t *core.Tree, top core.Inspected) (all []dependency) {
	if top.Path() == t.Name() {
		for _, path := range t.Spec().After {
			all = append(all, dependency{User: t.Name(), Target: path, After: true})
		}
	}
	if top.Ordered() && hasOnlySupervisors(top) { // such as the stages of an imported Compose project
		for i := 1; i < top.Len(); i++ {
			all = append(all, dependency{User: top.Child(i).Path(), Target: top.Child(i - 1).Path(), After: true})
		}
	}
	previous := "" // instances share their rows
	for c := range top.All() {
		if !c.Worker() || len(c.Spec().Program.Uses) == 0 || c.Pool() == previous {
			continue
		}
		previous = c.Pool()
		for _, target := range c.Spec().Program.Used() {
			all = append(all, dependency{User: c.Pool(), Target: target})
		}
	}
	return slices.DeleteFunc(all, func(d dependency) bool { return !p.mayShow(tree.TreeName(d.Target)) })
}

func (p *page) describeDependency(d dependency) dependency {
	d.Shape, d.State = shapeWatch, "missing"
	if a := p.v.Address(d.Target); a != nil && !d.After {
		d.Shape, d.State = p.portState(a)
	}
	if t := p.v.Tree(tree.TreeName(d.Target)); t != nil && d.After {
		if st, exists := t.Child(d.Target); exists {
			d.Shape, d.State = p.shapeOf(st), p.describeState(st)
			target, _ := t.Find(d.Target)
			if n := p.countWorkers(t, target); st.Phase == tree.PhaseRunning && n.All > 0 && n.Down == n.All {
				d.Shape, d.State = shapeStopped.worseOf(p.worst[d.Target]), "no child runs"
			}
		}
	}
	return d
}
