package web

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// notMeasured is shown in place of a value that was not measured.
const notMeasured = "–"

type nodeRow struct {
	Shape    shape
	Name     string
	State    string // empty if there is nothing to say
	Away     bool
	Since    stamp
	Children int
	// CPU and Memory each hold three values: used, reserved and capacity.
	CPU, Memory   [3]string
	Stalled, Disk string
}

func (p *page) nodeRow(n *fsm.Node) nodeRow {
	reserved := p.v.Used(n.ID)
	row := nodeRow{
		Shape: shapeUp, Name: n.Name, Children: reserved.Children, Stalled: notMeasured, Disk: notMeasured,
		CPU: [3]string{notMeasured, formatMeasurement(float64(reserved.CPU) / 1000), notMeasured}, Memory: [3]string{notMeasured, formatGiB(reserved.Memory), notMeasured},
	}
	switch {
	case n.State == fsm.NodeGone:
		row.Shape, row.State, row.Away = shapeStopped, "has left", true
	case n.State == fsm.NodeDown:
		row.Shape, row.State, row.Away, row.Since = shapeWatch, "is unreachable", true, p.formatTime(p.wallTime(n.Since))
	case p.moment.Reports.Silent[n.ID]:
		row.Shape, row.State, row.Away = shapeWatch, "is unreachable", true
	case n.Draining || n.Stopping:
		row.Shape, row.State = shapeStopped, "is drained"
	case n.Paused != nil:
		row.Shape, row.State = shapePaused, "is paused"
	case n.ID == p.moment.Reports.Leader:
		row.State = "leads"
	}
	for i := range p.list.Problems {
		if q := &p.list.Problems[i]; q.Node == n.Name && q.Path == "" {
			row.Shape = row.Shape.worseOf(shape(q.Severity))
		}
	}
	if n.CPU > 0 && n.Memory > 0 {
		row.CPU[2], row.Memory[2] = formatMeasurement(float64(n.CPU)/1000), formatGiB(n.Memory)
	}
	if m := p.usage[n.ID].Machine; m.Cores > 0 {
		row.CPU[0], row.Memory[0], row.Stalled = formatMeasurement(m.CPU), formatGiB(m.Memory), fmt.Sprintf("%.0f %%", 100*m.Pressure)
		if m.DiskWrites > 0 {
			row.Disk = formatMeasurement(1000*m.DiskP99) + " ms"
		}
	}
	return row
}

// nodeDetails is the block with the facts about a node.
type nodeDetails struct {
	Facts [][2]string
	Nodes []nodeRow
}

func (p *page) buildNodePage(name string) {
	n, err := p.v.Node(name)
	if err != nil {
		p.showNotFound("There is no node " + name)
		return
	}
	p.Title = n.Name
	row := p.nodeRow(n)
	p.addBlock("head", p.nodeHead(n, row))
	p.addBlock("problems", p.listProblems(false, func(q *view.Problem) bool { return q.Node == n.Name }))
	p.addBlock("machine", nodeDetails{Facts: p.nodeFacts(n), Nodes: []nodeRow{row}})
	p.addBlock("children", p.listChildren("Children", func(yield func(supervisor.Inspected) bool) {
		for _, name := range p.treeNames() {
			for c := range p.v.Tree(name).Inspect() {
				if c.Node() == n.ID && (c.Phase() == tree.PhaseRunning || p.v.Where()[c.Path()] == n.ID) && !yield(c) {
					return
				}
			}
		}
	}))
	p.addBlock("why", p.latestEvents("node", n.Name))
}

func (p *page) nodeHead(n *fsm.Node, row nodeRow) head {
	h := head{Shape: row.Shape, Headline: n.Name + " has " + formatChildCount(row.Children)}
	switch {
	case row.Away:
		h.Headline = n.Name + " " + row.State
	case row.State != "":
		h.Headline = fmt.Sprintf("%s %s, and has %s", n.Name, row.State, formatChildCount(row.Children))
	}
	switch {
	case n.State != fsm.NodeAlive:
		h.Lines = []string{fmt.Sprintf("%s ago: %s", p.formatAge(n.Since), withFullStop(p.sentenceForViewer(textutil.PastNodeLoss(n.Reason))))}
	case !row.Away:
		h.Lines = []string{"It has been up for " + p.formatAge(n.Since) + "."}
	}
	if n.Paused != nil {
		h.Lines = append(h.Lines, describePause(n.Paused.By, n.Paused.Why)+" The pause expires in "+view.Span(n.Paused.Until-p.moment.Now)+".")
	}
	if n.State == fsm.NodeGone || !p.mayOffer("drain") {
		return h
	}
	if n.Draining {
		p.offerAction(&h, "Undrain", "undrain", n.Name)
	} else {
		p.offerAction(&h, "Drain", "drain", n.Name)
	}
	if n.Paused != nil {
		p.offerAction(&h, "Resume", "resume-node", n.Name)
	} else {
		p.offerAction(&h, "Pause", "pause-node", n.Name)
	}
	return h
}

func describePause(by, why string) string {
	return withFullStop(strings.TrimSuffix("Paused by "+by+": "+why, ": "))
}

func (p *page) nodeFacts(n *fsm.Node) [][2]string {
	role := ""
	switch voters := p.moment.Reports.Voters; {
	case n.Worker:
		role = "worker node"
	case slices.Contains(voters, n.ID):
		role = "voter"
	case len(voters) > 0:
		role = "member without a vote"
	}
	var labels []string
	for _, key := range slices.Sorted(maps.Keys(n.Labels)) {
		labels = append(labels, key+"="+n.Labels[key])
	}
	facts := [][2]string{
		{"role", role}, {"address", n.Address}, {"version", n.Version}, {"id", n.ID},
		{"labels", strings.Join(labels, ", ")}, {"health", n.Health.Reason},
	}
	return slices.DeleteFunc(facts, func(f [2]string) bool { return f[1] == "" })
}
