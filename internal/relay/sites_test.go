package relay_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/internal/wire/link"
)

const sitePort = 8080

// inSiteWorld runs a test whose port has the URL http://shop.test, once with a client on the node b, and once on another node.
func inSiteWorld(t *testing.T, test func(w *world, entry *node)) {
	nearAndFar(t, func(w *world, entry *node) {
		w.declareSite()
		test(w, entry)
	})
}

func (w *world) declareSite() {
	w.declareAddress(link.Address{HasURL: true})
	routes := []site.Route{{Host: "shop.test", Address: id}}
	w.tell(link.PortsDown{Sites: &site.Table{Routes: routes, Settings: site.Settings{HTTPPort: sitePort, HTTPSPort: 8443}, Listens: true}})
}

// webProgram is a program that speaks HTTP.
type webProgram struct {
	*program
	conns, requests atomic.Int64
}

// serveHTTP answers each request with what answer returns. With the status 0 it closes the connection instead.
func (p *program) serveHTTP(answer func(*http.Request) (status int)) *webProgram {
	web := &webProgram{program: p}
	p.serve(func(conn net.Conn) {
		web.conns.Add(1)
		for in := bufio.NewReader(conn); ; {
			r, err := http.ReadRequest(in)
			if err != nil {
				return
			}
			io.Copy(io.Discard, r.Body)
			web.requests.Add(1)
			status := answer(r)
			if status == 0 {
				return
			}
			fmt.Fprintf(conn, "HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n", status)
		}
	})
	return web
}

func answerAfter(pause time.Duration, status int) func(*http.Request) int {
	return func(*http.Request) int { <-time.After(pause); return status }
}

func (n *node) dialSite() (net.Conn, error) {
	return n.w.net.Host("10.0.0.99").Dial(context.Background(), fmt.Sprint(n.ip, ":", sitePort))
}

// request returns the status of a request through a node, or 0 if there is no answer.
func (n *node) request(method string) int {
	conn, err := n.dialSite()
	if err != nil {
		return 0
	}
	defer conn.Close()
	fmt.Fprintf(conn, "%s / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 0\r\n\r\n", method)
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0
	}
	return answer.StatusCode
}

func (w *world) expectStatus(got, want int) {
	w.Helper()
	if got != want {
		w.Errorf("the status is %d, want %d", got, want)
	}
}

func TestOnlySafeRequestsShareConnections(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		p := w.b.start(child, 0).serveHTTP(answerAfter(0, 200))
		w.route(p.program)
		for _, step := range []struct {
			method string
			conns  int64
		}{{"GET", 1}, {"HEAD", 1}, {"POST", 2}, {"DELETE", 3}, {"GET", 3}} {
			w.expectStatus(entry.request(step.method), 200)
			if pass(10 * time.Millisecond); p.conns.Load() != step.conns {
				w.Errorf("after a %s the program has had %d connections, want %d", step.method, p.conns.Load(), step.conns)
			}
		}
		if open := entry.usage()[id].Open; open != 0 {
			w.Errorf("%d connections count as open between requests", open)
		}
		began := time.Now()
		if p.stop(); time.Since(began) > relay.DrainTime {
			w.Errorf("an idle connection has delayed the stop by %v", time.Since(began))
		}
	})
}

// TestPlannedStopsFailNoRequest checks P31 with programs that die at their signal, and requests that are silent for longer
// than any connection that is not a request could be.
func TestPlannedStopsFailNoRequest(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		var turn, failed, sent atomic.Int64
		answer := func(*http.Request) int {
			<-time.After([]time.Duration{0, 3 * time.Millisecond, 40 * time.Millisecond, time.Millisecond, 1700 * time.Millisecond}[turn.Add(1)%5])
			return 200
		}
		all := []*program{w.b.start(child+"/1", 0).serveHTTP(answer).program, w.c.start(child+"/2", 0).serveHTTP(answer).program}
		w.route(all...)
		var stopped atomic.Bool
		var clients sync.WaitGroup
		for _, method := range []string{"GET", "GET", "GET", "GET", "POST", "POST"} {
			clients.Go(func() {
				for ; !stopped.Load(); sent.Add(1) {
					if entry.request(method) != 200 {
						failed.Add(1)
					}
				}
			})
		}
		for i := range 10 {
			<-time.After(777 * time.Millisecond)
			old := all[i%2]
			old.stop()
			all[i%2] = old.node.start(old.Path, 0).serveHTTP(answer).program
		}
		stopped.Store(true)
		if clients.Wait(); failed.Load() > 0 || sent.Load() < 100 {
			w.Errorf("P31: %d of %d requests failed", failed.Load(), sent.Load())
		}
	})
}

