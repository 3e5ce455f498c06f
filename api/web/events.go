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
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	timePath  = "/ui/time"
	fewEvents = 10
	maxLanes  = 12
)

// records lists the events that the viewer may see, from the newest back to a time. They are not in words.
func (p *page) records(from time.Time) iter.Seq[*fsm.Record] {
	return func(yield func(*fsm.Record) bool) {
		all, oldest, scope := p.v.StoredRecords(), from.UnixMilli(), eventFilter{path: p.rights.Tree}
		for i := len(all) - 1; i >= 0 && all[i].Wall >= oldest; i-- {
			if scope.has(&all[i]) && !yield(&all[i]) {
				return
			}
		}
	}
}

// eventFilter selects the events of a path and of a node, by id; empty is any.
type eventFilter struct{ path, node string }

func (f eventFilter) has(r *fsm.Record) bool {
	if d := r.Decision; d != nil {
		return (f.path == "" || under(f.path, d.Path)) && (f.node == "" || d.Node == f.node)
	}
	return (f.node == "" || r.Node == f.node) &&
		(f.path == "" || r.Kind == fsm.KindTree && strings.HasPrefix(r.InWords().Sentence, "tree "+f.path+" "))
}

func (p *page) filter(path, node string) eventFilter {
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
	case d.Cause.Kind == tree.CauseCrash, d.After.Used > d.Before.Used:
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

func (p *page) shapeOfRecord(r *fsm.Record) shape {
	if r.Decision != nil {
		return shapeOfDecision(r.Decision)
	}
	state, _ := strings.CutPrefix(r.InWords().Sentence, "node "+p.names.Of(r.Node)+" is ")
	switch word, _, _ := strings.Cut(state, " "); word {
	case string(fsm.NodeDown):
		return shapeAct
	case "degraded:", "unhealthy:":
		return shapeWatch
	}
	return shapeNote
}

type event struct {
	Key     string
	At      stamp
	Shape   shape
	Subject link // with which the sentence begins
	Text    string
	More    link
	Current bool
}

type eventList struct {
	Events []event
	Links  []link
}

// place is a position in the events.
type place struct {
	index uint64
	n     int
}

var newest = place{math.MaxUint64, math.MaxInt}

// parsePlace reads INDEX, which is the end of that entry, and INDEX.N.
func parsePlace(text string) (at place, err error) {
	if at = newest; text == "" {
		return at, nil
	}
	index, n, both := strings.Cut(text, ".")
	if at.index, err = strconv.ParseUint(index, 10, 64); both && err == nil {
		at.n, err = strconv.Atoi(n)
	}
	return at, err
}

// alike: one entry has decided the same for two children.
func alike(a, b *fsm.Record) bool {
	return a.Index == b.Index && a.Decision != nil && b.Decision != nil &&
		a.Decision.Verdict == b.Decision.Verdict && a.Decision.Cause.Kind == b.Decision.Cause.Kind
}

// events lists some, from a place backwards, and returns the place of the next. Those that are alike
// share a line, except in the entry that was asked for.
func (p *page) events(f eventFilter, from place, most int) (list []event, next string) {
	var shown []*fsm.Record
	var more []int
	for r := range p.records(time.Time{}) {
		if r.Index > from.index || r.Index == from.index && r.N > from.n || !f.has(r) {
			continue
		}
		if n := len(shown); n > 0 && r.Index != from.index && alike(shown[n-1], r) {
			more[n-1]++
			continue
		}
		if len(shown) == most {
			next = fmt.Sprint(r.Index, ".", r.N)
			break
		}
		shown, more = append(shown, r), append(more, 0)
	}
	for i, r := range shown {
		e := event{Key: fmt.Sprint(r.Index, ".", r.N), At: p.when(time.UnixMilli(r.Wall)), Shape: p.shapeOfRecord(r), Text: p.text(r.InWords().Sentence)}
		e.Current = r.Index == from.index && from.n == newest.n
		if d := r.Decision; d != nil && strings.HasPrefix(e.Text, d.Path+" ") {
			e.Subject, e.Text = link{Text: d.Path, URL: pathURL(d.Path)}, e.Text[len(d.Path):]
		}
		if more[i] > 0 {
			e.More = link{Text: number(more[i]) + " more like it", URL: withQuery(timePath, "at", fmt.Sprint(r.Index), "path", f.path, "node", f.node)}
		}
		list = append(list, e)
	}
	return list, next
}

// latestEvents lists the last few of a "path" or a "node".
func (p *page) latestEvents(key, name string) eventList {
	f := p.filter(name, "")
	if key == "node" {
		f = p.filter("", name)
	}
	list, _ := p.events(f, newest, fewEvents)
	return eventList{Events: list, Links: []link{{Text: "The time line of " + name, URL: withQuery(timePath, key, name)}}}
}

// lastHour is the line at the foot of the first screen.
func (p *page) lastHour() chart {
	from := p.list.Now.Add(-time.Hour)
	var l lane
	for r := range p.records(from) {
		m := mark{Shape: p.shapeOfRecord(r)}
		switch {
		case m.Shape.trouble() == 0:
			continue
		case m.Shape == shapeAct && r.Decision == nil:
			m.Text = p.names.Of(r.Node) + " lost"
		case m.Shape == shapeAct:
			m.Text = r.Decision.Path + " failed"
		}
		m.X = percent(time.UnixMilli(r.Wall).Sub(from), time.Hour, 99.5)
		l.mark(m)
	}
	free := 100.0 // a label ends at its mark, and has room if it ends left of this
	for i := range l.Marks {
		m := &l.Marks[i]
		if begins := m.X - 0.7*float64(len(m.Text)); m.X > free || begins < 0 {
			m.Text = ""
		} else if m.Text != "" {
			free = begins - 1
		}
	}
	return chart{Ticks: ticks(from, p.list.Now, 100), Lanes: []lane{l}}
}

// timeLine is the page of all events that are kept.
func (p *page) timeLine() {
	at, err := parsePlace(p.query.Get("at"))
	if err != nil {
		p.missing("There is no event " + p.query.Get("at") + ": give a log index, such as at=120")
		return
	}
	f := p.filter(p.query.Get("path"), p.query.Get("node"))
	from, total := p.list.Now, 0
	for r := range p.records(time.Time{}) {
		if f.has(r) {
			from, total = time.UnixMilli(r.Wall), total+1
		}
	}
	p.Title = "time line"
	h := head{Shape: shapeNote, Headline: "Time line of " + cmp.Or(f.path, p.names.Of(f.node), p.rights.Tree, "the cluster")}
	h.Lines = []string{fmt.Sprintf("Events in the last %s: %s. The cluster keeps its newest %s.", view.Span(p.list.Now.Sub(from)), number(total), number(fsm.MaxRecords))}
	long := max(time.Minute, p.list.Now.Sub(from))
	for _, s := range [][2]string{{"10 min", "10m"}, {"1 h", "1h"}, {"24 h", "24h"}, {"all that is kept", ""}} {
		current := p.query.Get("last") == s[1]
		if d, err := time.ParseDuration(s[1]); current && err == nil {
			long = d
		}
		h.Links = append(h.Links, link{Text: s[0], URL: p.varied("last", s[1]), Current: current})
	}
	p.add("head", h)
	p.add("lanes", p.treeLanes(f, long))
	var list eventList
	var older string
	if list.Events, older = p.events(f, at, pageSize); at != newest {
		list.Links = append(list.Links, link{Text: "The newest", URL: p.varied("at", "")})
	}
	if older != "" {
		list.Links = append(list.Links, link{Text: "Older", URL: p.varied("at", older)})
	}
	p.add("why", list)
}

// treeLanes has a lane for each of the trees and nodes that had events last.
func (p *page) treeLanes(f eventFilter, long time.Duration) chart {
	from := p.list.Now.Add(-long)
	c := chart{Ticks: ticks(from, p.list.Now, 100)}
	for r := range p.records(from) {
		if !f.has(r) || r.Decision == nil && r.Node == "" {
			continue
		}
		var l *lane
		if r.Decision != nil {
			l = c.lane(tree.TreeName(r.Decision.Path), func(name string) string { return withQuery(timePath, "path", name) })
		} else {
			l = c.lane("node "+p.names.Of(r.Node), func(string) string { return withQuery(timePath, "node", p.names.Of(r.Node)) })
		}
		l.mark(mark{X: percent(time.UnixMilli(r.Wall).Sub(from), long, 99.5), Shape: shapeNote.or(p.shapeOfRecord(r))})
		c.Lanes = c.Lanes[:min(len(c.Lanes), maxLanes)]
	}
	slices.SortFunc(c.Lanes, func(a, b lane) int { return cmp.Compare(a.URL, b.URL) })
	c.explain(mark{Shape: shapeAct, Text: "given up, or lost"}, mark{Shape: shapeWatch, Text: "crash, or degraded"},
		mark{Shape: shapeOOM, Text: "out of memory"}, mark{Shape: shapeNote, Text: "other events"})
	return c
}
