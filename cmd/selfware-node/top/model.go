package top

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/view"
)

// kind is a sort of screen. The first four are the tabs.
type kind int

const (
	problemsTab kind = iota
	treesTab
	nodesTab
	timeTab
	detailScreen // text above; below, the log of a worker or the workers of anything else
	whyScreen    // that text alone
	logScreen
	helpScreen
)

var tabNames = [...]string{"problems", "trees", "nodes", "time line"}

// subject is what a row or a screen is about: a path or a node, or the problem that led there, or both.
type subject struct{ path, node, problem string }

// screen is one tab, or something that was opened.
type screen struct {
	kind
	subject
	filter string
	sort   int

	// cursor counts the rows of a list, in which problems come before children. In a text it is the
	// first line, and in a log the distance from the end.
	cursor int
	top    int    // the first row of the table that is visible
	held   string // the key of the row that the cursor follows; empty until it is moved

	content
	log output
}

type model struct {
	width, height  int
	readOnly, once bool

	tabs   [len(tabNames)]screen
	tab    int
	opened []*screen

	overview view.Overview
	lost     string // why the node does not answer; empty if it does

	typing bool // the filter
	dialog *dialog
	notice string // until the next key
	quit   bool
}

func newModel(readOnly bool) *model {
	m := &model{readOnly: readOnly}
	for i := range m.tabs {
		m.tabs[i].kind = kind(i)
	}
	return m
}

func (m *model) screen() *screen {
	if n := len(m.opened); n > 0 {
		return m.opened[n-1]
	}
	return &m.tabs[m.tab]
}

// leaderless: what the node knows may be out of date, and nothing can be changed through it.
func (m *model) leaderless() bool { return m.overview.Leader == "" || m.overview.Age > 2*time.Second }

func (s *screen) ofWorker() bool { return s.page.Of != nil && !s.page.Of.Child.Supervisor }

func (s *screen) showsLog() bool {
	return s.kind == logScreen || s.kind == detailScreen && s.ofWorker()
}

func (s *screen) showsChildren() bool {
	return s.kind <= treesTab || s.kind == detailScreen && s.path+s.node != "" && !s.ofWorker()
}

func (s *screen) showsTable() bool { return s.kind <= timeTab || s.showsChildren() }

// order is what the table is sorted by; empty if it cannot be sorted.
func (s *screen) order() string {
	orders := []string{""}
	if s.kind == nodesTab {
		orders = []string{"worst", "name", "cpu", "memory", "children"}
	} else if s.showsChildren() {
		orders = []string{"worst", "cpu", "memory", "restarts", "newest", "tree"}
	}
	return orders[s.sort%len(orders)]
}

// problems returns those that are rows of this screen.
func (m *model) problems() (list []view.Problem) {
	s := m.screen()
	for _, p := range m.overview.Problems {
		if s.kind == problemsTab && matches(s.filter, p.Headline, p.Cause, p.Path, p.Node) {
			list = append(list, p)
		}
	}
	return list
}

// row is something that the cursor can be on.
type row struct {
	subject
	key   string
	place int
	cells func() line // only visible rows are drawn
}

// rows returns those that are loaded, and the number of all.
func (m *model) rows() (rows []row, total int) {
	s, place := m.screen(), 0
	add := func(key string, of subject, cells func() line) {
		rows = append(rows, row{of, key, place, cells})
		place++
	}
	for _, p := range m.problems() {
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
		for _, n := range m.nodes() {
			add(n.ID, subject{node: n.Name}, n.cells)
		}
	case s.kind == timeTab:
		for i := range slices.Backward(s.events) {
			if e := &s.events[i]; matches(s.filter, e.Sentence, e.Path, e.Node, e.Verdict) {
				add(position(e), subjectOf(e), func() line { return m.eventCells(e) })
			}
		}
	}
	return rows, place
}

func position(e *api.Event) string { return fmt.Sprint(e.Index, ".", e.N) }

func subjectOf(e *api.Event) subject {
	if e.Path != "" {
		return subject{path: e.Path}
	}
	return subject{node: e.Node}
}

// selected returns the row under the cursor; without one, the subject of the screen.
func (m *model) selected() row {
	s := m.screen()
	rows, _ := m.rows()
	if i := slices.IndexFunc(rows, func(r row) bool { return r.place == s.cursor }); i >= 0 {
		return rows[i]
	}
	return row{subject: s.subject}
}

// settle keeps the cursor on its row and in sight, after anything has changed.
func (m *model) settle() {
	s := m.screen()
	switch {
	case s.kind == logScreen:
		s.cursor = max(0, min(s.cursor, maxLogLines))
		if s.log.asked.whole {
			s.cursor = max(0, min(s.cursor, len(m.logLines())-m.room()+1))
		}
	case !s.showsTable():
		s.cursor = max(0, min(s.cursor, len(m.text())-m.textRoom()))
	default:
		rows, total := m.rows()
		if i := slices.IndexFunc(rows, func(r row) bool { return r.key == s.held }); i >= 0 {
			s.cursor = rows[i].place
		}
		s.cursor = max(0, min(s.cursor, total-1))
		skip, room := len(m.problems()), m.tableRoom()
		s.top = max(0, min(s.top, s.cursor-skip, total-skip-room), s.cursor-skip-room+1)
	}
}