func TestStopWaitsForRequestsWithinLimits(t *testing.T) {
	for name, c := range map[string]struct {
		instances int
		drain     time.Duration
		header    string
		want      time.Duration
	}{
		"default":       {2, 0, "", relay.RequestDrainTime},
		"only instance": {1, 0, "", hold / 3},
		"own drain":     {1, time.Minute, "", time.Minute},
		"event stream":  {2, 0, "Accept: text/event-stream\r\n", 0},
		"WebSocket":     {2, 0, "Connection: Upgrade\r\nUpgrade: websocket\r\n", 0},
	} {
		t.Run(name, func(t *testing.T) {
			inSiteWorld(t, func(w *world, entry *node) {
				w.port.Drain = c.drain
				p := w.b.start(child+"/1", 0).serve(func(conn net.Conn) { io.Copy(io.Discard, conn) })
				w.route([]*program{p, w.c.start(child+"/2", 0)}[:c.instances]...)
				conn, err := entry.dialSite()
				w.must(err)
				defer conn.Close()
				fmt.Fprintf(conn, "GET / HTTP/1.1\r\nHost: shop.test\r\n%s\r\n", c.header)
				pass(2 * time.Second)
				w.expectStopAfter(p, c.want)
			})
		})
	}
}

// TestOnlySafeRequestsAreRepeated checks P31 with programs that read a request and then close the connection.
func TestOnlySafeRequestsAreRepeated(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		first, second := w.b.start(child+"/1", 0).serveHTTP(answerAfter(0, 0)), w.c.start(child+"/2", 0).serveHTTP(answerAfter(0, 0))
		w.route(first.program, second.program)
		for method, want := range map[string]int64{"GET": 2, "HEAD": 2, "POST": 1, "PUT": 1, "DELETE": 1} {
			w.expectStatus(entry.request(method), http.StatusBadGateway)
			if got := first.requests.Swap(0) + second.requests.Swap(0); got != want {
				w.Errorf("P31: a %s has reached programs %d times, want %d", method, got, want)
			}
		}
	})
}

func TestRequestIsHeldUntilProgramListens(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		p := w.b.start(child, 0)
		w.route(p)
		began := time.Now()
		if w.expectStatus(entry.request("POST"), http.StatusServiceUnavailable); time.Since(began) < hold {
			w.Errorf("the request was held for only %v", time.Since(began))
		}
		time.AfterFunc(hold/2, func() { p.serveHTTP(answerAfter(0, 200)) })
		w.expectStatus(entry.request("POST"), 200)
	})
}

func TestNotFoundIsTriedOnOtherRevision(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		lacks, has := w.b.start(child+"/1", 0).serveHTTP(answerAfter(0, 404)), w.c.start(child+"/2", 0).serveHTTP(answerAfter(0, 200))
		countNotFound := func(method string) (count int) {
			for range 30 {
				if entry.request(method) == 404 {
					count++
				}
			}
			return count
		}
		if w.route(lacks.program, has.program); countNotFound("GET") == 0 {
			w.Error("a 404 was repeated although no update is under way")
		}
		for _, outdated := range []*webProgram{lacks, has} {
			var route []link.Backend
			for _, p := range []*webProgram{lacks, has} {
				route = append(route, link.Backend{Path: p.Path, Node: p.node.ip, Gate: p.node.Tell(true).Gate, Outdated: p == outdated})
			}
			w.tell(link.PortsDown{Routes: map[string][]link.Backend{id: route}})
			if gets, posts := countNotFound("GET"), countNotFound("POST"); gets > 0 || posts == 0 {
				w.Errorf("while %s is outdated, %d GETs and %d POSTs got 404", outdated.Path, gets, posts)
			}
		}
		usage, err := entry.Ask(w.Context(), relay.Request{Sites: &site.Query{Tree: "shop"}})
		w.must(err)
		missing := make(map[string]int64)
		for _, run := range usage[""].Sites.Runs {
			for _, page := range run.Pages {
				missing[run.Path] += page.Missing
			}
		}
		if missing[lacks.Path] == 0 || missing[has.Path] > 0 {
			w.Errorf("the replaced 404 answers are counted as %v", missing)
		}
	})
}

func TestFailingInstanceGetsFewRequests(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		broken, good := w.b.start(child+"/1", 0).serveHTTP(answerAfter(0, 500)), w.c.start(child+"/2", 0).serveHTTP(answerAfter(20*time.Millisecond, 200))
		w.route(broken.program, good.program)
		for range 100 {
			entry.request("GET")
		}
		usage, err := entry.Ask(w.Context(), relay.Request{Sites: &site.Query{Tree: "shop"}})
		w.must(err)
		report, failures := usage[""].Sites, broken.requests.Load()
		if want := (site.Counts{Requests: 100, Errors: failures}); failures > 10 || report.URLs[0].Total.Counts != want {
			w.Errorf("the broken instance got %d requests, and the relay reports %+v", failures, report.URLs[0].Total.Counts)
		}
		for _, run := range report.Runs {
			if isBroken := run.Run == (site.Run{Path: broken.Path, Epoch: uint64(broken.Epoch)}); isBroken != (run.Errors == failures) {
				w.Errorf("the relay reports %+v", run)
			}
		}
	})
}

