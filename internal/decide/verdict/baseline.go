package verdict

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// This file describes a site before its update.

const (
	// BaselinePatience is how long a URL may take to answer before an update. It is well below site.HangTime, so that a slow
	// site is not taken for one that has begun to hang.
	BaselinePatience = 4 * time.Second
	// maxBaselinePages limits the pages that the log stores.
	maxBaselinePages = 128
)

// ShouldAskAgain reports whether the first reply before an update may be a passing error, so that a second is worth its time.
func ShouldAskAgain(reply site.Reply) bool {
	return (reply.HasFailed() || !reply.IsEvidence()) && reply.Took < ProbeInterval
}

// findStatusBefore returns the status with which the answers for a route are compared, or 0 if there is none.
func findStatusBefore(b *site.Baseline, r *site.Route) (status int) {
	if r.Named {
		return findStatusOfName(b, r, "")
	}
	for _, was := range b.URLs {
		if was.Key == r.Key() {
			return was.Status
		}
		if was.Address == r.Address { // the port has another URL now, at which there need not be a page
			status = max(was.Status, statusNotFound)
		}
	}
	return status
}

// SummarizePages returns site.Baseline.Pages: the totals of each child, and the pages with the most requests.
func SummarizePages(workers []Worker, routes []site.Route, reports map[string]*site.Report) (all []site.PageBaseline) {
	sums := make(map[site.PageBaseline]site.PageTraffic)
	var urls []site.Traffic
	byRun := indexWorkers(workers)
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		urls = append(urls, reports[node].URLs...)
		for _, r := range reports[node].Runs {
			w := byRun[r.Run]
			if w == nil {
				continue
			}
			for _, p := range r.Pages {
				key := site.PageBaseline{Child: w.Child, Page: p.Page}
				sum := sums[key]
				sums[key] = site.PageTraffic{Counts: sum.Plus(p.Counts), Latest: sum.Latest.Plus(p.Latest), Slow: sum.Slow + p.Slow}
			}
		}
	}
	for page, sum := range sums { // order-free: sorted below
		page.Counts, page.IsQuick = sum.Latest, sum.Slow*10 < sum.Requests
		all = append(all, page)
	}
	slices.SortFunc(all, func(a, b site.PageBaseline) int {
		return cmp.Or(cmp.Compare(b.Requests, a.Requests), cmp.Compare(a.Page, b.Page), cmp.Compare(a.Child, b.Child))
	})
	return append(summarizeChildren(routes, urls), all[:min(len(all), maxBaselinePages)]...)
}

func summarizeChildren(routes []site.Route, urls []site.Traffic) (all []site.PageBaseline) {
	children := make(map[string]string)
	for _, r := range routes {
		children[r.Key()] = r.Child()
	}
	recent, latest := make(map[string]site.Counts), make(map[string]site.Counts)
	for _, u := range urls {
		if child := children[u.Key]; child != "" {
			recent[child], latest[child] = recent[child].Plus(u.Recent.Counts), latest[child].Plus(u.Latest)
		}
	}
	for _, child := range slices.Sorted(maps.Keys(recent)) {
		counts := recent[child]
		if latest[child].Errors >= minPageErrors && exceedsBy(0, latest[child], counts) { // the site has only just begun to fail
			counts = latest[child]
		}
		all = append(all, site.PageBaseline{Child: child, Page: site.AllPages, Counts: counts})
	}
	return all
}

func indexWorkers(workers []Worker) map[site.Run]*Worker {
	byRun := make(map[site.Run]*Worker, len(workers))
	for i := range workers {
		byRun[workers[i].Run] = &workers[i]
	}
	return byRun
}
