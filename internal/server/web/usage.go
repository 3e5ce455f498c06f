package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/server/usagehistory"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file draws the charts of processor and memory use on the pages of a worker and of a node.

const (
	usageHistoryAge = 10 * time.Second
	// shortChart is the time that a chart covers as long as it has nothing older to show.
	shortChart = 10 * time.Minute
	// plotMarkDistance is the smallest distance between two marks, in percent of the width.
	plotMarkDistance = 4
	// maxLineGap is the longest time between two points that are joined by a line.
	maxLineGap = 5 * usagehistory.Interval / 2
)

type usagePoint struct {
	at          time.Time
	cpu, memory float64
	answers     *site.Figures // only in the charts of sites
}

// usageHistory is the points from all nodes, oldest first. missing has a sentence for each node that did not answer.
type usageHistory struct {
	points  []usagePoint
	missing []string
}

// chartSubject is what the state and the latest sample say about a worker or a node.
type chartSubject struct {
	path, node string
	current    *usagePoint // nil if it is not known
	limit      usagePoint  // zero where there is no limit
	limitName  string
	events     []chartEvent
}

type chartEvent struct {
	at time.Time
	mark
}

// usageCharts is the data of the block. Its chart has the axis, the legend, a lane of deploys and a lane of restarts.
type usageCharts struct {
	chart
	Plots []plot
	Notes []string
}

// plot is one chart. Line and Area are SVG paths in a square of 100 by 100.
type plot struct {
	Title, Summary string
	Top, Middle    string // labels of the scale
	Line, Area     string
	HasLimit       bool // the top of the scale is a limit
}

func (p *page) addWorkerCharts(t *core.Tree, c core.Outline, history []tree.Decision) {
	s := chartSubject{path: c.Path, limitName: "limit"}
	if u := p.usageOf(c.Status); u != nil && u.Waiting == "" {
		s.current = &usagePoint{at: p.list.Now, cpu: u.CPU, memory: float64(u.Memory)}
		s.limit = usagePoint{cpu: u.CPULimit, memory: float64(u.MemoryLimit)}
	}
	for _, d := range p.decisionsOf(c.Path, history) {
		s.markRestart(d, p.wallTime(d.Time))
	}
	s.markDeploys(t)
	p.addUsageCharts(s)
}

func (p *page) addNodeCharts(n *fsm.Node) {
	s := chartSubject{node: n.ID, limitName: "capacity"}
	if m := p.usage[n.ID].Machine; m.Cores > 0 {
		s.current = &usagePoint{at: p.list.Now, cpu: m.CPU, memory: float64(m.Memory)}
		s.limit = usagePoint{cpu: float64(m.Cores), memory: float64(m.MemoryTotal)}
	}
	trees := make(map[string]bool)
	for r := range p.recordsSince(p.list.Now.Add(-usagehistory.Length)) {
		if d := r.Decision; d != nil && d.Node == n.ID {
			s.markRestart(d, time.UnixMilli(r.Wall))
			trees[tree.TreeName(d.Path)] = true
		}
	}
	for _, name := range p.treeNames() {
		if trees[name] {
			s.markDeploys(p.v.Tree(name))
		}
	}
	p.addUsageCharts(s)
}

// markRestart adds a mark if a decision is a crash, or a restart for any reason but an update.
func (s *chartSubject) markRestart(d *tree.Decision, at time.Time) {
	m := mark{Shape: shapeRestart.worseOf(shapeOfDecision(d)), Text: d.Path}
	restarts := d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove
	if m.Shape == shapeRestart && (!restarts || d.Cause.Kind == tree.CauseUpdate || d.Cause.Kind == tree.CauseRevert) {
		return
	}
	if n := len(s.events); n > 0 && s.events[n-1].Shape == m.Shape && s.events[n-1].at.Sub(at).Abs() < 5*time.Second {
		return // it would be drawn in the same place
	}
	s.events = append(s.events, chartEvent{at, m})
}

func (s *chartSubject) markDeploys(t *core.Tree) {
	for _, v := range append(slices.Clone(t.Versions()), core.Version{Number: t.Version(), Origin: t.Origin()}) {
		if v.Origin != nil {
			s.events = append(s.events, chartEvent{v.Origin.At.Time(), mark{Shape: shapeDeploy, Text: fmt.Sprintf("%s, revision %d", t.Name(), v.Number)}})
		}
	}
}

func (p *page) addUsageCharts(s chartSubject) {
	charts, now := new(usageCharts), p.list.Now
	p.addBlock("usage", charts)
	p.afterView = append(p.afterView, func(ctx context.Context, f *frame) {
		history, err := f.usage.get(ctx, usageHistoryAge, func(ctx context.Context) (usageHistory, error) {
			nodes, err := f.source.UsageHistory(ctx, s.path, s.node)
			return mergeHistories(nodes, now), err
		})
		if errors.Is(err, errNotMeasured) {
			charts.Notes = []string{"Only running nodes measure the use of processor and memory."}
			return
		}
		*charts = s.drawCharts(history, now)
		if err != nil {
			charts.Notes = []string{withFullStop("Cannot read the history: " + err.Error())}
		}
	})
}

