package web

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file builds the pages that list all trees and all nodes.

const (
	treesPath = "/ui/trees"
	nodesPath = "/ui/nodes"
)

type treeList struct {
	Rows   []treeRow
	Pages  pager
	Period string // as in treeRow
}

type nodeList struct {
	Heading string
	Rows    []nodeRow
	Pages   pager
}

func (p *page) buildTreeListPage() {
	p.Title = "trees"
	names := p.treeNamesWorstFirst()
	from, to, nav := p.paginate("page", len(names))
	p.addBlock("tree-list", treeList{p.treeRows(names[from:to]), nav, p.describeCountedPeriod()})
}

func (p *page) buildNodeListPage() {
	p.Title = "nodes"
	rows := p.nodeRowsWorstFirst()
	from, to, nav := p.paginate("page", len(rows))
	p.addBlock("node-list", nodeList{"Nodes", rows[from:to], nav})
}

func (p *page) treeNamesWorstFirst() []string {
	names := p.treeNames()
	slices.SortStableFunc(names, func(a, b string) int { return p.worst[b].severity() - p.worst[a].severity() })
	return names
}

func (p *page) nodeRowsWorstFirst() (rows []nodeRow) {
	for _, n := range p.v.Nodes() {
		if n.State != fsm.NodeGone || n.Unfenced() {
			rows = append(rows, p.nodeRow(n))
		}
	}
	slices.SortStableFunc(rows, func(a, b nodeRow) int { return b.Shape.severity() - a.Shape.severity() })
	return rows
}

type treeRow struct {
	Shape shape
	Name  string
	workerCounts
	Revision int
	Crashes  int
	Period   string // in which the crashes were counted
	Bars     string // an SVG path
}

// workerCounts counts the workers that are running, that are asleep, that should run, that are down, and all workers.
type workerCounts struct{ Up, Asleep, Wanted, Down, All int }

func (p *page) countWorker(n *workerCounts, t *core.Tree, c core.Inspected, isUnreachable bool) {
	if !c.Worker() || t.IsExtra(c) {
		return
	}
	n.All++
	if c.Wanted() {
		n.Wanted++
	}
	switch {
	case isDown(c.Phase()):
		n.Down++
	case c.Phase() != tree.PhaseRunning || isUnreachable:
	case nodereport.FindSleep(p.usage[c.Node()].Sleep, c.Path(), uint64(c.Epoch())).IsAsleep():
		n.Asleep++
	default:
		n.Up++
	}
}

func (p *page) countWorkers(t *core.Tree, top core.Inspected) (n workerCounts) {
	for c := range top.All() {
		p.countWorker(&n, t, c, p.isUnreachable(c.Node()))
	}
	return n
}

// crashBars counts the crashes of an hour, in steps of five minutes.
type crashBars [12]int

func (b *crashBars) svgPath(most int) (d string, sum int) {
	var out strings.Builder
	for i, n := range b {
		height := 1
		sum += n
		if n > 0 {
			height = 3 + 13*n/most
		}
		fmt.Fprintf(&out, "M%d 16h5v-%dh-5z", 7*i, height)
	}
	return out.String(), sum
}

func (p *page) treeRows(names []string) (rows []treeRow) {
	crashes, most := make(map[string]*crashBars), 1
	for _, name := range names {
		crashes[name] = new(crashBars)
	}
	for r := range p.recordsSince(p.list.Now.Add(-time.Hour)) {
		if d := r.Decision; d != nil && isCrash(d) {
			if b := crashes[tree.TreeName(d.Path)]; b != nil {
				ago := int(p.list.Now.Sub(time.UnixMilli(r.Wall)) / (5 * time.Minute))
				step := &b[len(b)-1-max(0, min(ago, len(b)-1))]
				*step++
				most = max(most, *step)
			}
		}
	}
	for _, name := range names {
		root, _ := p.v.Tree(name).Outline(name, p.moment.Now)
		row := treeRow{Shape: p.shapeOf(root.Status), Name: name, Revision: p.v.Tree(name).Version(), workerCounts: p.countWorkers(p.v.Tree(name), root.Below)}
		row.Period = p.describeCountedPeriod()
		row.Bars, row.Crashes = crashes[name].svgPath(most)
		rows = append(rows, row)
	}
	return rows
}

// isCrash reports whether a decision is the reaction to the crash of its own worker.
func isCrash(d *tree.Decision) bool {
	reacts := d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove || d.Verdict == tree.VerdictEscalate || d.Verdict == tree.VerdictFail
	return reacts && (d.Cause.Kind == tree.CauseCrash || d.Cause.Kind == tree.CauseOOM)
}
