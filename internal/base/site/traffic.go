package site

import "time"

// Counts is a number of requests, and how many of them have failed. See Outcome.
type Counts struct {
	Requests int64 `json:"requests"`
	Errors   int64 `json:"errors" doc:"Requests that got a 5xx status, or no answer from a program that hangs"`
}

// Plus returns the sum of two Counts.
func (c Counts) Plus(d Counts) Counts { return Counts{c.Requests + d.Requests, c.Errors + d.Errors} }

// Minus returns the difference of two Counts.
func (c Counts) Minus(d Counts) Counts { return Counts{c.Requests - d.Requests, c.Errors - d.Errors} }

// ErrorShare returns the fraction of errors, from 0 to 1.
func (c Counts) ErrorShare() float64 { return float64(c.Errors) / float64(max(1, c.Requests)) }

// LatencyBounds returns the upper bounds of the buckets of a Latencies. The last bucket has no bound. They are the
// bounds of package metrics.
func LatencyBounds() [12]time.Duration {
	const ms = time.Millisecond
	return [...]time.Duration{ms / 2, ms, 5 * ms / 2, 5 * ms, 10 * ms, 25 * ms, 50 * ms, 100 * ms, 250 * ms, 1000 * ms, 2500 * ms, 10000 * ms}
}

// Latencies is a histogram of the times until an answer began.
type Latencies [13]int64

// Observe adds one answer.
func (l *Latencies) Observe(took time.Duration) {
	bucket := 0
	for _, bound := range LatencyBounds() {
		if took > bound {
			bucket++
		}
	}
	l[bucket]++
}

// Quantile estimates the time within which the fraction q of the answers began. It returns 0 if there are no answers.
func (l *Latencies) Quantile(q float64) time.Duration {
	var total, below int64
	for _, n := range l {
		total += n
	}
	rank, lower := q*float64(total), time.Duration(0)
	for i, upper := range LatencyBounds() {
		if total == 0 || l[i] > 0 && float64(below+l[i]) >= rank {
			return lower + time.Duration(float64(upper-lower)*(rank-float64(below))/float64(max(1, l[i])))
		}
		below, lower = below+l[i], upper
	}
	return lower
}

// Figures describes the answers of a period.
type Figures struct {
	Counts
	Latencies Latencies `json:"latencies"`
}

// Add adds the answers of other to f.
func (f *Figures) Add(other *Figures) {
	f.Counts = f.Plus(other.Counts)
	for i, n := range other.Latencies {
		f.Latencies[i] += n
	}
}

// Lengths of the history that a relay keeps of each URL.
const (
	HistoryMinutes = 60
	// RecentTime is the period of Traffic.Recent.
	RecentTime = time.Minute
)

// Traffic describes the requests for one URL that a relay has answered.
type Traffic struct {
	Key  string `json:"key" doc:"The host and the path of the URL"`
	Tree string `json:"tree"`
	// Total, Statuses and Seconds count since the relay started. Statuses counts 1xx to 5xx, and Seconds is the sum of the latencies.
	Total    Figures  `json:"total"`
	Statuses [5]int64 `json:"statuses"`
	Seconds  float64  `json:"seconds"`
	// Recent covers the last RecentTime. Latest covers only its last few seconds.
	Recent Figures `json:"recent"`
	Latest Counts  `json:"latest"`
	// Hanging is an instance that does not answer the relay's own request. FailingFor is for how long it has not, or else for
	// how long most requests have failed.
	Hanging    string        `json:"hanging,omitempty" doc:"An instance that does not answer the cluster's own request"`
	FailingFor time.Duration `json:"failing_for,omitempty" hidden:"true"`
	// Minutes has the HistoryMinutes that end now, the oldest first. It is set only for Query.History.
	Minutes []Figures `json:"minutes,omitempty"`
}

