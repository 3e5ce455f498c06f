package proxy

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/https/site"
)

// This file counts the answers of each URL and of each run.

const (
	// Traffic.Recent consists of recentSteps steps, and Traffic.Latest of the last two.
	recentSteps = 12
	recentStep  = site.RecentTime / recentSteps
	// The counts of a run are dropped when it has not answered for runMemory.
	runMemory = 10 * time.Minute
)

// trafficRecorder counts answers. The zero value is ready to use.
type trafficRecorder struct {
	mu   sync.Mutex
	urls map[string]*urlTraffic // by site.URL.Key
	runs map[site.Run]*runTraffic
}

type urlTraffic struct {
	tree     string
	total    site.Figures
	statuses [5]int64
	latency  time.Duration
	recent   [recentSteps]period
	minutes  [site.HistoryMinutes]period
}

// period is an element of a ring. number counts the periods since 1970, so that all nodes agree on where they begin.
type period struct {
	number int64
	site.Figures
}

type runTraffic struct {
	site.Counts
	last time.Time
}

// periodAt returns the element of a ring for a period, and clears it if it still holds an earlier one.
func periodAt(ring []period, number int64) *site.Figures {
	p := &ring[number%int64(len(ring))]
	if p.number != number {
		*p = period{number: number}
	}
	return &p.Figures
}

func periodNumber(now time.Time, length time.Duration) int64 { return now.UnixNano() / int64(length) }

// addAnswer counts an answer that begins now. run is zero if the proxy has answered itself.
func (t *trafficRecorder) addAnswer(to *route, run site.Run, status int, began time.Time) {
	now := time.Now()
	one := site.Figures{Counts: site.CountOf(status)}
	one.Latencies.Observe(now.Sub(began))
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.urls == nil {
		t.urls, t.runs = make(map[string]*urlTraffic), make(map[site.Run]*runTraffic)
	}
	u := t.urls[to.key]
	if u == nil {
		u = &urlTraffic{tree: to.Tree()}
		t.urls[to.key] = u
	}
	u.total.Add(&one)
	u.statuses[min(status/100, len(u.statuses))-1]++
	u.latency += now.Sub(began)
	periodAt(u.recent[:], periodNumber(now, recentStep)).Add(&one)
	periodAt(u.minutes[:], periodNumber(now, time.Minute)).Add(&one)
	if run.Path == "" {
		return
	}
	if t.runs[run] == nil {
		maps.DeleteFunc(t.runs, func(_ site.Run, r *runTraffic) bool { return now.Sub(r.last) > runMemory })
		t.runs[run] = new(runTraffic)
	}
	r := t.runs[run]
	r.Counts, r.last = r.Plus(one.Counts), now
}

// keepOnly drops the counts of URLs that are gone, or that now belong to another tree.
func (t *trafficRecorder) keepOnly(routes []site.Route) {
	owners := make(map[string]string, len(routes))
	for i := range routes {
		owners[routes[i].Key()] = routes[i].Tree()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.urls, func(key string, u *urlTraffic) bool { return owners[key] != u.tree })
}

func (t *trafficRecorder) buildReport(q *site.Query, now time.Time) *site.Report {
	t.mu.Lock()
	defer t.mu.Unlock()
	report := new(site.Report)
	for _, key := range slices.Sorted(maps.Keys(t.urls)) {
		if u := t.urls[key]; q.Tree == "" || u.tree == q.Tree {
			report.URLs = append(report.URLs, u.describeAt(key, now, q.History))
		}
	}
	for run, r := range t.runs {
		if strings.HasPrefix(run.Path, q.Tree+"/") {
			report.Runs = append(report.Runs, site.RunTraffic{Run: run, Counts: r.Counts})
		}
	}
	return report
}

func (u *urlTraffic) describeAt(key string, now time.Time, withHistory bool) site.Traffic {
	out := site.Traffic{Key: key, Tree: u.tree, Total: u.total, Statuses: u.statuses, Seconds: u.latency.Seconds()}
	for age := range int64(recentSteps) {
		step := periodAt(u.recent[:], periodNumber(now, recentStep)-age)
		out.Recent.Add(step)
		if age < 2 {
			out.Latest = out.Latest.Plus(step.Counts)
		}
	}
	for age := int64(site.HistoryMinutes - 1); withHistory && age >= 0; age-- {
		out.Minutes = append(out.Minutes, *periodAt(u.minutes[:], periodNumber(now, time.Minute)-age))
	}
	return out
}
