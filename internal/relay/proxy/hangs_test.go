package proxy

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

func inShop(t *testing.T, test func(*world)) {
	inWorld(t, site.Table{Routes: []site.Route{routeTo("shop/web", "http://shop.test"), routeTo("blog/web", "http://shop.test/blog")}}, test)
}

func (w *world) setProgram(handler http.HandlerFunc) { w.handler.Store(&handler) }

func neverAnswer(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// visitFor requests a path, and leaves after some time.
func (w *world) visitFor(path string, patience time.Duration) {
	v := w.open("10.0.0.1", "GET "+path+" HTTP/1.1|Host: shop.test||")
	pass(patience)
	v.Close()
	pass(time.Millisecond)
}

func (w *world) reportOfShop() *site.Report {
	return w.s.Answer(w.Context(), &site.Query{Tree: "shop"})
}

func (w *world) expectHang(hangs bool, failures int64) {
	w.Helper()
	if got := w.reportOfShop().URLs[0]; got.IsFailing() != hangs || got.Total.Errors != failures {
		w.Errorf("the hanging instance is %q, and the counts are %+v", got.Hanging, got.Total.Counts)
	}
}

func TestHangIsConfirmedAndEnds(t *testing.T) {
	for _, patience := range []time.Duration{time.Second, 5 * time.Second} {
		inShop(t, func(w *world) {
			w.visitFor("/", 0)
			w.setProgram(neverAnswer)
			w.visitFor("/cart", patience)
			w.expectHang(false, 0)
			pass(site.HangTime)
			w.visitFor("/cart", patience)
			w.expectHang(true, 1)
			w.setProgram(echoRequest)
			pass(site.HangTime)
			w.expectHang(false, 1)
		})
	}
}

func TestLongPollsAndImpatientVisitorsAreNoHang(t *testing.T) {
	inShop(t, func(w *world) {
		for range 20 {
			w.visitFor("/wait", 20*time.Second)
			w.expectHang(false, 0)
		}
	})
}

func TestSiteThatHasNeverAnsweredGetsMoreTime(t *testing.T) {
	inShop(t, func(w *world) {
		w.setProgram(neverAnswer)
		w.visitFor("/", 2*time.Minute)
		w.expectHang(false, 0)
		pass(time.Minute)
		w.expectHang(true, 0)
	})
}

func TestProbeFollowsRedirectsOnItsOwnPort(t *testing.T) {
	for location, want := range map[string]int{
		"/login": 500, "http://shop.test:80/login": 500, "/cookie": 200, "/stream": 200, "/wait": 0, "/": http.StatusLoopDetected,
		"http://other.test/login": 302, "https://shop.test/": 302, "/blog/login": 302,
	} {
		inShop(t, func(w *world) {
			w.setProgram(func(out http.ResponseWriter, r *http.Request) {
				switch path := r.URL.Path; {
				case path == "/":
					http.SetCookie(out, &http.Cookie{Name: "seen", Value: "1"})
					http.Redirect(out, r, location, http.StatusFound)
				case path == "/stream":
					http.NewResponseController(out).Flush()
					neverAnswer(out, r)
				case path == "/wait":
					neverAnswer(out, r)
				case path != "/cookie" || len(r.Cookies()) == 0:
					out.WriteHeader(http.StatusInternalServerError)
				}
			})
			got := w.s.sendProbe(w.Context(), site.Probe{Key: "shop.test", Patience: site.HangTime})
			if got.Status != want || got.TimedOut != (want == 0) || got.Took > time.Second && want != 0 {
				w.Errorf("a redirect to %s gives %+v, want %d", location, got, want)
			}
		})
	}
}

func TestPagesAreLimitedAndFrequentOnesStay(t *testing.T) {
	inShop(t, func(w *world) {
		for i := range 200 {
			w.visitFor(fmt.Sprint("/items/", i), 0)
			w.visitFor(fmt.Sprintf("/%c%c", 'a'+i/20, 'a'+i%20), 0)
		}
		pages, most := w.reportOfShop().Runs[0].Pages, int64(0)
		for _, p := range pages {
			most = max(most, p.Requests)
		}
		if len(pages) != maxPages || most != 200 {
			w.Errorf("there are %d pages, with at most %d requests", len(pages), most)
		}
	})
}

func TestHangOfOnePageLastsWhileItHasVisitors(t *testing.T) {
	inShop(t, func(w *world) {
		w.setProgram(echoRequest)
		for range minQuickAnswers {
			w.visitFor("/wait", 0)
		}
		w.handler.Store(nil)
		w.visitFor("/wait", 20*time.Second)
		w.expectHang(true, 1)
		pass(pageHangMemory)
		w.expectHang(false, 1)
	})
}

func TestUnknownMethodIsNoFailure(t *testing.T) {
	inShop(t, func(w *world) {
		w.setProgram(func(out http.ResponseWriter, _ *http.Request) { out.WriteHeader(http.StatusNotImplemented) })
		w.expect(w.open("10.0.0.1", "BREW / HTTP/1.1|Host: shop.test||"), http.StatusNotImplemented)
		w.visitFor("/", 0)
		w.expectHang(false, 1)
	})
}

func TestHeldRequestHasFailedIfItsVisitorLeaves(t *testing.T) {
	inShop(t, func(w *world) {
		w.hasNoInstance.Store(true)
		w.visitFor("/", time.Millisecond)
		w.expectHang(false, 0)
		for range 5 {
			w.visitFor("/", time.Second)
		}
		w.expectHang(true, 5)
	})
}
