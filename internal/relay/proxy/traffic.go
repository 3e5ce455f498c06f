package proxy

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// This file counts the answers of each URL and of each run.

const (
	// Traffic.Recent consists of recentSteps steps, and Traffic.Latest of the last two.
	recentSteps = 12
	recentStep  = site.RecentTime / recentSteps
	// The counts of a run are dropped when it has not answered for runMemory.
	runMemory = 10 * time.Minute
	// maxRuns limits the runs with counts, because a named pool can have many more.
	maxRuns = 2048
)

// trafficRecorder counts answers. The zero value is ready to use.
type trafficRecorder struct {
	mu   sync.Mutex
	urls map[string]*urlTraffic // by site.URL.Key
	runs map[site.Run]*runTraffic
	// droppedAt is when dropQuietRuns last ran.
	droppedAt time.Time
}

type urlTraffic struct {
	tree     string
	total    site.Figures
	statuses [5]int64
	latency  time.Duration
	recent   [recentSteps]period
	minutes  [site.HistoryMinutes]period
	pages    pageTable
	hang     hangCheck
	lastSlow time.Time // of a slow request
	// failureSurplus is by how many the failures outnumber the good answers since failingSince.
	failureSurplus int
	failingSince   time.Time
}

// period is an element of a ring. number counts the periods since 1970, so that all nodes agree on where they begin.
type period struct {
	number int64
	site.Figures
}

type runTraffic struct {
	site.Counts
	last  time.Time
	pages pageTable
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

func (t *trafficRecorder) getOrAddURL(to *route) *urlTraffic {
	if t.urls == nil {
		t.urls = make(map[string]*urlTraffic)
	}
	u := t.urls[to.key]
	if u == nil {
		u = &urlTraffic{tree: to.Tree(), pages: make(pageTable)}
		t.urls[to.key] = u
	}
	return u
}

func (t *trafficRecorder) getOrAddRun(run site.Run, now time.Time) *runTraffic {
	if t.runs == nil {
		t.runs = make(map[site.Run]*runTraffic)
	}
	r := t.runs[run]
	if r == nil {
		if len(t.runs) >= maxRuns || now.Sub(t.droppedAt) > time.Second {
			t.dropQuietRuns(now)
		}
		r = &runTraffic{pages: make(pageTable)}
		t.runs[run] = r
	}
	r.last = now
	return r
}

// dropQuietRuns drops the counts that are older than runMemory. If the table is still full, it drops the oldest quarter.
func (t *trafficRecorder) dropQuietRuns(now time.Time) {
	t.droppedAt = now
	maps.DeleteFunc(t.runs, func(_ site.Run, r *runTraffic) bool { return now.Sub(r.last) > runMemory })
	if len(t.runs) < maxRuns {
		return
	}
	oldestFirst := slices.SortedFunc(maps.Keys(t.runs), func(a, b site.Run) int { return t.runs[a].last.Compare(t.runs[b].last) })
	for _, run := range oldestFirst[:maxRuns/4] {
		delete(t.runs, run)
	}
}

// addAnswer counts an answer that begins now. The proxy's own answers, as at a limit, count for the URL but for no run.
// So do the answers that an unreachable node has delayed.
func (t *trafficRecorder) addAnswer(x *exchange, status int) {
	now := time.Now()
	took := now.Sub(x.began)
	t.mu.Lock()
	defer t.mu.Unlock()
	u, hasRun := t.getOrAddURL(x.route), x.run.Path != "" && !x.hasSeenOutage.Load()
	o := site.Outcome{Status: status, IsClientsFault: x.isClientsFault(status), IsInHang: hasRun && u.hang.instance == x.run.Path}
	o.FoundNoInstance = x.foundNoInstance
	one := site.Figures{Counts: site.CountOne(o.HasFailed())}
	one.Latencies.Observe(took)
	u.total.Add(&one)
	u.statuses[min(status/100, len(u.statuses))-1]++
	u.latency += took
	periodAt(u.recent[:], periodNumber(now, recentStep)).Add(&one)
	periodAt(u.minutes[:], periodNumber(now, time.Minute)).Add(&one)
	u.trackFailures(o, now)
	if !hasRun || !o.IsEvidence() {
		return
	}
	if o.IsInHang && !o.HasFailed() && x.page.path == u.hang.path {
		u.hang.instance = ""
	}
	u.pages.addAnswer(x.route, x.page, o, took)
	t.getOrAddRun(x.run, now).addAnswer(x, o, took)
}

func (r *runTraffic) addAnswer(x *exchange, o site.Outcome, took time.Duration) {
	r.Counts = r.Plus(site.CountOne(o.HasFailed()))
	r.pages.addAnswer(x.route, x.page, o, took)
}

// trackFailures notes since when failures outnumber the good answers.
func (u *urlTraffic) trackFailures(o site.Outcome, now time.Time) {
	const maxSurplus = 20
	switch {
	case o.HasFailed() && u.failureSurplus == 0:
		u.failureSurplus, u.failingSince = 1, now
	case o.HasFailed():
		u.failureSurplus = min(u.failureSurplus+1, maxSurplus)
	case o.IsEvidence():
		u.failureSurplus = max(u.failureSurplus-1, 0)
	}
}

// addHiddenAnswer counts an answer of a run that the visitor does not get, because the request is sent again.
func (t *trafficRecorder) addHiddenAnswer(x *exchange, run site.Run, status int) {
	if run.Path == "" || x.hasSeenOutage.Load() {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	r := t.getOrAddRun(run, time.Now())
	if status == http.StatusNotFound && !site.IsAsset(x.page.path) {
		r.pages.getOrAddPage(x.page.id).Missing++
	}
	r.addAnswer(x, site.Outcome{Status: status}, time.Since(x.began))
}

// addProbeAnswer remembers how quickly a page has answered the cluster's own request.
func (t *trafficRecorder) addProbeAnswer(to *route, path string, status int, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.getOrAddURL(to).pages.addAnswer(to, newVisitedPage(to, http.MethodGet, path), site.Outcome{Status: status}, took)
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
	report.Runs = t.describeRuns(q.Tree)
	return report
}

// describeRuns lists the runs of a tree. If there are too many pages, only the newest runs have theirs.
func (t *trafficRecorder) describeRuns(treeName string) (all []site.RunTraffic) {
	for run, r := range t.runs {
		if strings.HasPrefix(run.Path, treeName+"/") {
			all = append(all, site.RunTraffic{Run: run, Counts: r.Counts})
		}
	}
	slices.SortFunc(all, func(a, b site.RunTraffic) int {
		return cmp.Or(cmp.Compare(b.Epoch, a.Epoch), cmp.Compare(a.Path, b.Path))
	})
	for i, pages := 0, 0; i < len(all) && pages < maxReportedPages; i++ {
		for _, p := range t.runs[all[i].Run].pages {
			all[i].Pages = append(all[i].Pages, p.describePage())
			pages++
		}
	}
	return all
}

func (u *urlTraffic) describeAt(key string, now time.Time, withHistory bool) site.Traffic {
	out := site.Traffic{Key: key, Tree: u.tree, Total: u.total, Statuses: u.statuses, Seconds: u.latency.Seconds()}
	if u.hang.instance != "" {
		out.Hanging, out.FailingFor = u.hang.instance, now.Sub(u.hang.since)
	} else if u.failureSurplus > 0 {
		out.FailingFor = now.Sub(u.failingSince)
	}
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
