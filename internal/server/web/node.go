package web

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// notMeasured is shown in place of a value that was not measured.
const notMeasured = "–"

type nodeRow struct {
	id            string
	Shape         shape
	Name          string
	State         string // empty if there is nothing to say
	Away          bool
	Since         stamp
	Children      int
	CPU, Memory   gauge
	Stalled, Disk string
}

// gauge shows how much of a node's capacity is used and reserved, as text and as percentages for its bar.
type gauge struct {
	Used, Reserved, Capacity, Unit string
	UsedPercent, ReservedPercent   int
}

// newGauge returns a gauge. A capacity of 0 is unknown, and so is the use unless it is measured.
func newGauge(used, reserved, capacity float64, unit string, measured bool) gauge {
	g := gauge{Reserved: formatMeasurement(reserved), Unit: unit, UsedPercent: percentOf(used, capacity), ReservedPercent: percentOf(reserved, capacity)}
	if measured {
		g.Used = formatMeasurement(used)
	}
	if capacity > 0 {
		g.Capacity = formatMeasurement(capacity)
	}
	return g
}

// IsNearlyFull reports whether the bar has the colour of a warning.
func (g gauge) IsNearlyFull() bool { return g.UsedPercent >= 90 }

func (p *page) nodeRow(n *fsm.Node) nodeRow {
	const gib = 1 << 30
	reserved, m := p.v.Used(n.ID), p.usage[n.ID].Machine
	row := nodeRow{
		id: n.ID, Shape: shapeUp, Name: n.Name, Children: reserved.Children, Stalled: notMeasured, Disk: notMeasured,
		CPU:    newGauge(m.CPU, float64(reserved.CPU)/1000, float64(n.CPU)/1000, "cores", m.Cores > 0),
		Memory: newGauge(float64(m.Memory)/gib, float64(reserved.Memory)/gib, float64(n.Memory)/gib, "GiB", m.Cores > 0),
	}
	switch {
	case n.State == fsm.NodeGone:
		row.Shape, row.State, row.Away = shapeStopped, "has left", true
	case n.State == fsm.NodeDown:
		row.Shape, row.State, row.Away, row.Since = shapeWatch, "is unreachable", true, p.formatTime(p.wallTime(n.Since))
	case p.isSuspect(n.ID):
		row.Shape, row.State, row.Away = shapeWatch, "is suspect", true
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
	if m.Cores > 0 {
		row.Stalled = fmt.Sprintf("%.0f %%", 100*m.Pressure)
	}
	if m.DiskWrites > 0 {
		row.Disk = formatMeasurement(1000*m.DiskP99) + " ms"
	}
	return row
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
	p.addBlock("facts", p.nodeFacts(n))
	if !row.Away {
		p.addNodeCharts(n)
		p.addBlock("node-list", nodeList{Rows: []nodeRow{row}})
		p.addPortsBlock(p.publishedPorts(), []*fsm.Node{n})
	}
	p.addBlock("children", p.listChildren("Children", func(yield func(core.Inspected) bool) {
		for _, name := range p.treeNames() {
			for c := range p.v.Tree(name).Inspect() {
				if c.Node() == n.ID && p.isPlaced(c) && !yield(c) {
					return
				}
			}
		}
	}))
	p.addBlock("why", p.latestEvents("node", n.Name))
}

// isPlaced reports whether a child is on the node c.Node now. Otherwise that is only where it last ran.
func (p *page) isPlaced(c core.Inspected) bool {
	return c.Worker() && (c.Phase() == tree.PhaseRunning || p.v.Where()[c.Path()] != "")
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

func (p *page) nodeFacts(n *fsm.Node) []fact {
	role := ""
	switch voters := p.moment.Reports.Voters; {
	case n.IsUntrusted():
		role = "untrusted worker node"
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
	return withoutEmptyFacts([]fact{
		{"Role", role, false}, {"Address", n.Address, true}, {"Version", n.Version, false}, {"Id", n.ID, true},
		{"Labels", strings.Join(labels, ", "), false}, {"Health", n.Health.Reason, false},
	})
}
