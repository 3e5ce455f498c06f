package web

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	// staleAfter is how long a node may have no contact with a leader before its pages say so.
	staleAfter = 2 * time.Second
	// pageSize is the maximum length of a list.
	pageSize = 100
)

// page collects the data of the blocks within a View. The data must not point into the state, because
// templates run after the View, so that they do not delay log entries.
type page struct {
	rendering
	moment Moment
	v      fsm.View
	names  naming.Names
	list   view.Overview
	usage  map[string]nodereport.Sample
	worst  map[string]shape // by path: the worst problem of it, or below it

	rights       access.Rights
	whyNoActions string // why there are no actions
	path         string // of the URL
	query        url.Values
	// afterView completes blocks with data that takes too long to fetch or to compute within the View.
	afterView []func(context.Context, *frame)
}

// buildPage computes the blocks of the frame's page.
func (f *frame) buildPage(ctx context.Context, m Moment) *rendering {
	kind, name, _ := strings.Cut(strings.TrimPrefix(f.url.Path, Root), "/")
	p := &page{moment: m, list: f.source.Overview(ctx, f.rights), rights: f.rights, path: f.url.EscapedPath(), query: f.url.Query()}
	p.Status, p.index, p.Now = http.StatusOK, p.list.Index, p.list.Now.Format(time.RFC3339)
	p.whyNoActions = whyNoActions(Viewer{Rights: f.rights, LooksOnly: f.looksOnly}, m)
	if kind != "time" {
		p.usage = f.source.Usage(ctx, name != "")
	}
	p.markProblems(func(path string) string {
		if kind == "" || kind == "n" || name != "" && paths.Selects(name, path) {
			return path
		}
		return tree.TreeName(path)
	})
	m.Machine.View(func(v fsm.View) {
		p.v, p.names, p.moment.Now = v, naming.NamesFor(v, p.rights.Tree), max(m.Now, v.Clock())
		p.addBlock("top", p.buildTopLine(kind))
		switch kind {
		case "":
			p.buildHomePage()
		case "trees":
			p.buildTreeListPage()
		case "nodes":
			p.buildNodeListPage()
		case "t", "c":
			p.buildPathPage(name)
		case "n":
			p.buildNodePage(name)
		case "time":
			p.buildTimelinePage()
		default:
			p.showNotFound("There is no such page")
		}
	})
	for _, complete := range p.afterView {
		complete(ctx, f)
	}
	return &rendering{Status: p.Status, Title: escapeControlChars(p.windowTitle()), Now: p.Now, Blocks: p.Blocks, index: p.index}
}

func (m Moment) isStale() bool { return m.Reports.NoLeader || m.Reports.Age > staleAfter }

func whyNoActions(who Viewer, m Moment) string {
	switch {
	case who.LooksOnly != "":
		return who.LooksOnly
	case who.Rights.Role < access.Operate:
		return "You need the role operate for actions."
	case m.isStale():
		return "Actions are off until this node can reach a leader."
	}
	return ""
}

func (p *page) addBlock(id string, data any) { p.Blocks = append(p.Blocks, block{ID: id, Data: data}) }

func (p *page) showNotFound(headline string) {
	p.Status, p.Title = http.StatusNotFound, "not found"
	p.addBlock("head", head{Shape: shapeWaiting, Headline: headline, Links: []link{{Text: "Overview", URL: Root}}})
}

// windowTitle returns the title of the page. It begins with the symbol of the worst problem, so that it
// shows in the browser tab.
func (p *page) windowTitle() string {
	worst := "●"
	switch {
	case p.list.Act > 0:
		worst = fmt.Sprint("✖ ", p.list.Act)
	case p.list.Watch > 0:
		worst = fmt.Sprint("▲ ", p.list.Watch)
	}
	return strings.TrimSpace(worst+" "+p.Title) + " · selfware"
}

// topLine is the same on every page.
type topLine struct {
	Sections   []link
	Act, Watch int
	Quorum     string
	Label      string
	At         stamp
	Stale      string // the age, if that matters
}

// buildTopLine returns the top line for a kind of page, which is the first part of its path below Root.
func (p *page) buildTopLine(kind string) topLine {
	o := &p.list
	t := topLine{Act: o.Act, Watch: o.Watch, Label: cmp.Or(p.moment.Label, "live"), At: stampOf(o.Now, "zone")}
	t.Sections = []link{
		{"Overview", Root, kind == ""},
		{"Trees", treesPath, kind == "trees" || kind == "t" || kind == "c"},
		{"Nodes", nodesPath, kind == "nodes" || kind == "n"},
		{"Timeline", timePath, kind == "time"},
	}
	if p.moment.Label != "" {
		t.At = stampOf(o.Now, "full")
	}
	if o.Voters > 0 {
		t.Quorum = fmt.Sprintf("%s leads, %d of %d voters", cmp.Or(o.Leader, "nobody"), o.VotersAlive, o.Voters)
	}
	if p.moment.isStale() {
		t.At, t.Stale = stampOf(o.Now.Add(-o.Age), "exact"), view.Span(o.Age)
	}
	return t
}

