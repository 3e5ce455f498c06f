package proxy

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

const (
	getShop    = "GET / HTTP/1.1|Host: shop.test||"
	waitAtSlow = "GET /wait HTTP/1.1|Host: slow.test||"
	postToShop = "POST / HTTP/1.1|Host: shop.test|Content-Length: 2||"
	smallLimit = 16
)

func twoSites() site.Table {
	return site.Table{
		Settings: site.Settings{Trust: []string{"10.0.0.1"}},
		Routes:   []site.Route{routeTo("shop/web", "http://shop.test"), routeTo("slow/web", "http://slow.test")},
	}
}

func TestHungSiteGivesWay(t *testing.T) {
	inWorld(t, twoSites(), func(w *world) {
		w.s.limits.requests.Limit = smallLimit
		var last visit
		for range smallLimit {
			last = w.open("10.0.0.1", waitAtSlow)
		}
		pass(time.Hour)
		w.expect(w.open("10.0.0.1", waitAtSlow), 503)
		w.expect(w.open("10.0.0.1", getShop), 200)
		w.s.limits.streams.Limit = 1
		for _, want := range []int{isOpen, 503} {
			w.expect(w.open("10.0.0.1", "GET /wait HTTP/1.1|Host: slow.test|Accept: text/event-stream||"), want)
		}
		w.open("10.0.0.1", postToShop) // it takes the reserve
		w.expect(last, isOpen)
		w.expect(w.open("10.0.0.1", getShop), 200)
		w.expect(last, 503)
		w.expectBlame(site.LimitRequests, "slow.test")
		pass(2 * site.RecentTime)
		w.expectBlame(site.LimitRequests, "")
	})
}

func TestStalledUploadsGiveWay(t *testing.T) {
	inWorld(t, twoSites(), func(w *world) {
		w.s.limits.requests.Limit = smallLimit
		flood := strings.Replace(postToShop, "||", "|X-Forwarded-For: 192.0.2.1||", 1)
		quiet, first := w.open("192.0.2.2", postToShop), w.open("10.0.0.1", flood)
		for range smallLimit - 2 {
			w.open("10.0.0.1", flood)
		}
		w.expect(w.open("192.0.2.1", getShop), 429)
		pass(time.Hour)
		w.expect(first, isOpen)
		w.expect(w.open("192.0.2.3", getShop), 200)
		w.expect(first, isClosed)
		w.expectBlame(site.LimitRequests, "192.0.2.1")
		io.WriteString(quiet, "ok")
		pass(0)
		w.expect(quiet, 200)
	})
}

func TestIdleConnectionsGiveWay(t *testing.T) {
	for _, limit := range []site.Limit{site.LimitConnections, site.LimitFiles} {
		table := twoSites()
		table.Settings.ProxyProtocol = true
		inWorld(t, table, func(w *world) {
			if limit == site.LimitFiles {
				w.s.limits.files.Limit = smallLimit
			} else {
				w.s.limits.connections.Limit = smallLimit
			}
			from := func(client int) string { return fmt.Sprintf("PROXY TCP4 192.0.2.%d 10.0.0.9 1 80|", client) }
			other, first := w.open("10.0.0.1", from(2)), w.open("10.0.0.1", from(1))
			for range smallLimit - 2 {
				w.open("10.0.0.1", from(1))
			}
			w.expect(w.open("192.0.2.1", getShop), isClosed)
			pass(2 * minIdleTime)
			w.expect(w.open("10.0.0.1", from(3)+getShop), 200)
			w.expect(first, isClosed)
			w.expect(other, isOpen)
			w.expectBlame(limit, "192.0.2.1")
		})
	}
}

func TestClientWithMostMemoryGivesWay(t *testing.T) {
	inWorld(t, twoSites(), func(w *world) {
		quiet := w.open("192.0.2.2", postToShop)
		const large = "POST / HTTP/1.1|Host: shop.test|Content-Length: 9999999||"
		for range minClientMemory/uploadWindow + 1 {
			w.open("192.0.2.1", large).Write(make([]byte, uploadWindow))
		}
		pass(time.Second)
		w.s.limits.overload.measure = func() load { return load{memory: maxUsedMemory + 1, runnable: maxRunnable + 1} }
		other := w.open("192.0.2.3", getShop)
		pass(releaseTime)
		w.expect(other, 200)
		w.expect(quiet, isOpen)
		w.expectBlame(site.LimitMemory, "192.0.2.1")
	})
}

func TestHeadersAreLimited(t *testing.T) {
	inWorld(t, twoSites(), func(w *world) {
		const head = "POST / HTTP/1.1|Host: shop.test|"
		for rest, want := range map[string]int{
			strings.Repeat("a: b|", MaxHeaders) + "|":                 200,
			strings.Repeat("a: b|", MaxHeaders+1) + "|":               431,
			strings.Repeat("a: b|", 2*MaxHeaders):                     431,
			"Cookie: " + strings.Repeat("x", 2*MaxHeaderBytes) + "||": 431,
			"Content-Length: 20000||" + strings.Repeat("|", 10000):    200,
			"Transfer-Encoding: chunked||nonsense|":                   400,
		} {
			w.expect(w.open("192.0.2.1", head+rest), want)
		}
		w.expectBlame(site.LimitHeaders, "")
	})
}

func TestResponseTimeoutCountsOnlyTheProgramsTime(t *testing.T) {
	table := twoSites()
	table.Routes[0].ResponseTimeout = 10 * time.Second
	inWorld(t, table, func(w *world) {
		get := w.open("192.0.2.1", strings.Replace(getShop, "/", "/wait", 1))
		post := w.open("192.0.2.1", strings.Replace(postToShop, "/", "/wait", 1))
		expectTimeout := func(v visit) {
			pass(9 * time.Second)
			w.expect(v, isOpen)
			pass(time.Second)
			w.expect(v, 504)
		}
		expectTimeout(get)
		pass(65 * time.Second)
		io.WriteString(post, "ok")
		expectTimeout(post)
		w.expect(w.open("192.0.2.1", getShop), 200)
	})
}
