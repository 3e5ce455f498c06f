package web

import (
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file draws a supervision tree as nested lists of boxes. The style sheet adds the lines between them.

const (
	maxBoxesOfTree = 40
	// A supervisor is folded if it has more than maxInstances instances, or if its children do not fit into the
	// diagram. Then only maxBoxesInFold of its children are drawn: those with the worst problems.
	maxInstances   = 6
	maxBoxesInFold = 3
	// maxColumns is the number of levels that fit side by side. A deeper tree is drawn with indentation.
	maxColumns = 4
)

type diagram struct {
	Root     *branch
	Indented bool
}

// branch is a child with everything that is drawn below it.
type branch struct {
	Box      box
	Children []*branch
	Fold     fold
}

type box struct {
	Shape      shape
	Path, Name string
	// Strategy is set for a supervisor, and the other fields for a worker.
	Strategy    string
	State, Node string
	Image       string // without its registry and its digest
	Revision    int
	Outdated    bool
}

// fold stands for the workers of a supervisor that have no box. It is the zero value if there are none.
type fold struct {
	link
	Shape shape
	workerCounts
}

// Percent returns the length of the bar for the workers that are running or asleep.
func (f fold) Percent() int { return percentOf(float64(f.Up+f.Asleep), float64(f.All)) }

// drawTree draws a supervisor and at most maxBoxes children below it. It goes level by level, so the upper levels are
// the last to be folded.
func (p *page) drawTree(t *core.Tree, top core.Inspected, maxBoxes int) diagram {
	type openBranch struct {
		*branch
		child  core.Inspected
		column int
	}
	d := diagram{Root: &branch{Box: p.boxOf(t, top)}}
	for queue := []openBranch{{d.Root, top, 1}}; len(queue) > 0; queue = queue[1:] {
		b := queue[0]
		d.Indented = d.Indented || b.column >= maxColumns && b.child.Len() > 0
		drawn := p.chooseChildrenToDraw(b.child, maxBoxes)
		maxBoxes -= len(drawn)
		for _, i := range drawn {
			next := &branch{Box: p.boxOf(t, b.child.Child(i))}
			b.Children = append(b.Children, next)
			queue = append(queue, openBranch{next, b.child.Child(i), b.column + 1})
		}
		if len(drawn) < b.child.Len() {
			b.Fold = p.foldChildren(t, b.child, drawn)
		}
	}
	return d
}

func hasInstances(c core.Inspected) bool {
	return c.Spec() != nil && !c.Worker() && (c.Spec().Replicas > 0 || c.Spec().Pool != nil || c.Spec().EachNode)
}

// chooseChildrenToDraw returns the indexes of the children that get a box, in start order.
func (p *page) chooseChildrenToDraw(parent core.Inspected, room int) (chosen []int) {
	if parent.Len() <= room && (parent.Len() <= maxInstances || !hasInstances(parent)) {
		for i := range parent.Len() {
			chosen = append(chosen, i)
		}
		return chosen
	}
	if p.worst[parent.Path()].severity() == 0 {
		return nil
	}
	for _, wanted := range []shape{shapeAct, shapeWatch} {
		for i := 0; i < parent.Len() && len(chosen) < min(room, maxBoxesInFold); i++ {
			if p.worst[parent.Child(i).Path()] == wanted {
				chosen = append(chosen, i)
			}
		}
	}
	slices.Sort(chosen)
	return chosen
}

func (p *page) foldChildren(t *core.Tree, parent core.Inspected, drawn []int) (f fold) {
	var worst shape
	for i := range parent.Len() {
		if slices.Contains(drawn, i) {
			continue
		}
		worst = worst.worseOf(p.worst[parent.Child(i).Path()])
		for c := range parent.Child(i).All() {
			p.countWorker(&f.workerCounts, t, c, p.isLost(c.Node()))
		}
	}
	switch {
	case f.Up+f.Asleep < f.Wanted:
		f.Shape = shapeStarting.worseOf(worst)
	case f.Up+f.Asleep == 0:
		f.Shape = shapeStopped.worseOf(worst)
	default:
		f.Shape = shapeUp.worseOf(worst)
	}
	f.Text, f.URL = formatChildCount(f.All), withQuery(pathURL(parent.Path()), "show", "all")+"#children"
	if len(drawn) > 0 {
		f.Text = textutil.Number(f.All) + " more"
	}
	return f
}

func (p *page) boxOf(t *core.Tree, child core.Inspected) box {
	c, _ := t.Outline(child.Path(), p.moment.Now)
	b := box{Shape: p.shapeOf(c.Status), Path: c.Path, Name: path.Base(c.Path)}
	switch {
	case hasInstances(child):
		b.Strategy = p.describeInstances(t, child)
	case c.Supervisor:
		b.Strategy = describeStrategy(c.Strategy)
	default:
		b.State, b.Node, b.Revision, b.Outdated = p.describeState(c.Status), p.names.Of(c.Node), c.Revision, c.Revision != t.Version()
		if program := child.Spec().Program; program != nil && program.Container != nil {
			b.Image, _, _ = strings.Cut(path.Base(strings.TrimPrefix(program.Container.Image, "docker-daemon:")), "@")
		}
		if c.StandIn {
			b.State = "stand-in, " + b.State
		} else if c.Extra {
			b.State = "extra, " + b.State
		}
		if child.Pool() != c.Path {
			b.Name = path.Base(child.Pool()) + "/" + b.Name
		}
	}
	return b
}

// describeStrategy says in plain words how the children of a supervisor restart.
func describeStrategy(s tree.Strategy) string {
	switch s {
	case tree.OneForAll:
		return "restart together"
	case tree.RestForOne:
		return "start in order"
	}
	return "independent"
}

// describeInstances says how many instances a child has, without the extra instances of an update.
func (p *page) describeInstances(t *core.Tree, c core.Inspected) string {
	switch n := p.countWorkers(t, c).All; {
	case c.Spec().EachNode:
		return "on each node"
	case c.Spec().IsNamedPool():
		return describeNameCount(c)
	case c.Spec().Pool != nil:
		return "pool of " + textutil.Number(n)
	case n == 1:
		return "1 replica"
	default:
		return textutil.Number(n) + " replicas"
	}
}
