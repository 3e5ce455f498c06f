package web

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/server/usagehistory"
)

func TestChartJoinsNodesAndLeavesGaps(t *testing.T) {
	now := time.Unix(1e9, 0)
	history := mergeHistories([]usagehistory.NodeHistory{
		{Node: "n2", Points: []usagehistory.UsagePoint{{Age: 30 * time.Second, CPU: 2}}},
		{Node: "n3", Error: "it is unreachable"},
		{Node: "n1", Points: []usagehistory.UsagePoint{{Age: 5 * time.Minute, CPU: 1}, {Age: 270 * time.Second}}},
	}, now)
	s := chartSubject{path: "a/b", current: &usagePoint{at: now, cpu: 1}, limit: usagePoint{cpu: 4}, limitName: "limit", events: []chartEvent{
		{now.Add(-time.Hour), mark{Shape: shapeOOM}}, {now.Add(-time.Minute), mark{Shape: shapeDeploy}}, {now.Add(-time.Minute), mark{Shape: shapeWatch}},
	}}
	c := s.drawCharts(history, now)
	if got := c.Plots[0]; got.Line != "M50 75.0L55 100.0h0M95 50.0L100 75.0h0" || got.Summary != "now 1, peak 2, limit 4" || got.Top != "4" {
		t.Errorf("the plot is %+v", got)
	}
	if marks := slices.Concat(c.Lanes[0].Marks, c.Lanes[1].Marks); !slices.Equal(marks, []mark{{X: 90, Shape: shapeDeploy}, {X: 90, Shape: shapeWatch}}) {
		t.Errorf("the marks are %v", marks)
	}
	if !slices.Equal(c.Notes, []string{"The history on n3 is missing: it is unreachable."}) {
		t.Errorf("the notes are %q", c.Notes)
	}
}

func TestLatencyHasAGapWithoutRequests(t *testing.T) {
	minutes := make([]site.Figures, 5)
	minutes[0].Requests, minutes[4].Requests = 1, 1
	plots := new(chartSubject).drawTraffic(minutes, time.Unix(1e9, 0)).Plots
	if requests, latency := strings.Count(plots[0].Line, "M"), strings.Count(plots[2].Line, "M"); requests != 1 || latency != 2 {
		t.Errorf("the requests are drawn as %d lines and the latency as %d, want 1 and 2", requests, latency)
	}
}
