package web

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// These limit the home page, so that its size does not depend on the size of the cluster.
const (
	maxHomeCards   = 12  // of trees, and of nodes
	maxBoxesOfHome = 120 // in the diagrams of all trees
	maxChips       = 16  // on the card of a node
)

// recentMove is how long the home page says where a child has come from.
const recentMove = 2 * time.Minute

func (p *page) buildHomePage() {
	list := p.listProblems(true, func(*view.Problem) bool { return true })
	o := &p.list
	list.More = o.Act + o.Watch + o.Notes - len(o.Problems)
	if o.Act+o.Watch == 0 {
		list.Calm = o.Sentence
		if !o.LastChange.IsZero() {
			list.Changed = view.Span(o.Now.Sub(o.LastChange))
		}
	}
	p.addBlock("problems", list)
	p.addSitesBlock(nil, "", maxHomeSites)
	p.addBlock("trees", p.buildTreeCards())
	p.addBlock("nodes", p.buildNodeCards())
	p.addBlock("hour", p.lastHourChart())
}

type treeCards struct {
	Cards []treeCard
	More  int
}

type treeCard struct {
	Summary treeRow
	Update  *updateProgress
	Diagram diagram
}

func (p *page) buildTreeCards() (all treeCards) {
	names := p.treeNamesWorstFirst()
	shown := min(len(names), maxHomeCards)
	all.More = len(names) - shown
	for _, row := range p.treeRows(names[:shown]) {
		t := p.v.Tree(row.Name)
		all.Cards = append(all.Cards, treeCard{row, p.describeUpdate(t), p.drawTree(t, t.Root(), min(maxBoxesOfTree, maxBoxesOfHome/shown))})
	}
	return all
}

type nodeCards struct {
	Cards []nodeCard
	More  int
}

type nodeCard struct {
	Summary nodeRow
	Chips   []chip
	More    int // children without a chip
	// Departed are the children that have recently moved away.
	Departed []chip
}

// chip is a child on the card of a node. On a node with many children, it stands for all children of one tree.
type chip struct {
	Shape shape
	Path  string
	Count int    // 0 for a single child
	Move  string // "from n1" or "to n2"
}

// buildNodeCards shows the nodes with the worst problems. It sorts them by name, so that a card stays in its place
// when its node fails.
func (p *page) buildNodeCards() (all nodeCards) {
	rows := p.nodeRowsWorstFirst()
	shown := rows[:min(len(rows), maxHomeCards)]
	slices.SortStableFunc(shown, func(a, b nodeRow) int { return cmp.Compare(a.Name, b.Name) })
	all = nodeCards{Cards: make([]nodeCard, len(shown)), More: len(rows) - len(shown)}
	byID := make(map[string]*nodeCard)
	for i, row := range shown {
		all.Cards[i].Summary = row
		byID[row.id] = &all.Cards[i]
	}
	for _, name := range p.treeNamesWorstFirst() {
		for c := range p.v.Tree(name).Inspect() {
			if card := byID[c.Node()]; card != nil && p.isPlaced(c) {
				p.addChip(card, name, c)
			}
		}
	}
	p.markRecentMoves(byID)
	return all
}

func (p *page) addChip(card *nodeCard, treeName string, c core.Inspected) {
	s, _ := p.cellOf(c)
	switch last := len(card.Chips) - 1; {
	case card.Summary.Children <= maxChips:
		card.Chips = append(card.Chips, chip{Shape: s, Path: c.Path()})
	case last >= 0 && card.Chips[last].Path == treeName:
		card.Chips[last].Count++
		card.Chips[last].Shape = card.Chips[last].Shape.worseOf(s)
	case len(card.Chips) < maxChips:
		card.Chips = append(card.Chips, chip{Shape: shapeUp.worseOf(s), Path: treeName, Count: 1})
	default:
		card.More++
	}
}

// markRecentMoves notes the last move of each child on the cards of its previous node and its current node. It
// looks for any decision on another node, because a child that restarts with a sibling moves without a VerdictMove.
func (p *page) markRecentMoves(cardsByID map[string]*nodeCard) {
	seen := make(map[string]bool)
	for r := range p.recordsSince(p.list.Now.Add(-recentMove)) {
		d := r.Decision
		if d == nil || d.Verdict == tree.VerdictUp || d.Node == "" || seen[d.Path] {
			continue
		}
		current := p.v.Where()[d.Path]
		if current == "" || current == d.Node {
			continue
		}
		seen[d.Path] = true
		if card := cardsByID[d.Node]; card != nil && len(card.Departed) < maxChips {
			card.Departed = append(card.Departed, chip{Path: d.Path, Move: "to " + p.names.Of(current)})
		}
		if card := cardsByID[current]; card != nil {
			if i := slices.IndexFunc(card.Chips, func(c chip) bool { return c.Path == d.Path }); i >= 0 {
				card.Chips[i].Move = "from " + p.names.Of(d.Node)
			}
		}
	}
}
