package relay_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
)

// The first instance answers with fromFirst, and any other with fromOther.
const fromFirst, fromOther = http.StatusOK, http.StatusAccepted

// withFirstInstance runs a test whose site has one instance, on the node b. It takes half a second for each answer.
func withFirstInstance(t *testing.T, test func(w *world, first *webProgram)) {
	inWorld(t, func(w *world) {
		w.declareSite()
		first := w.b.start(child+"/1", 0).serveHTTP(answerAfter(500*time.Millisecond, fromFirst))
		w.route(first.program)
		defer w.net.Resume(w.b.ip)
		test(w, first)
	})
}

// beginRequest sends a request through the node a, and returns when it has had time to reach a program.
func (w *world) beginRequest(method string) <-chan int {
	answered := make(chan int, 1)
	go func() { answered <- w.a.request(method) }()
	pass(100 * time.Millisecond)
	return answered
}

// addInstance starts an instance on the node c, and routes requests to it and to first.
func (w *world) addInstance(first *webProgram, answer func(*http.Request) int) *webProgram {
	other := w.c.start(child+"/2", 0).serveHTTP(answer)
	w.route(first.program, other.program)
	return other
}

// expectReply waits for the status of an answer, which must arrive within limit from now.
func (w *world) expectReply(answered <-chan int, status int, limit time.Duration) {
	w.Helper()
	select {
	case got := <-answered:
		if got != status {
			w.Errorf("P31: the status is %d, want %d", got, status)
		}
	case <-time.After(limit):
		w.Errorf("P31: there is no answer within %v", limit)
	}
}

func (w *world) expectRequests(p *webProgram, want int64) {
	w.Helper()
	if got := p.requests.Load(); got != want {
		w.Errorf("P31: %s has received %d requests, want %d", p.Path, got, want)
	}
}

func (n *node) querySites(q site.Query) *site.Report {
	usage, err := n.Ask(n.w.Context(), relay.Request{Sites: &q})
	n.w.must(err)
	return usage[""].Sites
}

func TestOnlySafeRequestsLeaveUnreachableNode(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		get, head, post := w.beginRequest("GET"), w.beginRequest("HEAD"), w.beginRequest("POST")
		other := w.addInstance(first, answerAfter(0, fromOther))
		w.pauseAndSuspect(w.b)
		w.expectReply(get, fromOther, avoidTime)
		w.expectReply(head, fromOther, 10*time.Millisecond)
		pass(13 * time.Second)
		w.resume(w.b)
		w.expectReply(post, fromFirst, 10*time.Millisecond)
		w.expectRequests(first, 3)
		w.expectRequests(other, 2)
		if pass(2 * time.Second); w.a.usage()[id].Open != 0 {
			w.Errorf("connections have stayed open: %v", w.a.usage())
		}
	})
}

func TestRequestOnIdleConnectionLeavesWithoutLeader(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		w.expectStatus(w.a.request("GET"), fromFirst)
		w.net.Pause(w.b.ip)
		get, post := w.beginRequest("GET"), w.beginRequest("POST") // only the POST asks the gate
		w.addInstance(first, answerAfter(0, fromOther))
		w.expectReply(get, fromOther, 2*time.Second+avoidTime)
		w.expectReply(post, fromOther, time.Millisecond)
	})
}

func TestLateStandInGetsWaitingRequests(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		sent := w.beginRequest("GET")
		w.pauseAndSuspect(w.b)
		pass(2 * hold) // the request that has been sent is not held
		held := w.beginRequest("POST")
		standIn := w.c.start(child+"/2", 0)
		w.route(first.program, standIn)
		if pass(5 * time.Second); w.a.usage()[id].Held != 1 {
			w.Errorf("%d requests count as held", w.a.usage()[id].Held)
		}
		standIn.serveHTTP(answerAfter(0, fromOther))
		w.expectReply(sent, fromOther, 50*time.Millisecond)
		w.expectReply(held, fromOther, 50*time.Millisecond)
	})
}

func TestRequestWaitsForOnlyInstance(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		get := w.beginRequest("GET")
		w.pauseAndSuspect(w.b)
		w.route(first.program, w.c.start(child+"/2", 0)) // a stand-in that does not listen in time
		pass(2 * hold)
		w.resume(w.b)
		w.expectReply(get, fromFirst, 10*time.Millisecond)
		pass(5 * time.Second)
		w.expectRequests(first, 1)
	})
}

func TestLongPollIsNotRepeatedOnItsOwnInstance(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareSite()
		var polls atomic.Int64
		p := w.b.start(child, 0).serveHTTP(func(r *http.Request) int {
			if r.UserAgent() == "" { // and not the check for a hang
				polls.Add(1)
				<-time.After(40 * time.Second)
			}
			return fromFirst
		})
		w.route(p.program)
		get := w.beginRequest("GET")
		for range 2 {
			w.pauseAndSuspect(w.b)
			pass(3 * time.Second)
			w.resume(w.b)
			pass(3 * time.Second)
		}
		w.expectReply(get, fromFirst, 40*time.Second)
		if polls.Load() != 1 {
			w.Errorf("the program has received the request %d times", polls.Load())
		}
	})
}