func TestKeptConnectionRespectsReadinessAndLease(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		p := w.b.start(child, time.Minute).serveHTTP(answerAfter(0, 200))
		w.route(p.program)
		for _, fault := range []func(){func() { w.b.unready.Store(true); pass(150 * time.Millisecond) }, func() { w.b.frozen.Add(int64(time.Minute)) }} {
			w.b.unready.Store(false)
			w.expectStatus(entry.request("GET"), 200)
			fault()
			before := p.requests.Load()
			if w.expectStatus(entry.request("GET"), http.StatusServiceUnavailable); p.requests.Load() != before {
				w.Error("the program has received the request")
			}
		}
	})
}

func TestNextAgentKeepsSites(t *testing.T) {
	inSiteWorld(t, func(w *world, _ *node) {
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, 200)).program)
		w.a.end()
		w.a.startAgent()
		pass(time.Second)
		w.a.machine.KillRelay(1) // without a leader, the next relay can only get the sites from the agent
		pass(time.Second)
		w.expectStatus(w.a.request("GET"), 200)
		w.declare(true)
		if _, err := w.a.dialSite(); err == nil || !strings.Contains(err.Error(), "refused") {
			w.Errorf("without a URL, connecting gives: %v", err)
		}
	})
}

func TestSlowSiteClientsAreDropped(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, 200)).program)
		for sent, want := range map[string]time.Duration{"GET / HT": proxy.HeaderTimeout, "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n": proxy.IdleTimeout} {
			conn, err := entry.dialSite()
			w.must(err)
			began := time.Now()
			io.WriteString(conn, sent)
			io.Copy(io.Discard, conn)
			if conn.Close(); time.Since(began).Round(time.Second) != want {
				w.Errorf("after %q the connection was closed after %v, want %v", sent, time.Since(began), want)
			}
		}
	})
}

func TestLimitOfSiteConnections(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareSite()
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, 200)).program)
		conns := make([]net.Conn, proxy.MaxConnections)
		var dialing sync.WaitGroup
		for first := 0; first < len(conns); first += 100 {
			for i := range 100 {
				dialing.Go(func() { conns[first+i], _ = w.a.dialSite() })
			}
			dialing.Wait()
		}
		pass(10 * time.Millisecond)
		w.expectStatus(w.a.request("GET"), 0)
		conns[0].Close()
		pass(10 * time.Millisecond)
		w.expectStatus(w.a.request("GET"), 200)
	})
}

func TestAbandonedUploadDelaysNoStop(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		routes := []site.Route{{Host: "shop.test", Address: id, ResponseTimeout: time.Second}}
		w.tell(link.PortsDown{Sites: &site.Table{Routes: routes, Settings: site.Settings{HTTPPort: sitePort, HTTPSPort: 8443}, Listens: true}})
		p := w.b.start(child, 0).serve(func(net.Conn) { <-w.Context().Done() })
		w.route(p)
		conn, err := entry.dialSite()
		w.must(err)
		const size = 16 << 20
		go fmt.Fprintf(conn, "POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: %d\r\n\r\n%s", size, make([]byte, size))
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		w.must(err)
		w.expectStatus(answer.StatusCode, http.StatusGatewayTimeout)
		conn.Close()
		pass(2 * time.Second)
		began := time.Now()
		p.stop()
		if took := time.Since(began); took > relay.DrainTime {
			w.Errorf("the stop has taken %v", took)
		}
	})
}

func TestClientsLeaveDrainedNode(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, 200)).program)
		for _, draining := range [][]string{{entry.ip}, nil} {
			w.tell(link.PortsDown{Absent: &link.Absent{Draining: draining}})
			conn, err := entry.dialSite()
			w.must(err)
			io.WriteString(conn, "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n")
			answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
			w.must(err)
			if answer.Close != (draining != nil) {
				w.Errorf("while %v are drained, the connection is closed: %v", draining, answer.Close)
			}
			conn.Close()
		}
	})
}

// A program that is being killed still accepts connections for a moment.
func TestRepeatedRequestTriesAnotherInstance(t *testing.T) {
	inSiteWorld(t, func(w *world, entry *node) {
		dying, good := w.b.start(child+"/1", 0).serveHTTP(answerAfter(0, 0)), w.c.start(child+"/2", 0).serveHTTP(answerAfter(0, 200))
		w.route(dying.program, good.program)
		for range 30 {
			w.expectStatus(entry.request("GET"), 200)
			pass(2 * time.Second)
		}
	})
}
