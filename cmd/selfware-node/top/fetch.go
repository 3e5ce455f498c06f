package top

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/view"
)

const (
	// readTimeout is how long a node may take before it counts as gone.
	readTimeout = 5 * time.Second
	// spareRows are loaded before and after the visible ones, so that scrolling waits for nothing.
	spareRows = 10

	maxRows, maxEvents      = 1000, 1000
	maxLogLines, maxLogText = 1000, 2000
)

// query is what a screen needs of the node.
type query struct {
	children      api.ChildQuery // none without a limit
	why           string
	nodes, events bool
}

// content is the answer to a query.
type content struct {
	asked   query
	loaded  bool
	missing string // why there is none

	page     api.ChildPage
	offset   int
	why      api.Why
	nodeList []api.NodeStatus
	usage    []api.NodeUsage
	events   []api.Event // oldest first
}

func (m *model) query() query {
	s := m.screen()
	q := query{nodes: s.kind == nodesTab || s.node != "", events: s.kind == timeTab}
	if s.kind != logScreen {
		q.why = s.path
	}
	if s.showsChildren() {
		q.children = api.ChildQuery{
			Path: s.path, Node: s.node, Filter: s.filter, Sort: s.order(), Supervisors: s.kind == treesTab,
			Offset: max(0, s.top/spareRows-1) * spareRows, Limit: min(m.height+2*spareRows, maxRows),
		}
	} else if s.path != "" {
		q.children = api.ChildQuery{Path: s.path, Limit: 1}
	}
	return q
}

// fetch asks the node's own replica. had are the events that the screen has already.
func fetch(ctx context.Context, cl *client.Client, q query, had []api.Event) (o view.Overview, c content, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	c, cl = content{asked: q, loaded: true, offset: q.children.Offset}, cl.Stale()
	if o, err = cl.Problems(ctx); err != nil {
		return o, c, err
	}
	if q.nodes || o.Leader == "" {
		c.nodeList, err = cl.Nodes(ctx)
	}
	if q.nodes && err == nil {
		c.usage, err = cl.MachineUsage(ctx)
	}
	if q.children.Limit > 0 && err == nil {
		c.page, err = cl.Children(ctx, q.children)
	}
	if q.why != "" && err == nil {
		c.why, err = cl.Why(ctx, q.why)
	}
	if q.events && err == nil {
		c.events, err = newEvents(ctx, cl, had, o.Index)
	}
	if o.Leader == "" {
		c.doubt(&c.why.Child)
		for i := range c.page.Rows {
			c.doubt(&c.page.Rows[i].Child)
		}
	}
	if hasStatus(err, http.StatusNotFound) {
		c.missing, err = err.Error(), nil
	}
	return o, c, err
}

func hasStatus(err error, status int) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status == status
}

// doubt takes back what nobody can know without a leader.
func (c *content) doubt(child *api.ChildStatus) {
	one := []api.ChildStatus{*child}
	show.Doubt(c.nodeList, []api.TreeStatus{{Children: one}})
	*child = one[0]
}

// newEvents asks only for what has happened since, unless that is too much or the index has gone back.
func newEvents(ctx context.Context, cl *client.Client, had []api.Event, index uint64) ([]api.Event, error) {
	if n := len(had); n > 0 && had[n-1].Index <= index {
		more, err := cl.Events(ctx, position(&had[n-1]), maxEvents)
		if len(more) < maxEvents && !hasStatus(err, http.StatusGone) {
			return slices.Concat(had[max(0, n+len(more)-maxEvents):], more), err
		}
	}
	return cl.Events(ctx, "", maxEvents)
}

// take keeps an answer. After an error the last one stays on the screen.
func (m *model) take(s *screen, o view.Overview, c content, err error) {
	if err != nil {
		m.lost, s.asked = err.Error(), c.asked
		return
	}
	m.lost, m.overview, s.content = "", o, c
}

// logQuery asks for the end of a log. It is not followed, so a program that writes much costs no more than
// another. While the reader has scrolled back it is whole, and is not asked again.
type logQuery struct {
	path, text string
	lines      int
	whole      bool
}

type output struct {
	asked logQuery
	lines []api.LogLine
	err   error
}

func (m *model) logQuery() logQuery {
	s := m.screen()
	if s.kind == logScreen && s.cursor > 0 {
		return logQuery{s.path, s.filter, maxLogLines, true}
	}
	return logQuery{s.path, s.filter, m.height, false}
}

func fetchLog(ctx context.Context, cl *client.Client, q logQuery) output {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	out, opt := output{asked: q}, client.LogOptions{Last: q.lines, Details: true}
	if q.text != "" {
		opt.Grep = "(?i)" + regexp.QuoteMeta(q.text)
	}
	out.err = cl.Stale().Logs(ctx, q.path, opt, func(l api.LogLine) error {
		if len(l.Text) > maxLogText {
			l.Text = l.Text[:maxLogText] + "…"
		}
		out.lines = append(out.lines[max(0, len(out.lines)+1-q.lines):], l)
		return nil
	})
	return out
}

// takeLog keeps the last lines if their node is gone, since they may tell why.
func (s *screen) takeLog(out output) {
	if out.err != nil && out.lines == nil {
		out.lines = s.log.lines
	}
	s.log = out
}
