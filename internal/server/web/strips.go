package web

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/selfware/selfware/supervisor/core"
)

// This file shows a large tree, with a small cell for each child instead of a row.

// Letters of the cells, which the script draws.
const (
	cellUp      = 'u'
	cellStopped = 's'
	cellWaiting = 'o'
	cellWatch   = 'w'
	cellAct     = 'a'
)

type stripTable struct {
	By    string
	Rows  []strip
	Most  int // cells in the longest strip, which gives the scale of all
	Pages pager
}

// strip is the workers of one supervisor or node.
type strip struct {
	link
	workerCounts
	Shape  shape
	Budget restartMeter

	runs   []byte // a count and a letter for each run of equal cells before the last
	letter byte
	length int
}

func (s *strip) addCell(letter byte) {
	if letter != s.letter && s.length > 0 {
		s.runs, s.length = append(strconv.AppendInt(s.runs, int64(s.length), 10), s.letter), 0
	}
	s.letter = letter
	s.length++
}

// Cells returns the cells in run-length encoding.
func (s strip) Cells() string {
	return string(s.runs) + strconv.Itoa(s.length) + string(rune(s.letter))
}

func (p *page) cellOf(c core.Inspected) (shape, byte) {
	s := shapeOfPhase(c.Phase())
	if reason, _ := c.NotReady(); reason != "" {
		s = shapeWaiting
	}
	s = s.worseOf(p.worst[c.Path()])
	switch s {
	case shapeUp:
		return s, cellUp
	case shapeStopped:
		return s, cellStopped
	case shapeWatch:
		return s, cellWatch
	case shapeAct:
		return s, cellAct
	}
	return s, cellWaiting
}

func (p *page) addLargeTreeBlocks(t *core.Tree, top core.Outline) {
	show := p.query.Get("show")
	var tabs []link
	for _, tab := range [][2]string{{"by supervisor", ""}, {"by node", "nodes"}, {"all children", "all"}} {
		tabs = append(tabs, link{Text: tab[0], URL: withQuery(p.path, "show", tab[1]), Current: show == tab[1]})
	}
	if show == "all" {
		p.addBlock("strips", stripSection{Tabs: tabs})
		p.addBlock("children", p.listChildren("Children", func(yield func(core.Inspected) bool) {
			for c := range top.Below.All() {
				if c.Worker() && !yield(c) {
					return
				}
			}
		}))
		return
	}
	table, troubled := p.buildStrips(t, top, show == "nodes")
	p.addBlock("strips", stripSection{Tabs: tabs, stripTable: table})
	p.addBlock("children", p.listChildren("Children with problems, or not up yet", slices.Values(troubled)))
}

type stripSection struct {
	Tabs []link
	stripTable
}

// buildStrips groups the workers into strips. It also returns the workers that have a problem or are not
// up yet, the worst first.
func (p *page) buildStrips(t *core.Tree, top core.Outline, byNode bool) (stripTable, []core.Inspected) {
	var rows []strip
	var troubled [3][]core.Inspected
	at, last := make(map[string]int), -1
	for c := range top.Below.All() {
		if !c.Worker() {
			continue
		}
		name := parentOf(c.Path())
		if byNode {
			name = p.v.Where()[c.Path()]
		}
		if last < 0 || rows[last].Text != name {
			if _, known := at[name]; !known {
				at[name], rows = len(rows), append(rows, strip{Text: name, Shape: shapeUp})
			}
			last = at[name]
		}
		s, letter := p.cellOf(c)
		p.countWorker(&rows[last].workerCounts, t, c, p.isLost(c.Node()))
		rows[last].addCell(letter)
		if letter != cellUp && letter != cellStopped {
			rows[last].Shape = rows[last].Shape.worseOf(s)
			troubled[s.severity()] = append(troubled[s.severity()], c)
		}
	}
	return p.labelStrips(t, rows, byNode), slices.Concat(troubled[2], troubled[1], troubled[0])
}

func (p *page) labelStrips(t *core.Tree, rows []strip, byNode bool) stripTable {
	table := stripTable{By: "supervisor"}
	if byNode {
		table.By = "node"
		slices.SortFunc(rows, func(a, b strip) int { return cmp.Compare(a.Text, b.Text) })
	}
	from, to, nav := p.paginate("strips", len(rows))
	table.Rows, table.Pages = rows[from:to], nav
	for i := range table.Rows {
		s := &table.Rows[i]
		table.Most = max(table.Most, s.All)
		switch {
		case !byNode:
			c, _ := t.Outline(s.Text, p.moment.Now)
			s.URL, s.Budget, s.Shape = withQuery(pathURL(s.Text), "show", "all"), restartMeter(c.Budget), p.shapeOf(c.Status).worseOf(s.Shape)
		case s.Text == "":
			s.Text, s.Shape = "on no node", shapeWaiting.worseOf(s.Shape)
		default:
			s.Text = p.names.Of(s.Text)
			s.URL = nodeURL(s.Text)
		}
	}
	return table
}
