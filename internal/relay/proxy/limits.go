package proxy

import (
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
)

// This file has the limits that all sites of a node share, and records who had to give way at them.

// Limits of a node. Package share says what happens at the first three.
const (
	MaxConnections = 10_000
	// MaxRequests does not include WebSockets and event streams, of which there may be MaxStreams.
	MaxRequests = 4096
	MaxStreams  = 10_000
	// MaxHeaders and MaxHeaderBytes limit the headers of a request, and HeaderTimeout the time for them and for the handshake.
	MaxHeaders     = 128
	MaxHeaderBytes = 64 << 10
	HeaderTimeout  = 10 * time.Second
	// IdleTimeout is how long a client may keep a connection without a request, or may leave an answer unread.
	IdleTimeout = 2 * time.Minute

	maxAnswerHeaderBytes = 1 << 20
)

// limits is the state of the limits of one Server.
type limits struct {
	connections, requests, streams share.Pool
	// files counts the claims of the other pools together, because each may need a file descriptor.
	files    share.Pool
	overload overloadGuard

	mu      sync.Mutex
	reached map[site.Limit]reachedLimit
}

type reachedLimit struct {
	times       uint64
	since, last time.Time
	blame       share.Blame
}

func newLimits() *limits {
	l := &limits{reached: make(map[site.Limit]reachedLimit)}
	setUp := func(p *share.Pool, name site.Limit, limit int) {
		p.Limit = limit
		p.OnLimit = func(b share.Blame) { l.recordBlame(name, b) }
	}
	setUp(&l.connections, site.LimitConnections, MaxConnections)
	setUp(&l.requests, site.LimitRequests, MaxRequests)
	setUp(&l.streams, site.LimitStreams, MaxStreams)
	setUp(&l.files, site.LimitFiles, filesForSites())
	l.overload.measure = measureLoad
	l.overload.turns = make(chan struct{}, readsPerRound)
	return l
}

// filesForSites returns how many descriptors sites may use, so that some are left for other ports. It returns 0 if the other
// limits ensure that already.
func filesForSites() int {
	var limit syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // it cannot fail with these arguments
	if files := limit.Cur / 4 * 3; files < MaxConnections+MaxRequests+MaxStreams {
		return int(files)
	}
	return 0
}

// place is what a connection or a request holds: a claim in its own pool, and one in limits.files.
type place struct {
	pool      *share.Pool
	own, file share.Claim
}

func (l *limits) takePlace(p *place, pool *share.Pool, user share.User, holder share.Holder) (refusal share.Blame, ok bool) {
	p.pool = pool
	refusal, ok = pool.Admit(&p.own, user, holder)
	if ok {
		refusal, ok = l.files.Admit(&p.file, user, holder)
	}
	if !ok {
		pool.Release(&p.own)
	}
	return refusal, ok
}

func (l *limits) releasePlace(p *place) {
	p.pool.Release(&p.own)
	l.files.Release(&p.file)
}

func (l *limits) setHolder(p *place, holder share.Holder) {
	p.pool.SetHolder(&p.own, holder)
	l.files.SetHolder(&p.file, holder)
}

// answerOverload answers a request that has to give way. A client that is the cause itself gets no 5xx status, which would
// count against the site.
func answerOverload(w http.ResponseWriter, blame share.Blame) {
	w.Header().Set("Retry-After", strconv.Itoa(retryAfterSeconds))
	if blame.IsClient {
		http.Error(w, "Your address has too many requests. Try again in a moment.", http.StatusTooManyRequests)
	} else {
		http.Error(w, "This site has too many requests. Try again in a moment.", http.StatusServiceUnavailable)
	}
}

func (l *limits) recordBlame(name site.Limit, blame share.Blame) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, now := l.reached[name], time.Now()
	if now.Sub(r.last) > site.RecentTime {
		r.since = now
	}
	l.reached[name] = reachedLimit{times: r.times + 1, since: r.since, last: now, blame: blame}
}

// countTooManyHeaders counts such a request, but blames nobody, because it takes nothing from other clients.
func (l *limits) countTooManyHeaders() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reached[site.LimitHeaders] = reachedLimit{times: l.reached[site.LimitHeaders].times + 1}
}

// NoteRefusedAtGate records that this node has refused a request that another node has forwarded to an address.
func (s *Server) NoteRefusedAtGate(address string) {
	s.limits.recordBlame(site.LimitForwarded, share.Blame{Site: address})
}

func (l *limits) buildReport(sites *siteTable, now time.Time) map[site.Limit]site.LimitReport {
	l.mu.Lock()
	reached := maps.Clone(l.reached)
	l.mu.Unlock()
	all := make(map[site.Limit]site.LimitReport)
	for name, r := range reached {
		report := site.LimitReport{Times: r.times}
		switch {
		case now.Sub(r.last) > site.RecentTime:
		case r.blame.IsClient:
			report.Since = r.since
			report.Client = strings.TrimSuffix(r.blame.Client.String(), "/32")
		default:
			report.Since = r.since
			report.Child, _, _ = strings.Cut(r.blame.Site, ":")
			report.Key = sites.firstKeys[r.blame.Site]
		}
		all[name] = report
	}
	return all
}
