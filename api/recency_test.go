package api_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/fsm"
)

// closeAPI closes the API of a world and returns the credential of an operator.
func (w *world) closeAPI() func(*http.Request) {
	w.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 1}})
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	return w.grant(access.Grant{Name: "eve", Role: access.Operate})
}

// askOverTLS serves a request as if it came encrypted from another machine. It returns the status when the
// answer has ended.
func askOverTLS(ctx context.Context, s *api.Server, path string, credential func(*http.Request)) int {
	r, answer := httptest.NewRequestWithContext(ctx, http.MethodGet, "https://localhost"+path, nil), httptest.NewRecorder()
	credential(r)
	s.Handler().ServeHTTP(answer, r)
	return answer.Code
}

// wantOnlyLeaderKnown checks that the node's metrics say that there is no leader, and nothing else.
func wantOnlyLeaderKnown(t *testing.T, s *api.Server, credential func(*http.Request)) {
	t.Helper()
	r, answer := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://localhost/metrics", nil), httptest.NewRecorder()
	credential(r)
	s.Handler().ServeHTTP(answer, r)
	series := regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(answer.Body.String(), "")
	if answer.Code != http.StatusOK || series != "selfware_leader_known 0\n" {
		t.Errorf("/metrics without a leader: %d %q", answer.Code, series)
	}
}

// TestRemoteAccessEndsWithoutALeader: a voter serves credentials during an election, but not for long.
func TestRemoteAccessEndsWithoutALeader(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world, _ *pipes) {
		m, eve := w.nodes[0], w.closeAPI()
		w.must(applyShop(t))
		w.start("shop/store", m, 1)
		m.logs.write("shop/store", "stdout", "hello")
		var lost time.Time
		s := must(api.New(api.Config{Cluster: alone{m}, Logs: &m.logs, Self: m.self, Peers: w.peers,
			Ages: func() (_, leader time.Duration) { return 0, time.Since(lost) }}))(t)
		<-time.After(time.Minute)
		lost = time.Now()
		w.lead(nil)
		<-time.After(4 * time.Second)
		reads := []string{"/v1/trees/shop/spec?stale=true", "/v1/problems", "/metrics/cluster", "/ui/"}
		wantAll := func(want int) {
			t.Helper()
			for _, path := range reads {
				if code := askOverTLS(t.Context(), s, path, eve); code != want {
					t.Errorf("%s after %v: %d, want %d", path, time.Since(lost), code, want)
				}
			}
		}
		wantAll(http.StatusOK)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, path := range []string{"/v1/events/stream?stale=true", "/v1/logs?path=shop/store&follow=true&stale=true", "/ui/live?page=/ui/"} {
			go func() {
				code := askOverTLS(ctx, s, path, eve)
				if after := time.Since(lost); code != http.StatusOK || after < 7*time.Second || after > 8*time.Second {
					t.Errorf("%s: %d, ended after %v", path, code, after)
				}
			}()
		}
		<-ctx.Done()
		synctest.Wait()
		wantAll(http.StatusServiceUnavailable)
		wantOnlyLeaderKnown(t, s, eve)
		w.lead(m)
		wantAll(http.StatusOK)
	})
}

// TestARestartedVoterWaitsForItsReplica: old state counts for nothing, even once a leader is known. Root on the
// machine is served all the time.
func TestARestartedVoterWaitsForItsReplica(t *testing.T) {
	w := closedWorld(t, 2, func(c *api.Config) {
		c.Ages = func() (_, leader time.Duration) { return 0, time.Millisecond }
	})
	eve, ann := w.grant(access.Grant{Name: "eve", Role: access.Operate}), w.grant(access.Grant{Name: "ann", Role: access.Operate})
	m := w.nodes[1]
	catchUp := w.holdBack(m)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "eve"}})
	const path = "/v1/trees/shop/spec?stale=true"
	for _, blind := range []bool{true, false} {
		m.set(func() { m.blind = blind })
		if code := askOverTLS(t.Context(), m.server, path, eve); code != http.StatusServiceUnavailable {
			t.Errorf("without a leader: %v; the removed credential got %d", blind, code)
		}
		res := get(t, "GET", "http://"+m.addr+path, "")
		if body := read(t, res); res.StatusCode != http.StatusOK {
			t.Errorf("root got %s %s", res.Status, body)
		}
	}
	catchUp()
	until(t, "a valid credential is served", func() bool { return askOverTLS(t.Context(), m.server, path, ann) == http.StatusOK })
	if code := askOverTLS(t.Context(), m.server, path, eve); code != http.StatusUnauthorized {
		t.Errorf("the removed credential got %d", code)
	}
}

// TestAnEmptyReplicaDoesNotOpenTheAPI: a voter with keys has such a replica until it has replayed its log.
func TestAnEmptyReplicaDoesNotOpenTheAPI(t *testing.T) {
	w := shopWorld(t, 2, func(c *api.Config) { c.HasKeys = func() bool { return true } })
	w.holdBack(w.nodes[1])
	w.closeAPI()
	for path, want := range map[string]int{"/v1/trees/shop/spec?stale=true": http.StatusServiceUnavailable, "/v1/trees/shop/spec": http.StatusUnauthorized} {
		if code := askOverTLS(t.Context(), w.nodes[1].server, path, func(*http.Request) {}); code != want {
			t.Errorf("%s: %d, want %d", path, code, want)
		}
	}
}

// TestAStreamEndsAtANodeWithoutAVote when that node has lost the leader, although the log is on another node.
func TestAStreamEndsAtANodeWithoutAVote(t *testing.T) {
	t.Parallel() // it takes 7 s
	w := worldOfRoles(t)
	w.nodes[1].logs.write("shop/store", "stdout", "hello")
	m := w.nodes[2]
	conn := rawRequest(t, m.addr, requestHead("GET /v1/logs?follow=true&path=shop/store", "operator", 0))
	res := must(http.ReadResponse(bufio.NewReader(conn), nil))(t)
	defer res.Body.Close()
	m.set(func() { m.blind = true })
	conn.SetReadDeadline(time.Now().Add(30 * time.Second))
	_, err := io.Copy(io.Discard, res.Body)
	if timeout, ok := err.(net.Error); res.StatusCode != http.StatusOK || ok && timeout.Timeout() {
		t.Errorf("%s, ended with %v", res.Status, err)
	}
}