// Add adds the figures of another relay for the same URL.
func (t *Traffic) Add(other *Traffic) {
	t.Total.Add(&other.Total)
	t.Recent.Add(&other.Recent)
	t.Latest, t.Seconds = t.Latest.Plus(other.Latest), t.Seconds+other.Seconds
	t.Hanging, t.FailingFor = max(t.Hanging, other.Hanging), max(t.FailingFor, other.FailingFor)
	for i, n := range other.Statuses {
		t.Statuses[i] += n
	}
	if t.Minutes == nil && other.Minutes != nil {
		t.Minutes = make([]Figures, HistoryMinutes)
	}
	for i := range min(len(other.Minutes), HistoryMinutes) {
		t.Minutes[i].Add(&other.Minutes[i])
	}
}

// IsFailing reports whether the site hangs, or most requests of the last minute have failed and still do.
func (t *Traffic) IsFailing() bool {
	const minErrors = 5
	return t.Hanging != "" || t.Recent.Errors >= minErrors && t.Recent.ErrorShare() > 0.5 && (t.Latest.Requests == 0 || t.Latest.Errors > 0)
}

// Run identifies a process that answers requests.
type Run struct {
	Path  string `json:"path"`
	Epoch uint64 `json:"epoch"`
}

// RunTraffic counts the answers of one run, since the relay started.
type RunTraffic struct {
	Run
	Counts
	Pages []PageTraffic `json:"pages,omitempty" hidden:"true"`
}

// PageTraffic counts the answers of one run for a page.
type PageTraffic struct {
	Page Page `json:"page"`
	Counts
	// Latest covers only the last answers.
	Latest Counts `json:"latest"`
	// Slow counts the requests that waited for SlowTime, or whose visitor gave up.
	Slow int64 `json:"slow,omitempty"`
	// Missing counts the 404 answers that the other revision has replaced, except for assets.
	Missing int64 `json:"missing,omitempty"`
	// Key and Path name the URL and the path of a GET request that was answered quickly.
	Key  string `json:"key,omitempty"`
	Path string `json:"path,omitempty"`
}

// Request is a line of the request log.
type Request struct {
	Time     time.Time     `json:"time" doc:"When the answer ended, by the clock of the node"`
	Node     string        `json:"node,omitempty" doc:"The node that accepted the request"`
	Client   string        `json:"client"`
	Method   string        `json:"method"`
	Host     string        `json:"host"`
	Path     string        `json:"path" doc:"Without the query"`
	Status   int           `json:"status" doc:"499 if the client left before the answer"`
	Bytes    int64         `json:"bytes"`
	Duration time.Duration `json:"duration" doc:"Nanoseconds"`
	Child    string        `json:"child" doc:"The instance that answered, or else the child that has the URL"`
}

// Query is a question to a relay about sites. Without Probe, Log, Health or Visits, it asks for the traffic.
type Query struct {
	// Tree limits the traffic to one tree, and adds Report.Runs. History adds Traffic.Minutes.
	Tree    string
	History bool
	// Limits adds Report.Limits.
	Limits bool
	Probe  *Probe
	Log    *LogQuery
	// Health asks for Report.Unhealthy, and Visits for Report.Visits.
	Health, Visits bool
}

// Probe asks a relay to send a GET request for a URL. It appears in no figures and no log.
type Probe struct {
	// Key is URL.Key. Instance, if set, is the only worker that may answer. A Named URL needs it, and takes its host from it.
	Key, Instance string
	// Path, if set, replaces the path of the URL. Patience is how long to wait for the answer.
	Path     string
	Patience time.Duration
}

// LogQuery selects the Last lines of the request log that are later than Since, and concern the child at Path or below it.
type LogQuery struct {
	Path  string
	Since time.Time
	Last  int
}

// Report is the answer to a Query.
type Report struct {
	URLs   []Traffic             `json:"urls,omitempty"`
	Runs   []RunTraffic          `json:"runs,omitempty"`
	Log    []Request             `json:"log,omitempty"`
	Limits map[Limit]LimitReport `json:"limits,omitempty" hidden:"true"`
	// Visits has the time since the last visit of each host with an automatic certificate, if that was within a minute.
	Visits map[string]time.Duration `json:"visits,omitempty" hidden:"true"`
	// Reply is the result of a Probe.
	Reply Reply `json:"-" cbor:"reply,omitzero"`
	// Unhealthy is true if load balancers should avoid the node.
	Unhealthy bool `json:"-" cbor:"unhealthy,omitempty"`
}
