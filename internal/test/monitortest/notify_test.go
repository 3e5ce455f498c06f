package monitortest

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

func TestAlertmanager(t *testing.T) {
	l := newLab(t)
	addr := l.Block.IP(100) + ":9093"
	l.serve("prometheus-alertmanager", "--config.file", l.write("am.yml", "{route: {receiver: none}, receivers: [{name: none}]}"),
		"--storage.path", "am", "--web.listen-address", addr, "--cluster.listen-address=")
	active := func() string {
		var alerts []struct{ Labels map[string]string }
		if err := lab.Get("http://"+addr+"/api/v2/alerts", &alerts); err != nil {
			return err.Error()
		}
		var kinds []string
		for _, a := range alerts {
			kinds = append(kinds, a.Labels["kind"]+":"+a.Labels["tree"])
		}
		slices.Sort(kinds)
		return strings.Join(kinds, " ")
	}
	l.await("", active)
	l.do("http://"+addr, "notify", "set", "--format", "alertmanager", "--dashboard", l.Nodes[0].API())
	l.do("", "notify", "test")
	l.do(pay, "apply", "-")
	l.await("test: tree_failed:pay", active)
	l.do("", "delete", "pay")
	l.await("test:", active)
}

// webhook returns the URL of a receiver of JSON, and a way to ask what it has got.
func webhook(t *testing.T) (url string, got func() string) {
	var mu sync.Mutex
	var all string
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var message struct {
			Problems []struct{ Status, Kind string }
		}
		body, _ := io.ReadAll(r.Body)
		if t.Logf("%s", body); json.Unmarshal(body, &message) != nil || strings.Contains(string(body), "hunter2") {
			t.Error("that is no JSON, or has output of a program")
		}
		mu.Lock()
		defer mu.Unlock()
		all += fmt.Sprint(message.Problems)
	}))
	t.Cleanup(server.Close)
	return server.URL, func() string {
		mu.Lock()
		defer mu.Unlock()
		return all
	}
}

func TestNotifyOutlastsLeaderAndQuorum(t *testing.T) {
	const secret = "/services/T0PS3CR3T"
	url, got := webhook(t)
	l, want := newLab(t), ""
	next := func(message string) {
		t.Helper()
		want += "[{" + message + "}]"
		l.await(want, got)
	}
	l.do(url+secret, "notify", "set", "--format", "json")
	l.do("", "rotate")
	l.do(pay, "apply", "-")
	next("firing tree_failed")
	l.await("true", func() string { return fmt.Sprint(strings.Contains(l.do("", "notify", "show"), "waiting    0")) })

	// The one that is left has no replica but what it reads from its log.
	for _, n := range l.Nodes[:3] {
		l.Kill(n)
	}
	l.Start(l.Nodes[2])
	next("firing no_quorum")
	l.Stop(l.Nodes[2])
	l.Start(l.Nodes[2])
	l.Start(l.Nodes[1])
	next("resolved no_quorum")
	l.Wait("a leader", func(apitype.Status) string { return "" })
	l.do("", "pause-node", l.Nodes[0].Name, "--for", "15m") // otherwise it is posted as lost
	l.do("", "delete", "pay")
	next("resolved tree_failed")

	l.stopAndCheckURLIsHidden(secret)
}

// stopAndCheckURLIsHidden stops the nodes, and checks that no output and no file contains the secret part of a URL.
func (l *stack) stopAndCheckURLIsHidden(secret string) {
	t := l.T
	shown := l.do("", "notify", "show") + l.do("", "events")
	for _, n := range l.RunningNodes() {
		l.Stop(n)
	}
	err := filepath.WalkDir(filepath.Dir(l.Nodes[0].Dir), func(file string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && strings.Contains(l.read(file), secret) {
			t.Errorf("%s has the URL", file)
		}
		return err
	})
	if err != nil || strings.Contains(shown, secret) {
		t.Errorf("%v\n%s", err, shown)
	}
}

// recordRequests returns the URL of a server, and the method, path and body of each request to it. It never answers at /hang.
func recordRequests(t *testing.T) (url string, requests <-chan string) {
	all := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		all <- fmt.Sprintf("%s %s %s", r.Method, r.URL.Path, body)
		if r.URL.Path == "/hang" {
			<-r.Context().Done()
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, all
}

func requireNextRequest(t *testing.T, requests <-chan string, within time.Duration, prefix string) {
	t.Helper()
	select {
	case got := <-requests:
		if t.Log(got); !strings.HasPrefix(got, prefix) {
			t.Fatalf("want a request that begins with %q", prefix)
		}
	case <-time.After(within):
		t.Fatalf("no request %q within %v", prefix, within)
	}
}

func TestLostLeaderIsPostedWhileTheHeartbeatHangs(t *testing.T) {
	receiver, posts := recordRequests(t)
	service, _ := recordRequests(t)
	l := newLab(t)
	l.do(receiver+"/topic", "notify", "set", "--format", "text")
	l.do(service+"/hang", "notify", "heartbeat")
	lost := l.Leader()
	l.Kill(lost)
	requireNextRequest(t, posts, 2*time.Minute, "POST /topic ✖ "+lost.Name+" is lost")
	for _, shown := range []string{l.do("", "notify", "show"), l.do("", "status")} {
		if t.Log(shown); !strings.Contains(shown, "no answer within 10s") {
			t.Error("the heartbeat's failure is not shown")
		}
	}
	l.do("", "notify", "heartbeat", "--remove")
	l.do("", "raft", "transfer", l.Follower().Name)
	l.Start(lost)
	requireNextRequest(t, posts, time.Minute, "POST /topic ● Resolved")
	if shown := l.do("", "notify", "show") + l.do("", "status"); strings.Contains(shown, "heartbeat") {
		t.Errorf("the heartbeat is not removed:\n%s", shown)
	}
}

func TestHeartbeatOutlastsKeysAndLeaderButNotTheQuorum(t *testing.T) {
	const secret = "/T0PS3CR3T"
	service, requests := recordRequests(t)
	l := newLab(t)
	l.do(service+secret, "notify", "heartbeat")
	requireNextRequest(t, requests, 30*time.Second, "GET "+secret)
	l.do("", "rotate")
	l.Kill(l.Leader())
	requireNextRequest(t, requests, 30*time.Second, "GET "+secret)
	follower := l.Follower()
	l.Kill(follower)
	select {
	case <-requests:
		t.Error("a heartbeat was sent without a quorum")
	case <-time.After(70 * time.Second):
	}
	l.Start(follower)
	requireNextRequest(t, requests, 30*time.Second, "GET "+secret)
	l.Wait("a leader", func(apitype.Status) string { return "" })
	l.stopAndCheckURLIsHidden(secret)
}

func TestReceiverThatHangsIsAProblem(t *testing.T) {
	receiver, posts := recordRequests(t)
	l := newLab(t)
	isListed := func() string { return fmt.Sprint(strings.Contains(l.do("", "status"), "cannot deliver alerts")) }
	l.do(receiver+"/hang", "notify", "set", "--format", "text")
	l.do(pay, "apply", "-")
	for range 4 { // each takes 10 s
		requireNextRequest(t, posts, time.Minute, "POST /hang")
	}
	l.await("true", isListed)
	l.do(receiver+"/topic", "notify", "set", "--format", "text")
	l.await("false", isListed)
}
