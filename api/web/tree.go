package web

import (
	"fmt"
	"iter"
	"strings"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// smallTree is the number of children up to which each has a row.
const smallTree = 200

// ofPath is the page of a tree, a supervisor or a worker.
func (p *page) ofPath(path string) {
	t := p.v.Tree(tree.TreeName(path))
	if t == nil || !p.shows(path) {
		p.missing("There is no tree " + tree.TreeName(path) + " that you may see")
		return
	}
	c, ok := t.Outline(path, p.moment.Now)
	if !ok {
		p.missing("The tree " + t.Name() + " has no " + path)
		return
	}
	p.Title = path
	h, n := p.pathHead(t, c), censusOf(c.Below)
	if c.Supervisor {
		p.describeSupervisor(&h, t, c, n)
	} else {
		p.describeWorker(&h, t, c)
	}
	if c.Paused != nil {
		h.Lines = append(h.Lines, pausedBy(c.Paused.By, c.Paused.Why))
	}
	p.offerVerbs(&h, t, c, n)
	p.add("head", h)
	p.add("problems", p.problems(false, func(q *view.Problem) bool { return concerns(q, path) }))
	switch {
	case !c.Supervisor:
		p.ofWorker(t, c)
		return
	case n.All <= smallTree:
		p.add("children", p.wholeTree(c))
	default:
		p.largeTree(t, c)
	}
	p.add("why", p.latestEvents("path", path))
}

// pathHead begins a headline with links to the supervisors above.
func (p *page) pathHead(t *supervisor.Tree, c supervisor.Outline) head {
	h, parts := head{Shape: p.shapeOf(c.Status)}, strings.Split(c.Path, "/")
	for i, name := range parts[:len(parts)-1] {
		h.Above = append(h.Above, link{Text: name, URL: pathURL(strings.Join(parts[:i+1], "/"))})
	}
	h.Headline = parts[len(parts)-1]
	if waits := t.WaitsFor(); len(waits) > 0 && c.Phase != tree.PhaseRunning {
		h.Lines = []string{"It waits for " + strings.Join(waits, ", ") + "."}
	}
	return h
}

func (p *page) shapeOf(st tree.Status) shape {
	if st.Paused != nil {
		return shapePaused.or(p.worst[st.Path])
	}
	return shapeOfPhase(st.Phase).or(p.worst[st.Path])
}

func (p *page) describeSupervisor(h *head, t *supervisor.Tree, c supervisor.Outline, n census) {
	if n.Wanted == 0 && c.Phase != tree.PhaseRunning {
		h.Headline += " is " + string(c.Phase)
	} else {
		h.Headline += fmt.Sprintf(" runs %s of %s", number(n.Up), children(n.Wanted))
	}
	with := map[tree.Strategy]string{tree.OneForOne: "alone", tree.OneForAll: "with all its siblings", tree.RestForOne: "with those after it"}
	if text, ok := with[c.Strategy]; ok {
		h.Lines = append(h.Lines, fmt.Sprintf("A child that crashes restarts %s (%s).", text, c.Strategy))
	}
	if idle := n.All - n.Wanted; idle > 0 && n.Wanted > 0 {
		h.Lines = append(h.Lines, "Stopped, finished or scheduled: "+children(idle)+".")
	}
	if r, ok := t.Rollout(); ok && c.Path == t.Name() {
		switch r.Phase {
		case tree.RolloutHalted:
			p.offer(h, "Resume the update", "rollout-resume", c.Path)
			p.offer(h, "Revert the update", "rollout-revert", c.Path)
		case tree.RolloutUpdating:
			p.offer(h, "Pause the update", "rollout-pause", c.Path)
			p.offer(h, "Revert the update", "rollout-revert", c.Path)
		}
	}
}

// isDown: only an operator starts it again.
func isDown(p tree.Phase) bool {
	return p == tree.PhaseFailed || p == tree.PhaseStopped || p == tree.PhaseFinished
}

// offerVerbs adds the actions that would change something.
func (p *page) offerVerbs(h *head, t *supervisor.Tree, c supervisor.Outline, n census) {
	down := isDown(c.Phase)
	_, job := t.Job(c.Path)
	spec := t.Spec()
	for _, verb := range []struct {
		label string
		makes bool
	}{
		{"Start", down || c.Supervisor && n.Down > 0},
		{"Restart", !down && c.Phase != tree.PhaseScheduled},
		{"Move", !down && !job},
		{"Scale", c.Supervisor && c.Path != t.Name() && spec.Pool(c.Path) != nil},
		{"Pause", !down && c.Paused == nil},
		{"Reset", c.Supervisor || c.Budget.Used > 0},
		{"Stop", c.Phase != tree.PhaseStopped && c.Phase != tree.PhaseFinished},
	} {
		if verb.makes {
			p.offer(h, verb.label, strings.ToLower(verb.label), c.Path)
		}
	}
	if c.Paused != nil && c.Paused.Path != "" {
		p.offer(h, "Resume", "resume", c.Paused.Path)
	}
}

// childTable is a list of children.
type childTable struct {
	Heading string
	Rows    []childRow
	Pages   pager
}

type childRow struct {
	Shape            shape
	Path, Name       string
	Depth            int
	State, Node, Age string
	CPU, Memory      string
	Budget           meter
	Note             string
}

// maxExplained is for how many rows placement is asked why they wait. That takes time, with the state locked.
const maxExplained = 5

func (p *page) childRow(path string, explained *int) childRow {
	c, _ := p.v.Tree(tree.TreeName(path)).Outline(path, p.moment.Now)
	row := childRow{Shape: p.shapeOf(c.Status), Path: path, Name: path, State: string(c.Phase), Budget: meter(c.Budget)}
	if c.Supervisor {
		row.Note = string(c.Strategy)
		return row
	}
	row.Node, row.Age = p.names.Of(c.Node), p.age(c.Since)
	if u := p.usageOf(c.Status); u != nil {
		row.CPU, row.Memory = fmt.Sprintf("%.2f", u.CPU), memoryOf(u)
	}
	if c.Phase != tree.PhaseRunning {
		row.Note = strings.TrimPrefix(p.text(c.Reason), path+" ")
	}
	if c.Phase == tree.PhasePending && *explained < maxExplained {
		*explained++
		if r, waits := decide.Explain(p.v, path); waits && r.Node == "" {
			row.Note = p.text(r.Why)
		}
	}
	for i := 0; i < len(p.list.Problems) && row.Shape.trouble() > 0; i++ {
		if q := &p.list.Problems[i]; row.Note == "" && strings.HasPrefix(q.Headline, path+" ") {
			row.Note = strings.TrimPrefix(q.Headline, path+" ")
		}
	}
	return row
}

// wholeTree has a row for everything below a supervisor, in start order.
func (p *page) wholeTree(top supervisor.Outline) (table childTable) {
	explained := 0
	for c := range top.Below.All() {
		if rest, ok := strings.CutPrefix(c.Path(), top.Path+"/"); ok {
			row := p.childRow(c.Path(), &explained)
			row.Name, row.Depth = rest[strings.LastIndexByte(rest, '/')+1:], strings.Count(rest, "/")
			table.Rows = append(table.Rows, row)
		}
	}
	return table
}

// listChildren returns one page of some workers.
func (p *page) listChildren(heading string, some iter.Seq[supervisor.Inspected]) childTable {
	total, i, explained := 0, 0, 0
	for range some {
		total++
	}
	from, to, nav := p.paged("page", total)
	table := childTable{Heading: heading, Pages: nav}
	for c := range some {
		if i++; i > from {
			table.Rows = append(table.Rows, p.childRow(c.Path(), &explained))
		}
		if i == to {
			break
		}
	}
	return table
}
