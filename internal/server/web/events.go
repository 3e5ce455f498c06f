package web

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/eventcode"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	timePath  = "/ui/time"
	fewEvents = 10
	maxLanes  = 12
)

// recordsSince yields the events that the viewer may see, from the newest back to from. Their sentences
// are still encoded; see fsm.Record.InWords.
func (p *page) recordsSince(from time.Time) iter.Seq[*fsm.Record] {
	return func(yield func(*fsm.Record) bool) {
		all, oldest, scope := p.v.StoredRecords(), from.UnixMilli(), eventFilter{path: p.rights.Tree}
		for i := len(all) - 1; i >= 0 && all[i].Wall >= oldest; i-- {
			if scope.matches(&all[i]) && !yield(&all[i]) {
				return
			}
		}
	}
}

// eventFilter selects events by path and by node id. An empty field matches everything.
type eventFilter struct{ path, node string }

func (f eventFilter) matches(r *fsm.Record) bool {
	if d := r.Decision; d != nil {
		return paths.Selects(f.path, d.Path) && (f.node == "" || d.Node == f.node)
	}
	return (f.node == "" || r.Node == f.node) && (f.path == "" || eventcode.TreeOf(r) == f.path)
}

func (p *page) newEventFilter(path, node string) eventFilter {
	if n, err := p.v.Node(node); node != "" && err == nil {
		node = n.ID
	}
	return eventFilter{path, node}
}

func shapeOfDecision(d *tree.Decision) shape {
	switch {
	case d.Verdict == tree.VerdictUp:
		return shapeUp
	case d.Verdict == tree.VerdictEscalate, d.Verdict == tree.VerdictFail:
		return shapeAct
	case d.Cause.Kind == tree.CauseOOM:
		return shapeOOM
	case d.Cause.Kind == tree.CauseCrash, d.Cause.Kind == tree.CauseUnhealthy, d.After.Used > d.Before.Used:
		return shapeWatch
	case d.Cause.Kind == tree.CauseNodeLost:
		return shapeLost
	case d.Verdict == tree.VerdictStopped, d.Verdict == tree.VerdictFinish:
		return shapeStopped
	case d.Verdict == tree.VerdictPause:
		return shapePaused
	}
	return shapeNote
}

func shapeOfRecord(r *fsm.Record) shape {
	if r.Decision != nil {
		return shapeOfDecision(r.Decision)
	}
	switch eventcode.NodeChangeOf(r) {
	case eventcode.Lost:
		return shapeAct
	case eventcode.Stopped:
		return shapeStopped
	case eventcode.Degraded, eventcode.Unhealthy:
		return shapeWatch
	}
	return shapeNote
}

type event struct {
	Key     string
	At      stamp
	Shape   shape
	Subject link // the start of the sentence
	Text    string
	More    link
	Current bool
}

type eventList struct {
	Events []event
	Links  []link
}

// eventPosition is a position in the event history.
type eventPosition struct {
	index uint64
	n     int
}

var newest = eventPosition{math.MaxUint64, math.MaxInt}

// parseEventPosition parses INDEX, which means the end of that log entry, or INDEX.N.
func parseEventPosition(text string) (at eventPosition, err error) {
	at = newest
	if text == "" {
		return at, nil
	}
	index, n, both := strings.Cut(text, ".")
	if at.index, err = strconv.ParseUint(index, 10, 64); both && err == nil {
		at.n, err = strconv.Atoi(n)
	}
	return at, err
}

// isSameDecision reports whether two records are the same decision for different children in one log
// entry.
func isSameDecision(a, b *fsm.Record) bool {
	return a.Index == b.Index && a.Decision != nil && b.Decision != nil &&
		a.Decision.Verdict == b.Decision.Verdict && a.Decision.Cause.Kind == b.Decision.Cause.Kind
}

// listEvents returns up to limit events, going back from a position, and the position of the next older
// event. Equal decisions share a line, except in the log entry at from.
func (p *page) listEvents(f eventFilter, from eventPosition, limit int) (list []event, next string) {
	var shown []*fsm.Record
	var more []int
	for r := range p.recordsSince(time.Time{}) {
		if r.Index > from.index || r.Index == from.index && r.N > from.n || !f.matches(r) {
			continue
		}
		if n := len(shown); n > 0 && r.Index != from.index && isSameDecision(shown[n-1], r) {
			more[n-1]++
			continue
		}
		if len(shown) == limit {
			next = fmt.Sprint(r.Index, ".", r.N)
			break
		}
		shown, more = append(shown, r), append(more, 0)
	}
	for i, r := range shown {
		e := event{Key: fmt.Sprint(r.Index, ".", r.N), At: p.formatTime(time.UnixMilli(r.Wall)), Shape: shapeOfRecord(r), Text: p.sentenceForViewer(r.InWords().Sentence)}
		e.Current = r.Index == from.index && from.n == newest.n
		if d := r.Decision; d != nil && strings.HasPrefix(e.Text, d.Path+" ") {
			e.Subject, e.Text = link{Text: d.Path, URL: pathURL(d.Path)}, e.Text[len(d.Path):]
		}
		if more[i] > 0 {
			e.More = link{Text: textutil.Number(more[i]) + " more like this", URL: withQuery(timePath, "at", fmt.Sprint(r.Index), "path", f.path, "node", f.node)}
		}
		list = append(list, e)
	}
	return list, next
}

