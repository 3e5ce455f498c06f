package web

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/supervisor/core"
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
	h, n := p.pathHead(t, c), p.countWorkers(t, c.Below)
	if c.Supervisor {
		describeSupervisor(&h, c, n)
	} else {
		p.describeWorker(&h, t, c)
	}
	if c.Paused != nil {
		h.Lines = append(h.Lines, describePause(c.Paused.By, c.Paused.Why))
	}
	p.offerChildActions(&h, t, c, n)
	p.addNamedPool(&h, t, c.Path)
	tab := p.addTreeTabs(&h, c.Path)
	p.addBlock("head", &h)
	updating := path == t.Name() && p.describeUpdate(t) != nil
	p.addBlock("problems", p.listProblems(false, func(q *view.Problem) bool {
		repeatsUpdateBlock := updating && q.Severity == view.Note && q.Path == path && (q.Kind == view.Updating || q.Kind == view.UpdateHalted)
		return affectsPath(q, path) && !repeatsUpdateBlock
	}))
	if updating {
		p.addUpdateBlock(t)
	}
	switch {
	case tab == revisionsTab:
		p.addRevisionsBlock(t)
	case tab == fileTab:
		p.addTreeFileBlock(t)
	case c.Supervisor:
		p.addSitesBlock(t, c.Path, pageSize)
		p.addSupervisorBlocks(t, c, n)
	default:
		p.addSitesBlock(t, c.Path, pageSize)
		p.addWorkerBlocks(t, c)
	}
}

// These are the values of the query parameter tab on the page of a tree.
const (
	revisionsTab = "revisions"
	fileTab      = "file"
)

// addTreeTabs adds the tabs to the headline of a tree, and returns the selected tab. A child has no tabs.
func (p *page) addTreeTabs(h *head, path string) (selected string) {
	if parentOf(path) != "" {
		return ""
	}
	selected = p.query.Get("tab")
	for _, tab := range [][2]string{{"Status", ""}, {"Revisions", revisionsTab}, {"Tree file", fileTab}} {
		h.Tabs = append(h.Tabs, link{Text: tab[0], URL: withQuery(pathURL(path), "tab", tab[1]), Current: selected == tab[1]})
	}
	return selected
}

func (p *page) addSupervisorBlocks(t *core.Tree, c core.Outline, n workerCounts) {
	if n.All <= smallTree {
		p.addBlock("diagram", p.drawTree(t, c.Below, maxBoxesOfTree))
		p.addServiceBlocks(t, c)
		p.addBlock("children", p.wholeTreeTable(c))
	} else {
		p.addLargeTreeBlocks(t, c)
		p.addServiceBlocks(t, c)
	}
	p.addBlock("why", p.latestEvents("path", c.Path))
}