// head is the headline of a tree, a child or a node, with what can be done to it.
type head struct {
	Shape    shape
	Above    []link
	Headline string
	Lines    []string
	Actions  []link
	Off      string
	Links    []link
	Tabs     []link
}

// fact is a row in a list of labelled values.
type fact struct {
	Label, Value string
	IsCode       bool
}

func withoutEmptyFacts(facts []fact) []fact {
	return slices.DeleteFunc(facts, func(f fact) bool { return f.Value == "" })
}

// offerAction adds the button of an action, or the reason why actions are off.
func (p *page) offerAction(h *head, label, operation, target string) {
	h.Off = p.whyNoActions
	if p.whyNoActions == "" {
		h.Actions = append(h.Actions, link{Text: label, URL: actionURL(operation, target)})
	}
}

// quotedOutput matches where a reason quotes what a program wrote, also if the quote was cut short.
var quotedOutput = lazyregexp.New(textutil.OutputQuote + `"(\\.?|[^"\\])*"?`)

// sentenceForViewer replaces the node ids in a sentence with names, and removes program output that the
// viewer may not see. Other output loses its colors.
func (p *page) sentenceForViewer(s string) string {
	if p.rights.Role < access.Operate {
		s = quotedOutput().ReplaceAllString(s, "")
	}
	s = colors.RemoveFromReason(s)
	return p.names.Text(strings.TrimSuffix(s, " (pid 0)")) // a simulated child has none
}

func (p *page) mayShow(path string) bool { return paths.Selects(p.rights.Tree, path) }

func (p *page) treeNames() []string {
	return slices.DeleteFunc(p.v.TreeNames(), func(name string) bool { return !p.mayShow(name) })
}

func (p *page) wallTime(at time.Duration) time.Time { return time.UnixMilli(p.v.WallAt(at)) }

// formatTime returns a timestamp, which includes the date if t is more than 12 hours away.
func (p *page) formatTime(t time.Time) stamp {
	if p.list.Now.Sub(t).Abs() > 12*time.Hour {
		return stampOf(t, "day")
	}
	return stampOf(t, "second")
}

func (p *page) formatAge(since time.Duration) string { return view.Span(p.moment.Now - since) }

// usageOf returns the usage of a worker, or nil if it is not known.
func (p *page) usageOf(st tree.Status) *nodereport.ChildUsage {
	all := p.usage[st.Node].Children
	i, found := slices.BinarySearchFunc(all, st.Path, func(c nodereport.ChildUsage, path string) int { return cmp.Compare(c.Path, path) })
	if !found || st.Phase != tree.PhaseRunning && st.Phase != tree.PhaseStarting || p.sleepOf(st).IsAsleep() {
		return nil
	}
	return &all[i]
}

// sleepOf returns what the node of a running worker says about its sleep. It returns nil if the worker has not slept.
func (p *page) sleepOf(st tree.Status) *nodereport.Sleep {
	if st.Phase != tree.PhaseRunning {
		return nil
	}
	return nodereport.FindSleep(p.usage[st.Node].Sleep, st.Path, uint64(st.Epoch))
}

// urlWithParam returns the URL of this page with one query parameter changed.
func (p *page) urlWithParam(key, value string) string {
	pairs := []string{key, value}
	for k := range p.query {
		if k != key {
			pairs = append(pairs, k, p.query.Get(k))
		}
	}
	return withQuery(p.path, pairs...)
}

// pager holds the links for a list that is longer than a page.
type pager struct{ Text, Previous, Next string }

// paginate returns the range of a list that the query parameter key selects.
func (p *page) paginate(key string, total int) (from, to int, nav pager) {
	n, _ := strconv.Atoi(p.query.Get(key))
	n = max(1, min(n, (total+pageSize-1)/pageSize))
	from, to = (n-1)*pageSize, min(total, n*pageSize)
	if total > pageSize {
		nav.Text = fmt.Sprintf("%s to %s of %s", textutil.Number(from+1), textutil.Number(to), textutil.Number(total))
	}
	if from > 0 {
		nav.Previous = p.urlWithParam(key, strconv.Itoa(n-1))
	}
	if to < total {
		nav.Next = p.urlWithParam(key, strconv.Itoa(n+1))
	}
	return from, to, nav
}

// pagedRows is one page of a table.
type pagedRows[Row any] struct {
	Rows  []Row
	Pages pager
}

// addTable adds a block with one page of items, and returns its rows. The id of the block is also the query parameter
// that selects the page.
func addTable[Item, Row any](p *page, id string, items []Item, describe func(Item) Row) (rows []Row) {
	from, to, nav := p.paginate(id, len(items))
	for _, item := range items[from:to] {
		rows = append(rows, describe(item))
	}
	if len(rows) > 0 {
		p.addBlock(id, pagedRows[Row]{rows, nav})
	}
	return rows
}
