package web

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// chart is a timeline with lanes. Positions are in percent of its width.
type chart struct {
	Ticks  []tick
	Lanes  []lane
	Legend []mark
	// Window is the restart window, which has the right part of the chart at a scale of its own.
	Window string
}

// windowFrom is the position where the restart window begins. The template has the same number.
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

// scaleToWidth returns part/whole of a width, rounded so that a chart seldom changes.
func scaleToWidth(part, whole time.Duration, width float64) float64 {
	return math.Round(4*width*max(0, min(1, float64(part)/float64(whole)))) / 4
}

// findOrAddLane returns the lane with a name, and adds it if it does not exist.
func (c *chart) findOrAddLane(name string, url func(string) string) *lane {
	i := slices.IndexFunc(c.Lanes, func(l lane) bool { return l.Text == name })
	if i < 0 {
		i, c.Lanes = len(c.Lanes), append(c.Lanes, lane{Text: name, URL: url(name)})
	}
	return &c.Lanes[i]
}

// addMark adds a mark to a lane that is as wide as the page.
func (l *lane) addMark(m mark) { l.addMarkApart(m, 1.25) }

// addMarkApart adds a mark. If it is closer to the previous mark than distance, only the worse mark is kept.
func (l *lane) addMarkApart(m mark, distance float64) {
	n := len(l.Marks)
	switch {
	case n == 0 || math.Abs(l.Marks[n-1].X-m.X) >= distance:
		l.Marks = append(l.Marks, m)
	case m.Shape.severity() > l.Marks[n-1].Shape.severity():
		l.Marks[n-1] = m
	}
}

func (l *lane) addSpan(s span) {
	n := len(l.Spans)
	switch {
	case s.From == s.To:
	case n > 0 && l.Spans[n-1].To == s.From && l.Spans[n-1].Runs == s.Runs:
		l.Spans[n-1].To = s.To
	default:
		l.Spans = append(l.Spans, s)
	}
}

// addLegend adds those of the entries to the legend whose shape occurs in the chart.
func (c *chart) addLegend(entries ...mark) {
	for _, word := range entries {
		has := func(l lane) bool {
			return slices.ContainsFunc(l.Marks, func(m mark) bool { return m.Shape == word.Shape })
		}
		if slices.ContainsFunc(c.Lanes, has) {
			c.Legend = append(c.Legend, word)
		}
	}
}

// axisTicks returns a few round times between from and to, spread over a width.
func axisTicks(from, to time.Time, width float64) (all []tick) {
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
		if x := scaleToWidth(t.Sub(from), long, width); x < width-8 {
			all = append(all, tick{X: x, At: stampOf(t, format), Minor: len(all)%2 == 1 || x > width-28})
		}
	}
	return all
}

// decisionsOf returns the individual decisions about a worker, oldest first. If its history is full, or
// has repeated decisions that are stored as one, the decisions come from the events. Older decisions are
// added from the history, back to the first repeated one.
func (p *page) decisionsOf(path string, history []tree.Decision) (all []*tree.Decision) {
	if len(history) >= core.HistoryLimit || slices.ContainsFunc(history, func(d tree.Decision) bool { return d.Times() > 1 }) {
		for r := range p.recordsSince(time.Time{}) {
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
			all = append(all, d)
			if d.Times() > 1 {
				break
			}
		}
	}
	slices.Reverse(all)
	return all
}

// workerRunsChart draws the runs of a worker, with a lane for each node.
func (p *page) workerRunsChart(st tree.Status, history []tree.Decision) chart {
	decisions, now, period := p.decisionsOf(st.Path, history), p.moment.Now, cmp.Or(st.Budget.Period, time.Minute)
	if len(decisions) == 0 {
		return chart{}
	}
	opens := now - period
	begins := min(opens-2*period, max(decisions[0].Time, decisions[len(decisions)-1].Time-time.Hour))
	x := func(at time.Duration) float64 {
		return scaleToWidth(at-begins, opens-begins, windowFrom) + scaleToWidth(at-opens, period, 100-windowFrom)
	}
	c := chart{Window: view.Span(period), Ticks: axisTicks(p.wallTime(begins), p.wallTime(opens), windowFrom)}
	node, runs, since := "", false, begins
	on := func(id string) *lane { return c.findOrAddLane(p.names.Of(id), nodeURL) }
	for _, d := range decisions {
		if node != "" && d.Time > begins {
			on(node).addSpan(span{x(since), x(d.Time), runs})
		}
		if s, where := shapeOfDecision(d), cmp.Or(node, d.Node); where != "" && d.Time > begins && (s.severity() > 0 || s == shapeLost || s == shapeStopped) {
			on(where).addMark(mark{X: x(d.Time), Shape: s})
		}
		since = d.Time
		switch d.Verdict {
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
		on(st.Node).addSpan(span{x(since), 100, st.Phase == tree.PhaseRunning})
	}
	c.addLegend(mark{Shape: shapeWatch, Text: "crash"}, mark{Shape: shapeOOM, Text: "out of memory"}, mark{Shape: shapeAct, Text: "gave up"},
		mark{Shape: shapeLost, Text: "node lost"}, mark{Shape: shapeStopped, Text: "stopped"})
	return c
}
