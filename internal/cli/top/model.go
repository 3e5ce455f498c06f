package top

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/view"
)

// kind is the type of a screen. The first four are the tabs.
type kind int

const (
	problemsTab kind = iota
	treesTab
	nodesTab
	timeTab
	detailScreen // text at the top; below it the log of a worker, or else the subject's workers
	whyScreen    // only the text of detailScreen
	logScreen
	helpScreen
)

var tabNames = [...]string{"problems", "trees", "nodes", "timeline"}

// subject is what a row or a screen is about: a path or a node, a problem, or both.
type subject struct{ path, node, problem string }

// screen is a tab, or a view that the user has opened from a tab.
type screen struct {
	kind
	subject
	filter string
	sort   int

	// cursor is the index of the selected row in a list, where problems come before children. In a text
	// it is the first visible line, and in a log it is the distance from the end.
	cursor      int
	top         int    // the first row of the table that is visible
	followedRow string // the key of the row that the cursor follows; empty until the user moves the cursor

	content
	log logResult
}

type model struct {
	width, height  int
	readOnly, once bool

	tabs   [len(tabNames)]screen
	tab    int
	opened []*screen

	overview        view.Overview
	connectionError string // why the node does not answer; empty if it does

	typing bool // the user is typing the filter
	dialog *dialog
	shell  *shell
	notice string // shown until the next key press
	quit   bool
}

func newModel(readOnly bool) *model {
	m := &model{readOnly: readOnly}
	for i := range m.tabs {
		m.tabs[i].kind = kind(i)
	}
	return m
}

func (m *model) currentScreen() *screen {
	if n := len(m.opened); n > 0 {
		return m.opened[n-1]
	}
	return &m.tabs[m.tab]
}

// isLeaderless reports whether the node has no recent contact with a leader. Then its data may be out of
// date, and it cannot perform actions.
func (m *model) isLeaderless() bool { return m.overview.Leader == "" || m.overview.Age > 2*time.Second }

func (s *screen) isAboutWorker() bool { return s.page.Of != nil && !s.page.Of.Child.Supervisor }

func (s *screen) showsLog() bool {
	return s.kind == logScreen || s.kind == detailScreen && s.isAboutWorker()
}

func (s *screen) showsChildren() bool {
	return s.kind <= treesTab || s.kind == detailScreen && s.path+s.node != "" && !s.isAboutWorker()
}

func (s *screen) showsTable() bool { return s.kind <= timeTab || s.showsChildren() }

// sortOrder returns what the table is sorted by, or "" if it cannot be sorted.
func (s *screen) sortOrder() string {
	orders := []string{""}
	if s.kind == nodesTab {
		orders = []string{"worst", "name", "cpu", "memory", "children"}
	} else if s.showsChildren() {
		orders = []string{"worst", "cpu", "memory", "restarts", "newest", "tree"}
	}
	return orders[s.sort%len(orders)]
}

// listedProblems returns the problems that are rows of the current screen.
func (m *model) listedProblems() (list []view.Problem) {
	s := m.currentScreen()
	for _, p := range m.overview.Problems {
		if s.kind == problemsTab && matchesFilter(s.filter, p.Headline, p.Cause, p.Path, p.Node) {
			list = append(list, p)
		}
	}
	return list
}

// row is something that the cursor can be on.
type row struct {
	subject
	key   string
	index int
	cells func() line // a function, so that only visible rows are drawn
}

// loadedRows returns the rows that are loaded, and the total number of rows.
func (m *model) loadedRows() (rows []row, total int) {
	s, place := m.currentScreen(), 0
	add := func(key string, of subject, cells func() line) {
		rows = append(rows, row{of, key, place, cells})
		place++
	}
	for _, p := range m.listedProblems() {
		of := subject{path: cmp.Or(p.Culprit, p.Path), problem: p.ID}
		if of.path == "" {
			of.node = p.Node
		}
		add("problem "+p.ID, of, nil)
	}
	switch {
	case s.showsChildren():
		total, place = place+s.page.Total, place+s.offset
		for i := range s.page.Rows {
			r := &s.page.Rows[i]
			add(r.Child.Path, subject{path: r.Child.Path}, func() line { return m.childCells(r) })
		}
		return rows, total
	case s.kind == nodesTab:
		for _, n := range m.sortedNodeRows() {
			add(n.ID, subject{node: n.Name}, func() line { return m.nodeCells(n) })
		}
	case s.kind == timeTab:
		for i := range slices.Backward(s.events) {
			if e := &s.events[i]; matchesFilter(s.filter, e.Sentence, e.Path, e.Node, e.Verdict) {
				add(eventPosition(e), eventSubject(e), func() line { return m.eventCells(e) })
			}
		}
	}
	return rows, place
}

func eventPosition(e *apitype.Event) string { return fmt.Sprint(e.Index, ".", e.N) }

func eventSubject(e *apitype.Event) subject {
	if e.Path != "" {
		return subject{path: e.Path}
	}
	return subject{node: e.Node}
}

// selectedRow returns the row under the cursor. If there is none, it returns a row for the subject of
// the screen.
func (m *model) selectedRow() row {
	s := m.currentScreen()
	rows, _ := m.loadedRows()
	if i := slices.IndexFunc(rows, func(r row) bool { return r.index == s.cursor }); i >= 0 {
		return rows[i]
	}
	return row{subject: s.subject}
}

// clampCursor keeps the cursor on its row and scrolls it into view. It must be called after every
// change.
func (m *model) clampCursor() {
	s := m.currentScreen()
	switch {
	case s.kind == logScreen:
		s.cursor = max(0, min(s.cursor, maxLogLines))
		if s.log.asked.whole {
			s.cursor = max(0, min(s.cursor, len(m.drawLogLines())-m.bodyHeight()+1))
		}
	case !s.showsTable():
		s.cursor = max(0, min(s.cursor, len(m.drawSubjectText())-m.textHeight()))
	default:
		rows, total := m.loadedRows()
		if i := slices.IndexFunc(rows, func(r row) bool { return r.key == s.followedRow }); i >= 0 {
			s.cursor = rows[i].index
		}
		s.cursor = max(0, min(s.cursor, total-1))
		skip, room := len(m.listedProblems()), m.tableHeight()
		s.top = max(0, min(s.top, s.cursor-skip, total-skip-room), s.cursor-skip-room+1)
	}
}
