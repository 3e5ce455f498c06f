package web

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/view"
)

// This file shows the URLs with their requests, errors, latencies and certificates.

const (
	trafficAge = 2 * time.Second
	// maxHomeSites is how many URLs the home page lists. Those with problems come first.
	maxHomeSites = 8
	// noticeableErrorShare is the share of failed requests from which a URL loses its green tick.
	noticeableErrorShare = 0.01
)

type siteTable struct {
	Rows []siteRow
	More int
}

type siteRow struct {
	Shape                     shape
	Name, Link, Path          string
	Requests, Errors, Latency string
	IsFailing                 bool
	Certificate               string
}

// addSitesBlock lists at most limit of the URLs at or below a path, or of all trees if path is empty. With a tree, it also adds
// the charts of these URLs. It adds nothing if there are none.
func (p *page) addSitesBlock(t *core.Tree, path string, limit int) {
	all := slices.DeleteFunc(sitestatus.List(p.v, p.rights.Tree, nil), func(st sitestatus.Status) bool {
		return st.RedirectTo != "" || !paths.Selects(path, st.Child())
	})
	if len(all) == 0 {
		return
	}
	table, charts, subject, treeName := new(siteTable), new(usageCharts), new(chartSubject), p.rights.Tree
	p.addBlock("sites", table)
	if t != nil {
		subject.markDeploys(t)
		p.addBlock("traffic", charts)
		treeName = t.Name()
	}
	p.afterView = append(p.afterView, func(ctx context.Context, f *frame) {
		var sum site.Traffic
		traffic := f.fetchTraffic(ctx, treeName, t != nil)
		for i := range all {
			if found := traffic[all[i].Key()]; found != nil {
				all[i].Traffic = *found
				sum.Add(found)
			}
			table.Rows = append(table.Rows, p.describeSite(&all[i]))
		}
		slices.SortStableFunc(table.Rows, func(a, b siteRow) int { return cmp.Compare(b.Shape.severity(), a.Shape.severity()) })
		table.Rows, table.More = table.Rows[:min(len(all), limit)], max(0, len(all)-limit)
		if len(sum.Minutes) > 0 {
			sum.Minutes[len(sum.Minutes)-1] = sum.Recent // the current minute has only begun, which would look like a drop
		}
		*charts = subject.drawTraffic(sum.Minutes, p.list.Now)
	})
}

// fetchTraffic returns the traffic by site.URL.Key, or nil if it is not known.
func (f *frame) fetchTraffic(ctx context.Context, treeName string, history bool) map[string]*site.Traffic {
	urls, _ := f.traffic.get(ctx, trafficAge, func(ctx context.Context) ([]site.Traffic, error) { return f.source.Traffic(ctx, treeName, history) })
	return sitestatus.SumTraffic(urls) // after an error the page shows no figures
}

func (p *page) describeSite(st *sitestatus.Status) siteRow {
	recent := &st.Traffic.Recent
	row := siteRow{Shape: shapeUp.worseOf(p.worst[st.Child()]), Name: st.Key(), Path: st.Child(), Requests: textutil.Number(int(recent.Requests)), Certificate: "none (HTTP)"}
	if !site.IsWildcard(st.Host) {
		row.Link = st.Link
	}
	if recent.Requests > 0 {
		row.Errors, row.Latency = sitestatus.FormatShare(recent.Counts), sitestatus.FormatLatency(recent.Latencies.Quantile(0.95))
	}
	if recent.ErrorShare() >= noticeableErrorShare {
		row.Shape = row.Shape.worseOf(shapeWatch)
	}
	if st.Traffic.IsFailing() {
		row.Shape, row.IsFailing = shapeAct, true
	}
	switch c := st.Certificate; {
	case c == nil && st.IsPerName:
		row.Certificate = "one for each name"
	case c == nil:
	case !c.Exists() && c.Error == "":
		row.Certificate = "being ordered"
	case !c.Exists():
		row.Certificate = "missing"
	case p.list.Now.After(c.NotAfter):
		row.Certificate = "expired"
	default:
		row.Certificate = sitestatus.NameIssuer(c.Secret, c.Issuer) + ", " + view.Span(c.NotAfter.Sub(p.list.Now)) + " left"
	}
	return row
}

// drawTraffic draws the minutes that end now, from the first that has had a request.
func (s *chartSubject) drawTraffic(minutes []site.Figures, now time.Time) usageCharts {
	first := slices.IndexFunc(minutes, func(m site.Figures) bool { return m.Requests > 0 })
	if first < 0 {
		return usageCharts{Notes: []string{"There were no requests in the last hour."}}
	}
	var points []usagePoint
	for i := first; i < len(minutes); i++ { // each minute is drawn as a step
		start := now.Truncate(time.Minute).Add(-time.Duration(len(minutes)-1-i) * time.Minute)
		for at := start; !at.After(start.Add(time.Minute)) && !at.After(now); at = at.Add(maxLineGap / 2) {
			points = append(points, usagePoint{at: at, answers: &minutes[i]})
		}
	}
	c, x := s.newCharts(points[0].at, now)
	c.Plots = append(c.Plots, s.drawPlot(quantity{"Requests", "per minute", 10, func(p usagePoint) float64 { return float64(p.answers.Requests) }}, points, x))
	points = slices.DeleteFunc(points, func(p usagePoint) bool { return p.answers.Requests == 0 }) // such a minute has no latency, so it is a gap
	for _, q := range []quantity{
		{"Errors", "% failed", 10, func(p usagePoint) float64 { return 100 * p.answers.ErrorShare() }},
		{"Latency", "p95, ms", 10, func(p usagePoint) float64 { return 1000 * p.answers.Latencies.Quantile(0.95).Seconds() }},
	} {
		c.Plots = append(c.Plots, s.drawPlot(q, points, x))
	}
	return c
}
