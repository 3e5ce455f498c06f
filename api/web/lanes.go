package web

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// chart is a time line with lanes. Places are in percent of its width.
type chart struct {
	Ticks  []tick
	Lanes  []lane
	Legend []mark
	// Window is the restart window, which has the right part of the chart at a scale of its own.
	Window string
}

// windowFrom is where the restart window begins; the template has it, too.
const windowFrom = 60

type tick struct {
	X     float64
	At    stamp
	Minor bool // left out on a narrow screen
}

type lane struct {
	link
	Spans []span
	Marks []mark
}

type span struct {
	From, To float64
	Runs     bool
}

type mark struct {
	X     float64
	Shape shape
	Text  string
}

// percent returns a share of a width, rounded so that a chart seldom changes.
func percent(part, whole time.Duration, width float64) float64 {
	return math.Round(4*width*max(0, min(1, float64(part)/float64(whole)))) / 4
}

// lane returns the one with a name, which may be new.
func (c *chart) lane(name string, url func(string) string) *lane {
	i := slices.IndexFunc(c.Lanes, func(l lane) bool { return l.Text == name })
	if i < 0 {
		i, c.Lanes = len(c.Lanes), append(c.Lanes, lane{link: link{Text: name, URL: url(name)}})
	}
	return &c.Lanes[i]
}

// mark adds one. Of those that would cover each other, the worst is kept.
func (l *lane) mark(m mark) {
	n := len(l.Marks)
	switch {
	case n == 0 || math.Abs(l.Marks[n-1].X-m.X) >= 1.25:
		l.Marks = append(l.Marks, m)
	case m.Shape.trouble() > l.Marks[n-1].Shape.trouble():
		l.Marks[n-1] = m
	}
}

func (l *lane) span(s span) {
	n := len(l.Spans)
	switch {
	case s.From == s.To:
	case n > 0 && l.Spans[n-1].To == s.From && l.Spans[n-1].Runs == s.Runs:
		l.Spans[n-1].To = s.To
	default:
		l.Spans = append(l.Spans, s)
	}
}

// explain lists the shapes that the chart has.
func (c *chart) explain(words ...mark) {
	for _, word := range words {
		has := func(l lane) bool {
			return slices.ContainsFunc(l.Marks, func(m mark) bool { return m.Shape == word.Shape })
		}
		if slices.ContainsFunc(c.Lanes, has) {
			c.Legend = append(c.Legend, word)
		}
	}
}

// ticks returns a few round times between two, which are drawn over a width.
func ticks(from, to time.Time, width float64) (all []tick) {
	long, step, format := to.Sub(from), time.Minute, "minute"
	for _, minutes := range []time.Duration{2, 5, 10, 15, 30, 60, 180, 360, 720, 1440} {
		if long > step*time.Duration(width/20) {
			step = minutes * time.Minute
		}
	}
	for long > step*time.Duration(width/20) {
		step *= 2
	}
	if long > 24*time.Hour {
		format = "day"
	}
	for t := from.Truncate(step).Add(step); t.Before(to); t = t.Add(step) {
		if x := percent(t.Sub(from), long, width); x < width-8 {
			all = append(all, tick{X: x, At: stampOf(t, format), Minor: len(all)%2 == 1 || x > width-28})
		}
	}
	return all
}

// decisionsOf returns the single decisions about a worker, oldest first. If its history is full or
// folded, they are those of the events and, before these, those of the history back to a folded one.
func (p *page) decisionsOf(path string, history []tree.Decision) (all []*tree.Decision) {
	if len(history) >= supervisor.HistoryLimit || slices.ContainsFunc(history, func(d tree.Decision) bool { return d.Times() > 1 }) {
		for r := range p.records(time.Time{}) {
			if r.Decision != nil && r.Decision.Path == path {
				all = append(all, r.Decision)
			}
		}
	}
	oldest := tree.Epoch(math.MaxUint64)
	if len(all) > 0 {
		oldest = all[len(all)-1].Stamp.Epoch()
	}
	for i := len(history) - 1; i >= 0; i-- {
		if d := &history[i]; d.Stamp.Epoch() < oldest {
			if all = append(all, d); d.Times() > 1 {
				break
			}
		}
	}
	slices.Reverse(all)
	return all
}

// lanes draws the runs of a worker, with a lane for each node.
func (p *page) lanes(st tree.Status, history []tree.Decision) chart {
	decisions, now, period := p.decisionsOf(st.Path, history), p.moment.Now, cmp.Or(st.Budget.Period, time.Minute)
	if len(decisions) == 0 {
		return chart{}
	}
	opens := now - period
	begins := min(opens-2*period, max(decisions[0].Time, decisions[len(decisions)-1].Time-time.Hour))
	x := func(at time.Duration) float64 {
		return percent(at-begins, opens-begins, windowFrom) + percent(at-opens, period, 100-windowFrom)
	}
	c := chart{Window: view.Span(period), Ticks: ticks(p.wall(begins), p.wall(opens), windowFrom)}
	node, runs, since := "", false, begins
	on := func(id string) *lane { return c.lane(p.names.Of(id), nodeURL) }
	for _, d := range decisions {
		if node != "" && d.Time > begins {
			on(node).span(span{x(since), x(d.Time), runs})
		}
		if s, where := shapeOfDecision(d), cmp.Or(node, d.Node); where != "" && d.Time > begins && (s.trouble() > 0 || s == shapeLost || s == shapeStopped) {
			on(where).mark(mark{X: x(d.Time), Shape: s})
		}
		switch since = d.Time; d.Verdict {
		case tree.VerdictUp:
			node, runs = cmp.Or(d.Node, node), true
		case tree.VerdictPlace, tree.VerdictRestart:
			node, runs = cmp.Or(d.Node, node), runs && d.Cause.Kind == tree.CauseAutonomy
		case tree.VerdictMove, tree.VerdictEscalate, tree.VerdictFail, tree.VerdictFinish, tree.VerdictStopped:
			node, runs = "", false
		}
		if d.Cause.Kind == tree.CauseNodeLost {
			node, runs = "", false
		}
	}
	if st.Node != "" {
		on(st.Node).span(span{x(since), 100, st.Phase == tree.PhaseRunning})
	}
	c.explain(mark{Shape: shapeWatch, Text: "crash"}, mark{Shape: shapeOOM, Text: "out of memory"}, mark{Shape: shapeAct, Text: "given up"},
		mark{Shape: shapeLost, Text: "node lost"}, mark{Shape: shapeStopped, Text: "stopped"})
	return c
}
