package proxy

import (
	"cmp"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
)

// This file finds programs that hang. A visitor's request only raises the suspicion, because it may be a long poll or ask
// for a slow page. The proxy then requests a page that the site has answered quickly before.

const (
	// minPatience is how long a visitor must have waited before leaving for the request to count as slow.
	minPatience = 300 * time.Millisecond
	// hangCheckPause is the pause after a check that has found no hang.
	hangCheckPause = 15 * time.Second
	// firstAnswerTime replaces site.HangTime if the page is not known to be quick. It is longer than usual long polls.
	firstAnswerTime = 150 * time.Second
	// pageHangMemory is how long a single page is checked without visitors. Each check may leave a thread of the program stuck.
	pageHangMemory = time.Minute
	// minQuickAnswers is how often a page must have been answered quickly to rule out that it is a long poll.
	minQuickAnswers = 10
)

// hangCheck is the state of the checks of one URL.
type hangCheck struct {
	isRunning bool
	// instance does not answer requests for path, since the time since. It is empty if no hang is confirmed.
	instance, path string
	since          time.Time
}

// awaitWatchedAnswer is like programConn.awaitAnswer, and notes a request that is slow or has waited for an unreachable node.
func (s *Server) awaitWatchedAnswer(c *programConn, r *http.Request) (*http.Response, error) {
	x := exchangeOf(r)
	defer func() {
		if c.gate.HasSeenOutage() {
			x.hasSeenOutage.Store(true)
		}
	}()
	if x.use == Stream {
		return c.awaitAnswer(r)
	}
	slow := time.AfterFunc(site.SlowTime, func() { s.noteSlowRequest(x, c.gate) })
	answer, err := c.awaitAnswer(r)
	if slow.Stop() && err != nil && r.Context().Err() != nil && time.Since(x.began) >= minPatience {
		go s.noteSlowRequest(x, c.gate)
	}
	return answer, err
}

// noteSlowRequest counts a slow request. Unless its URL is being checked already, it checks it for as long as it hangs.
func (s *Server) noteSlowRequest(x *exchange, gate Conn) {
	if x.progress.pending.Load() > 0 || x.gaveWay.Load() != nil || x.hasSeenOutage.Load() || gate.HasSeenOutage() {
		return
	}
	run := gate.Run()
	u, probe := s.traffic.addSlowRequest(x.route, x.page, run)
	if u == nil {
		return
	}
	for s.traffic.hasRecentSlowRequest(u) || probe.Path == cmp.Or(x.route.Path, "/") && !s.isLeaving.Load() {
		// A shorter wait was ended by response_timeout, which gives visitors 504.
		if reply := s.sendProbe(s.ctx, probe); !reply.TimedOut || reply.Took < probe.Patience {
			break
		}
		s.traffic.setHangCheck(u, hangCheck{isRunning: true, instance: run.Path, path: probe.Path, since: x.began})
	}
	s.traffic.setHangCheck(u, hangCheck{isRunning: true})
	wait.Sleep(s.ctx, hangCheckPause)
	s.traffic.setHangCheck(u, hangCheck{})
}

// addSlowRequest counts a slow request. If the caller must check for a hang, it returns the URL and what to request.
func (t *trafficRecorder) addSlowRequest(to *route, page visitedPage, run site.Run) (*urlTraffic, site.Probe) {
	t.mu.Lock()
	defer t.mu.Unlock()
	u := t.getOrAddURL(to)
	u.lastSlow = time.Now()
	t.getOrAddRun(run, u.lastSlow).pages.getOrAddPage(page.id).Slow++
	if u.hang.isRunning {
		return nil, site.Probe{}
	}
	u.hang.isRunning = true
	probe := site.Probe{Key: to.key, Path: cmp.Or(to.Path, "/"), Instance: run.Path, Patience: site.HangTime}
	slow, home := u.pages[page.id], u.pages[site.PageOf(to.key, http.MethodGet, probe.Path)]
	switch {
	case slow.isQuick() && slow.Requests >= minQuickAnswers:
		probe.Path = slow.Path
	case home.isQuick(), home == nil && slow.isQuick():
	default:
		probe.Patience = firstAnswerTime
	}
	return u, probe
}

func (t *trafficRecorder) setHangCheck(u *urlTraffic, check hangCheck) {
	t.mu.Lock()
	defer t.mu.Unlock()
	u.hang = check
}

func (t *trafficRecorder) hasRecentSlowRequest(u *urlTraffic) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Since(u.lastSlow) < pageHangMemory
}