// pathHead begins a headline with links to the supervisors above.
func (p *page) pathHead(t *core.Tree, c core.Outline) head {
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

// isStoppedByItsSupervisor reports whether a child is down only because another child has made their supervisor give up.
func (p *page) isStoppedByItsSupervisor(st tree.Status) bool {
	return st.Phase == tree.PhaseFailed && problems.StoppedBy(p.v.Tree(tree.TreeName(st.Path)), st.Path) != ""
}

func (p *page) shapeOf(st tree.Status) shape {
	if p.isStoppedByItsSupervisor(st) {
		return shapeStopped
	}
	if st.Paused != nil {
		return shapePaused.worseOf(p.worst[st.Path])
	}
	if st.NotReady != "" {
		return shapeWaiting.worseOf(p.worst[st.Path])
	}
	return shapeOfPhase(st.Phase).worseOf(p.worst[st.Path])
}

// isLost reports whether the leader has declared a node lost. The phase of its exclusive children stays "running" until its
// lease has expired.
func (p *page) isLost(nodeID string) bool {
	n := p.v.Roster().Node(nodeID)
	return n != nil && n.State != fsm.NodeAlive
}

func (p *page) isSuspect(nodeID string) bool {
	return p.moment.Reports.IsSuspect(p.v.Roster().Node(nodeID))
}

func (p *page) isUnreachable(nodeID string) bool { return p.isSuspect(nodeID) || p.isLost(nodeID) }

// describeState returns the state of a child in one or two words.
func (p *page) describeState(st tree.Status) string {
	switch {
	case p.isStoppedByItsSupervisor(st):
		return "stopped"
	case st.Phase != tree.PhaseRunning:
	case p.isUnreachable(st.Node):
		return "last seen"
	case st.NotReady != "":
		return "not ready"
	case st.Turn == tree.TurnTries:
		return "updating"
	case p.sleepOf(st).IsAsleep():
		return "asleep"
	}
	return string(st.Phase)
}

func describeSupervisor(h *head, c core.Outline, n workerCounts) {
	if n.Wanted == 0 && c.Phase != tree.PhaseRunning {
		h.Headline += " is " + string(c.Phase)
	} else {
		h.Headline += fmt.Sprintf(" runs %s of %s", textutil.Number(n.Up), formatChildCount(n.Wanted))
	}
	if n.Asleep > 0 {
		h.Headline += ", and " + textutil.LargeCount(n.Asleep, "is asleep", "are asleep")
	}
	with := map[tree.Strategy]string{tree.OneForOne: "alone", tree.OneForAll: "with all its siblings", tree.RestForOne: "with the siblings listed after it"}
	if text, ok := with[c.Strategy]; ok {
		condition := "If a child crashes"
		if hasOnlySupervisors(c.Below) {
			condition = "If a group of children keeps failing"
		}
		h.Lines = append(h.Lines, condition+", it restarts "+text+".")
	}
	if idle := n.All - n.Wanted; idle > 0 && n.Wanted > 0 {
		h.Lines = append(h.Lines, "Stopped, finished or scheduled: "+formatChildCount(idle)+".")
	}
}

func hasOnlySupervisors(parent core.Inspected) bool {
	for i := range parent.Len() {
		if child := parent.Child(i); child.Worker() || hasInstances(child) {
			return false
		}
	}
	return parent.Len() > 0
}

// isDown reports whether a child in this phase stays down until an operator starts it.
func isDown(p tree.Phase) bool {
	return p == tree.PhaseFailed || p == tree.PhaseStopped || p == tree.PhaseFinished
}

// offerChildActions adds the actions that would change something.
func (p *page) offerChildActions(h *head, t *core.Tree, c core.Outline, n workerCounts) {
	down := isDown(c.Phase)
	_, job := t.Job(c.Path)
	found, exists := t.Find(c.Path)
	isInnerSupervisor := exists && c.Supervisor && c.Path != t.Name()
	scalable := isInnerSupervisor && !found.Spec().IsNamedPool() && (found.Spec().Pool != nil || found.Spec().Replicas > 0)
	for _, verb := range []struct {
		label string
		makes bool
	}{
		{"Start", down || c.Supervisor && n.Down > 0},
		{"Restart", !down && c.Phase != tree.PhaseScheduled},
		{"Move", !down && !job && (!c.Supervisor || n.All > n.Down)},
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
	Depth, Revision  int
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
	row := childRow{Shape: p.shapeOf(c.Status), Path: path, Name: path, State: p.describeState(c.Status), Budget: restartMeter(c.Budget)}
	if c.Supervisor {
		row.Note = describeStrategy(c.Strategy)
		return row
	}
	row.Node, row.Age, row.Revision = p.names.Of(c.Node), p.formatAge(c.Since), c.Revision
	u := p.usageOf(c.Status)
	if u != nil && u.Waiting == "" {
		row.CPU, row.Memory = fmt.Sprintf("%.2f", u.CPU), formatMemoryUsage(u)
	}
	if c.Phase != tree.PhaseRunning {
		reason := cmp.Or(problems.StoppedBy(p.v.Tree(tree.TreeName(path)), path), c.Reason)
		row.Note = strings.TrimPrefix(p.sentenceForViewer(reason), path+" ")
	}
	switch {
	case p.isSuspect(p.v.Where()[path]):
		row.Note = "its node is suspect"
	case c.StandIn:
		row.Note = "stand-in"
	case u != nil && u.Waiting != "":
		row.Note = u.Waiting
	case waitsForEarlierChildren(c):
		row.Note = "waits for the children that start before it"
	case c.Phase == tree.PhaseStarting && c.Below.Spawned():
		row.Note = "has started, but is not up yet"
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
func (p *page) wholeTreeTable(top core.Outline) (table childTable) {
	table.Heading = "Children"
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
func (p *page) listChildren(heading string, some iter.Seq[core.Inspected]) childTable {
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

// addServiceBlocks lists the dependencies, ports, jobs and volumes at or below a child. An empty list gets no block.
func (p *page) addServiceBlocks(t *core.Tree, c core.Outline) {
	addTable(p, "dependencies", p.dependenciesOf(t, c.Below), p.describeDependency)
	var addresses []tree.Address
	for _, a := range t.Addresses() {
		_, exists := t.Find(a.Path) // a pool has addresses for more instances than it has now
		if exists && (paths.Selects(c.Path, a.Path) || a.Serves(c.Path)) {
			addresses = append(addresses, a)
		}
	}
	p.addPortsBlock(addresses, p.v.Nodes())
	jobs := slices.DeleteFunc(slices.Collect(t.Jobs()), func(j core.Job) bool { return !paths.Selects(c.Path, j.Path()) })
	addTable(p, "jobs", jobs, p.describeJob)
	p.addVolumesBlock(c.Path)
}