// After a long pause, TCP may take as long again until it resends the data in a tunnel.
func TestRequestLeavesStalledTunnel(t *testing.T) {
	inWorld(t, func(w *world) {
		endOld := w.classifyTunnels()
		w.declareSite()
		w.route(w.b.start(child, 0).serveHTTP(answerAfter(0, fromFirst)).program)
		w.expectStatus(w.a.request("GET"), fromFirst)
		endOld()
		w.net.CutClass(w.a.ip, w.b.ip, "old", false)
		defer w.net.HealAll()
		get := w.beginRequest("GET")
		w.pauseAndSuspect(w.b)
		pass(13 * time.Second)
		w.resume(w.b)
		w.expectReply(get, fromFirst, 1100*time.Millisecond)
	})
}

func TestRepeatedRequestTakesFirstAnswer(t *testing.T) {
	for name, answer := range map[string]func(*http.Request) int{
		"the other instance is slow": answerAfter(30*time.Second, fromOther),
		"the other instance fails":   answerAfter(0, 0),
	} {
		t.Run(name, func(t *testing.T) {
			withFirstInstance(t, func(w *world, first *webProgram) {
				get := w.beginRequest("GET")
				other := w.addInstance(first, answer)
				w.pauseAndSuspect(w.b)
				pass(time.Second)
				w.expectRequests(other, 1)
				w.resume(w.b)
				w.expectReply(get, fromFirst, 10*time.Millisecond)
				w.expectRequests(first, 1)
				if pass(2 * time.Second); w.a.usage()[id].Open != 0 {
					w.Errorf("connections have stayed open: %v", w.a.usage())
				}
			})
		})
	}
}

func TestRequestKeepsItsRepeatForTheLoss(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		get := w.beginRequest("GET")
		failing := w.addInstance(first, answerAfter(0, 0))
		w.pauseAndSuspect(w.b)
		pass(16 * time.Second)
		w.expectRequests(failing, 1)
		w.route()
		w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{w.b.ip}}})
		pass(hold - time.Second)
		w.route(w.a.start(child+"/1", 0).serveHTTP(answerAfter(0, fromOther)).program)
		w.expectReply(get, fromOther, 10*time.Millisecond)
	})
}

func TestAnswerThatHasBegunContinues(t *testing.T) {
	inWorld(t, func(w *world) {
		w.declareSite()
		p := w.b.start(child+"/1", 0).serve(func(conn net.Conn) {
			http.ReadRequest(bufio.NewReader(conn))
			<-time.After(1500 * time.Millisecond)
			io.WriteString(conn, "HTTP/1.0 200 OK\r\n\r\nbefore")
			<-time.After(time.Second)
			io.WriteString(conn, " and after")
		})
		w.route(p)
		conn, err := w.a.dialSite()
		w.must(err)
		defer conn.Close()
		fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n")
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		w.must(err)
		other := w.addInstance(&webProgram{program: p}, answerAfter(0, fromOther))
		w.pauseAndSuspect(w.b)
		pass(13 * time.Second)
		w.resume(w.b)
		if body, err := io.ReadAll(answer.Body); string(body) != "before and after" || err != nil {
			w.Errorf("the body is %q, %v", body, err)
		}
		w.expectRequests(other, 0)
	})
}

func TestOutageCountsAgainstNoInstance(t *testing.T) {
	withFirstInstance(t, func(w *world, first *webProgram) {
		w.expectStatus(w.a.request("GET"), fromFirst)
		get, post := w.beginRequest("GET"), w.beginRequest("POST")
		probed := make(chan site.Reply, 1)
		go func() {
			probed <- w.a.querySites(site.Query{Probe: &site.Probe{Key: "shop.test", Instance: first.Path, Patience: time.Second}}).Reply
		}()
		pass(100 * time.Millisecond)
		w.net.Pause(w.b.ip)
		w.suspect(w.b)
		if got := <-probed; got != (site.Reply{}) {
			w.Errorf("P31: the cluster's own request has the result %+v", got)
		}
		pass(16 * time.Second)
		w.tell(link.PortsDown{Absent: &link.Absent{Lost: []string{w.b.ip}}})
		w.route(w.c.start(child+"/1", 0).serveHTTP(answerAfter(0, fromOther)).program)
		w.expectReply(get, fromOther, 50*time.Millisecond)
		w.expectReply(post, http.StatusBadGateway, time.Millisecond)
		report := w.a.querySites(site.Query{Tree: "shop"})
		if url := report.URLs[0]; url.Total.Errors != 1 || url.Hanging != "" {
			w.Errorf("the URL has %d errors, and %q hangs", url.Total.Errors, url.Hanging)
		}
		for _, run := range report.Runs {
			if run.Errors > 0 || run.Pages[0].Slow > 0 {
				w.Errorf("P31: the relay reports %+v", run)
			}
		}
	})
}