// latestEvents lists the last few events of a path or a node. key is "path" or "node".
func (p *page) latestEvents(key, name string) eventList {
	f := p.newEventFilter(name, "")
	if key == "node" {
		f = p.newEventFilter("", name)
	}
	list, _ := p.listEvents(f, newest, fewEvents)
	return eventList{Events: list, Links: []link{{Text: "The timeline of " + name, URL: withQuery(timePath, key, name)}}}
}

// describeCountedPeriod says how far back the pages can count crashes: "hour", or less if older events have been dropped.
func (p *page) describeCountedPeriod() string {
	if oldest, isComplete := p.v.Records(0, -1, 1); !isComplete && len(oldest) > 0 {
		if age := p.list.Now.Sub(time.UnixMilli(oldest[0].Wall)); age < time.Hour {
			return view.Span(age.Truncate(time.Second))
		}
	}
	return "hour"
}

// hourChart is the chart at the bottom of the home page. Period is the result of describeCountedPeriod.
type hourChart struct {
	chart
	Period string
}

func (p *page) lastHourChart() hourChart {
	from := p.list.Now.Add(-time.Hour)
	var l lane
	for r := range p.recordsSince(from) {
		m := mark{Shape: shapeOfRecord(r)}
		switch {
		case m.Shape.severity() == 0:
			continue
		case m.Shape == shapeAct && r.Decision == nil:
			m.Text = p.names.Of(r.Node) + " lost"
		case m.Shape == shapeAct:
			m.Text = r.Decision.Path + " failed"
		}
		m.X = scaleToWidth(time.UnixMilli(r.Wall).Sub(from), time.Hour, 99.5)
		l.addMarkApart(m, 2)
	}
	free := 100.0 // a label ends at its mark, and fits if it ends left of this position
	for i := range l.Marks {
		m := &l.Marks[i]
		if begins := m.X - 0.95*float64(len(m.Text)); m.X > free || begins < 0 {
			m.Text = ""
		} else if m.Text != "" {
			free = begins - 1
		}
	}
	return hourChart{chart{Ticks: axisTicks(from, p.list.Now, 100), Lanes: []lane{l}}, p.describeCountedPeriod()}
}

// buildTimelinePage builds the page of all stored events.
func (p *page) buildTimelinePage() {
	at, err := parseEventPosition(p.query.Get("at"))
	if err != nil {
		p.showNotFound("There is no event " + p.query.Get("at") + ": give a log index, such as at=120")
		return
	}
	f := p.newEventFilter(p.query.Get("path"), p.query.Get("node"))
	from, total := p.list.Now, 0
	for r := range p.recordsSince(time.Time{}) {
		if f.matches(r) {
			from, total = time.UnixMilli(r.Wall), total+1
		}
	}
	p.Title = "timeline"
	h := head{Shape: shapeNote, Headline: "Timeline of " + cmp.Or(f.path, p.names.Of(f.node), p.rights.Tree, "the cluster")}
	h.Lines = []string{fmt.Sprintf("Events in the last %s: %s. The cluster keeps its newest %s.", view.Span(p.list.Now.Sub(from)), textutil.Number(total), textutil.Number(fsm.MaxRecords))}
	long := max(time.Minute, p.list.Now.Sub(from))
	for _, s := range [][2]string{{"10 min", "10m"}, {"1 h", "1h"}, {"24 h", "24h"}, {"everything", ""}} {
		current := p.query.Get("last") == s[1]
		if d, err := time.ParseDuration(s[1]); current && err == nil {
			long = d
		}
		h.Links = append(h.Links, link{Text: s[0], URL: p.urlWithParam("last", s[1]), Current: current})
	}
	p.addBlock("head", h)
	p.addBlock("lanes", p.treeLanesChart(f, long))
	var list eventList
	var older string
	list.Events, older = p.listEvents(f, at, pageSize)
	if at != newest {
		list.Links = append(list.Links, link{Text: "The newest", URL: p.urlWithParam("at", "")})
	}
	if older != "" {
		list.Links = append(list.Links, link{Text: "Older", URL: p.urlWithParam("at", older)})
	}
	p.addBlock("why", list)
}

// treeLanesChart returns a chart with a lane for each of the trees and nodes with the most recent
// events.
func (p *page) treeLanesChart(f eventFilter, long time.Duration) chart {
	from := p.list.Now.Add(-long)
	c := chart{Ticks: axisTicks(from, p.list.Now, 100)}
	for r := range p.recordsSince(from) {
		if !f.matches(r) || r.Decision == nil && r.Node == "" {
			continue
		}
		var l *lane
		if r.Decision != nil {
			l = c.findOrAddLane(tree.TreeName(r.Decision.Path), func(name string) string { return withQuery(timePath, "path", name) })
		} else {
			l = c.findOrAddLane("node "+p.names.Of(r.Node), func(string) string { return withQuery(timePath, "node", p.names.Of(r.Node)) })
		}
		l.addMark(mark{X: scaleToWidth(time.UnixMilli(r.Wall).Sub(from), long, 99.5), Shape: shapeNote.worseOf(shapeOfRecord(r))})
		c.Lanes = c.Lanes[:min(len(c.Lanes), maxLanes)]
	}
	slices.SortFunc(c.Lanes, func(a, b lane) int { return cmp.Compare(a.URL, b.URL) })
	c.addLegend(mark{Shape: shapeAct, Text: "gave up, or node lost"}, mark{Shape: shapeWatch, Text: "crash, or node degraded"},
		mark{Shape: shapeOOM, Text: "out of memory"}, mark{Shape: shapeNote, Text: "other events"})
	return c
}
