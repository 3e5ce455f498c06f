package web

import (
	"cmp"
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

// buildPathPage builds the page of a tree, a supervisor or a worker.
func (p *page) buildPathPage(path string) {
	t := p.v.Tree(tree.TreeName(path))
	if t == nil || !p.mayShow(path) {
		p.showNotFound("There is no tree " + tree.TreeName(path) + ", or you may not see it")
		return
	}
	c, ok := t.Outline(path, p.moment.Now)
	if !ok {
		p.showNotFound("The tree " + t.Name() + " has no " + path)
		return
	}
	p.Title = path
	h, n := p.pathHead(t, c), countWorkers(t, c.Below)
	if c.Supervisor {
		p.describeSupervisor(&h, t, c, n)
	} else {
		p.describeWorker(&h, t, c)
	}
	if c.Paused != nil {
		h.Lines = append(h.Lines, describePause(c.Paused.By, c.Paused.Why))
	}
	p.offerChildActions(&h, t, c, n)
	p.addBlock("head", h)
	p.addBlock("problems", p.listProblems(false, func(q *view.Problem) bool { return affectsPath(q, path) }))
	switch {
	case !c.Supervisor:
		p.addWorkerBlocks(t, c)
		return
	case n.All <= smallTree:
		p.addBlock("children", p.wholeTreeTable(c))
	default:
		p.addLargeTreeBlocks(t, c)
	}
	p.addBlock("why", p.latestEvents("path", path))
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
		return shapePaused.worseOf(p.worst[st.Path])
	}
	return shapeOfPhase(st.Phase).worseOf(p.worst[st.Path])
}

func (p *page) describeSupervisor(h *head, t *supervisor.Tree, c supervisor.Outline, n workerCounts) {
	if n.Wanted == 0 && c.Phase != tree.PhaseRunning {
		h.Headline += " is " + string(c.Phase)
	} else {
		h.Headline += fmt.Sprintf(" runs %s of %s", formatNumber(n.Up), formatChildCount(n.Wanted))
	}
	with := map[tree.Strategy]string{tree.OneForOne: "alone", tree.OneForAll: "with all its siblings", tree.RestForOne: "with the siblings listed after it"}
	if text, ok := with[c.Strategy]; ok {
		h.Lines = append(h.Lines, fmt.Sprintf("A child that crashes restarts %s (%s).", text, c.Strategy))
	}
	if idle := n.All - n.Wanted; idle > 0 && n.Wanted > 0 {
		h.Lines = append(h.Lines, "Stopped, finished or scheduled: "+formatChildCount(idle)+".")
	}
	if r, ok := t.Rollout(); ok && c.Path == t.Name() {
		switch r.Phase {
		case tree.RolloutHalted:
			p.offerAction(h, "Resume the update", "rollout-resume", c.Path)
			p.offerAction(h, "Roll back the update", "rollout-revert", c.Path)
		case tree.RolloutUpdating:
			p.offerAction(h, "Pause the update", "rollout-pause", c.Path)
			p.offerAction(h, "Roll back the update", "rollout-revert", c.Path)
		}
	}
}

// isDown reports whether a child in this phase stays down until an operator starts it.
func isDown(p tree.Phase) bool {
	return p == tree.PhaseFailed || p == tree.PhaseStopped || p == tree.PhaseFinished
}

// offerChildActions adds the actions that would change something.
func (p *page) offerChildActions(h *head, t *supervisor.Tree, c supervisor.Outline, n workerCounts) {
	down := isDown(c.Phase)
	_, job := t.Job(c.Path)
	found, exists := t.Find(c.Path)
	scalable := exists && c.Supervisor && c.Path != t.Name() && (found.Spec().Pool != nil || found.Spec().Replicas > 0 && p.v.Level() >= 2)
	for _, verb := range []struct {
		label string
		makes bool
	}{
		{"Start", down || c.Supervisor && n.Down > 0},
		{"Restart", !down && c.Phase != tree.PhaseScheduled},
		{"Move", !down && !job},
		{"Scale", scalable},
		{"Pause", !down && c.Paused == nil},
		{"Reset", c.Supervisor || c.Budget.Used > 0},
		{"Stop", c.Phase != tree.PhaseStopped && c.Phase != tree.PhaseFinished},
	} {
		if verb.makes {
			p.offerAction(h, verb.label, strings.ToLower(verb.label), c.Path)
		}
	}
	if c.Paused != nil && c.Paused.Path != "" {
		p.offerAction(h, "Resume", "resume", c.Paused.Path)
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
	Budget           restartMeter
	Note             string
}

// maxExplained limits the rows for which placement is run to explain why the child waits. That takes
// time while the state is locked.
const maxExplained = 5

func (p *page) childRow(path string, explained *int) childRow {
	c, _ := p.v.Tree(tree.TreeName(path)).Outline(path, p.moment.Now)
	row := childRow{Shape: p.shapeOf(c.Status), Path: path, Name: path, State: string(c.Phase), Budget: restartMeter(c.Budget)}
	if c.Supervisor {
		row.Note = string(c.Strategy)
		return row
	}
	row.Node, row.Age = p.names.Of(c.Node), p.formatAge(c.Since)
	u := p.usageOf(c.Status)
	if u != nil && u.Waiting == "" {
		row.CPU, row.Memory = fmt.Sprintf("%.2f", u.CPU), formatMemoryUsage(u)
	}
	if c.Phase != tree.PhaseRunning {
		reason := cmp.Or(view.StoppedBy(p.v.Tree(tree.TreeName(path)), path), c.Reason)
		row.Note = strings.TrimPrefix(p.sentenceForViewer(reason), path+" ")
	}
	if u != nil && u.Waiting != "" {
		row.Note = u.Waiting
	}
	if c.Phase == tree.PhasePending && *explained < maxExplained {
		*explained++
		if r, waits := decide.Explain(p.v, path); waits && r.Node == "" {
			row.Note = p.sentenceForViewer(r.Why)
		}
	}
	for i := 0; i < len(p.list.Problems) && row.Shape.severity() > 0; i++ {
		if q := &p.list.Problems[i]; row.Note == "" && strings.HasPrefix(q.Headline, path+" ") {
			row.Note = strings.TrimPrefix(q.Headline, path+" ")
		}
	}
	return row
}

// wholeTreeTable returns a row for everything below a supervisor, in start order.
func (p *page) wholeTreeTable(top supervisor.Outline) (table childTable) {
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
	from, to, nav := p.paginate("page", total)
	table := childTable{Heading: heading, Pages: nav}
	for c := range some {
		i++
		if i > from {
			table.Rows = append(table.Rows, p.childRow(c.Path(), &explained))
		}
		if i == to {
			break
		}
	}
	return table
}
