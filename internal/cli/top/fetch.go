package top

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/view"
)

const (
	// readTimeout is how long a node may take to answer before it counts as unreachable.
	readTimeout = 5 * time.Second
	// spareRows is the number of rows that are loaded before and after the visible rows, so that
	// scrolling does not wait.
	spareRows = 10

	maxRows, maxEvents      = 1000, 1000
	maxLogLines, maxLogText = 1000, 2000
)

// query says which data a screen needs from the node.
type query struct {
	children      apitype.ChildQuery // not requested if Limit is 0
	why           string
	nodes, events bool
}

// content is the answer to a query.
type content struct {
	asked   query
	loaded  bool
	missing string // the error message if the subject was not found

	page     apitype.ChildPage
	offset   int
	why      apitype.Why
	nodeList []apitype.NodeStatus
	usage    []apitype.NodeUsage
	events   []apitype.Event // oldest first
}

func (m *model) currentQuery() query {
	s := m.currentScreen()
	q := query{nodes: s.kind == nodesTab || s.node != "", events: s.kind == timeTab}
	if s.kind != logScreen {
		q.why = s.path
	}
	if s.showsChildren() {
		q.children = apitype.ChildQuery{
			Path: s.path, Node: s.node, Filter: s.filter, Sort: s.sortOrder(), Supervisors: s.kind == treesTab,
			Offset: max(0, s.top/spareRows-1) * spareRows, Limit: min(m.height+2*spareRows, maxRows),
		}
	} else if s.path != "" {
		q.children = apitype.ChildQuery{Path: s.path, Limit: 1}
	}
	return q
}

// fetchContent answers a query from the node's own replica. oldEvents are the events that the screen
// already has.
func fetchContent(ctx context.Context, cl *client.Client, q query, oldEvents []apitype.Event) (o view.Overview, c content, err error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	c, cl = content{asked: q, loaded: true, offset: q.children.Offset}, cl.Stale()
	if o, err = cl.Problems(ctx); err != nil {
		return o, c, err
	}
	isUncertain := o.Leader == "" || slices.ContainsFunc(o.Problems, problems.IsNodeLoss)
	if q.nodes || isUncertain {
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
		c.events, err = fetchEvents(ctx, cl, oldEvents, o.Index)
	}
	if isUncertain {
		c.markUncertain(&c.why.Child)
		for i := range c.page.Rows {
			c.markUncertain(&c.page.Rows[i].Child)
		}
	}
	if hasStatus(err, http.StatusNotFound) {
		c.missing, err = err.Error(), nil
	}
	return o, c, err
}

func hasStatus(err error, status int) bool {
	p, ok := errors.AsType[*apitype.Problem](err)
	return ok && p.Status == status
}

// markUncertain sets the status of a child to "unknown" if it cannot be known, because there is no leader or its node is lost.
func (c *content) markUncertain(child *apitype.ChildStatus) {
	one := []apitype.ChildStatus{*child}
	show.Doubt(c.nodeList, []apitype.TreeStatus{{Children: one}})
	*child = one[0]
}

// fetchEvents returns the latest events. It fetches only the events after oldEvents, unless there are
// too many or the log index has gone back.
func fetchEvents(ctx context.Context, cl *client.Client, oldEvents []apitype.Event, index uint64) ([]apitype.Event, error) {
	if n := len(oldEvents); n > 0 && oldEvents[n-1].Index <= index {
		more, err := cl.Events(ctx, eventPosition(&oldEvents[n-1]), maxEvents)
		if len(more) < maxEvents && !hasStatus(err, http.StatusGone) {
			return slices.Concat(oldEvents[max(0, n+len(more)-maxEvents):], more), err
		}
	}
	return cl.Events(ctx, "", maxEvents)
}

// applyContent stores an answer in the model. After an error, the previous answer stays on the screen.
func (m *model) applyContent(s *screen, o view.Overview, c content, err error) {
	if err != nil {
		m.connectionError, s.asked = err.Error(), c.asked
		return
	}
	m.connectionError, m.overview, s.content = "", o, c
}

// logQuery asks for the last lines of a log. The log is polled and not streamed, so a program that
// writes a lot costs no more than any other. While the user has scrolled back, whole is set: the maximum
// number of lines is fetched once and not refreshed.
type logQuery struct {
	path, text string
	lines      int
	whole      bool
}

type logResult struct {
	asked logQuery
	lines []apitype.LogLine
	err   error
}

func (m *model) currentLogQuery() logQuery {
	s := m.currentScreen()
	if s.kind == logScreen && s.cursor > 0 {
		return logQuery{s.path, s.filter, maxLogLines, true}
	}
	return logQuery{s.path, s.filter, m.height, false}
}

func fetchLog(ctx context.Context, cl *client.Client, q logQuery) logResult {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	out, opt := logResult{asked: q}, client.LogOptions{Last: q.lines, Details: true}
	if q.text != "" {
		opt.Grep = "(?i)" + regexp.QuoteMeta(q.text)
	}
	out.err = cl.Stale().Logs(ctx, q.path, opt, func(l apitype.LogLine) error {
		l.Text = textutil.Shorten(l.Text, maxLogText)
		out.lines = append(out.lines[max(0, len(out.lines)+1-q.lines):], l)
		return nil
	})
	return out
}

// applyLog stores the lines of a log. If the request failed, it keeps the previous lines, since they may
// show why the child's node is unreachable.
func (s *screen) applyLog(out logResult) {
	if out.err != nil && out.lines == nil {
		out.lines = s.log.lines
	}
	s.log = out
}