func mergeHistories(nodes []usagehistory.NodeHistory, now time.Time) (h usageHistory) {
	for _, n := range nodes {
		if n.Error != "" {
			h.missing = append(h.missing, withFullStop("The history on "+n.Node+" is missing: "+n.Error))
		}
		for _, point := range n.Points {
			h.points = append(h.points, usagePoint{at: now.Add(-point.Age), cpu: point.CPU, memory: float64(point.Memory)})
		}
	}
	slices.SortStableFunc(h.points, func(a, b usagePoint) int { return a.at.Compare(b.at) })
	return h
}

func (s *chartSubject) drawCharts(history usageHistory, now time.Time) usageCharts {
	points := history.points
	if s.current != nil {
		points = append(slices.Clip(points), *s.current)
	}
	if len(points) == 0 {
		return usageCharts{Notes: append([]string{"No use of processor or memory was measured in the last hour."}, history.missing...)}
	}
	c, x := s.newCharts(points[0].at, now)
	c.Notes = history.missing
	memory := quantity{"Memory", "MiB", 1, func(p usagePoint) float64 { return p.memory / (1 << 20) }}
	if s.path == "" {
		memory = quantity{"Memory", "GiB", 1, func(p usagePoint) float64 { return p.memory / (1 << 30) }}
	}
	cpu := quantity{"Processor", "cores", 0.1, func(p usagePoint) float64 { return p.cpu }}
	c.Plots = []plot{s.drawPlot(cpu, points, x), s.drawPlot(memory, points, x)}
	return c
}

// newCharts returns the axis and the marks for points from oldest to now. x converts a time to a position.
func (s *chartSubject) newCharts(oldest, now time.Time) (c usageCharts, x func(time.Time) float64) {
	length := usagehistory.Length
	if now.Sub(oldest) < shortChart {
		length = shortChart
	}
	from := now.Add(-length)
	x = func(at time.Time) float64 { return scaleToWidth(at.Sub(from), length, 100) }
	c = usageCharts{Ticks: axisTicks(from, now, 100), Lanes: make([]lane, 2)}
	c.Ticks = slices.DeleteFunc(c.Ticks, func(t tick) bool { return t.X > 78 }) // leaves room for the label "now"
	slices.SortStableFunc(s.events, func(a, b chartEvent) int { return a.at.Compare(b.at) })
	for _, e := range s.events {
		e.X = x(e.at)
		switch {
		case e.at.Before(from):
		case e.Shape == shapeDeploy:
			c.Lanes[0].addDeployMark(e.mark)
		default:
			c.Lanes[1].addMarkApart(e.mark, plotMarkDistance)
		}
	}
	c.addLegend(mark{Shape: shapeDeploy, Text: "deploy"}, mark{Shape: shapeRestart, Text: "restart or move"}, mark{Shape: shapeWatch, Text: "crash"},
		mark{Shape: shapeOOM, Text: "out of memory"}, mark{Shape: shapeAct, Text: "gave up"})
	return c, x
}

// addDeployMark adds a mark. Deploys that would overlap share a mark, whose text names them all.
func (l *lane) addDeployMark(m mark) {
	if last := len(l.Marks) - 1; last >= 0 && m.X-l.Marks[last].X < plotMarkDistance {
		l.Marks[last].Text += "\n" + m.Text
	} else {
		l.Marks = append(l.Marks, m)
	}
}

// quantity is what one plot shows. The scale goes at least up to minScale, so that noise does not look like load.
type quantity struct {
	title, unit string
	minScale    float64
	of          func(usagePoint) float64
}

func (s *chartSubject) drawPlot(q quantity, points []usagePoint, x func(time.Time) float64) plot {
	peak := q.of(slices.MaxFunc(points, func(a, b usagePoint) int { return cmp.Compare(q.of(a), q.of(b)) }))
	limit, top := 0.0, roundScaleUp(max(peak, q.minScale))
	if s.limitName != "" {
		limit = q.of(s.limit)
	}
	out := plot{Title: q.title + " (" + q.unit + ")", Summary: "peak " + formatChartValue(peak), HasLimit: limit >= peak && limit > 0 && limit <= 4*top}
	if s.current != nil {
		out.Summary = "now " + formatChartValue(q.of(*s.current)) + ", " + out.Summary
	}
	if limit > 0 {
		out.Summary += ", " + s.limitName + " " + formatChartValue(limit)
	}
	if out.HasLimit {
		top = limit
	}
	out.Top, out.Middle = formatChartValue(top), formatChartValue(top/2)
	var segment []string
	for i, point := range points {
		segment = append(segment, fmt.Sprintf("%g %.1f", x(point.at), 100-100*max(0, q.of(point))/top))
		if i == len(points)-1 || points[i+1].at.Sub(point.at) > maxLineGap {
			line := "M" + strings.Join(segment, "L")
			out.Line += line + "h0" // makes a single point visible
			out.Area += fmt.Sprintf("%sV100H%gz", line, x(points[i+1-len(segment)].at))
			segment = nil
		}
	}
	return out
}

// roundScaleUp returns the smallest round number that is at least v.
func roundScaleUp(v float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(v)))
	for _, factor := range []float64{1, 2, 4, 6, 8} {
		if factor*power >= v {
			return factor * power
		}
	}
	return 10 * power
}

func formatChartValue(v float64) string {
	if v >= 1 {
		return formatMeasurement(v)
	}
	return strconv.FormatFloat(math.Round(100*v)/100, 'f', -1, 64)
}
