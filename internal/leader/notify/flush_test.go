package notify

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/view"
)

func TestLongMessageIsSplit(t *testing.T) {
	r := seed.Rand(t)
	for _, format := range []string{Slack, JSON, Alertmanager, plainText} {
		for _, status := range []int{http.StatusBadRequest, http.StatusRequestEntityTooLarge} {
			limit, count := 400+r.IntN(1000), 15+r.IntN(20)
			accepted := make(chan string, 1000)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if body, _ := io.ReadAll(r.Body); len(body) > limit {
					w.WriteHeader(status)
				} else {
					accepted <- string(body)
				}
			}))
			outbox, now := Open("", func(string) error { return nil }), time.Now()
			for i := range count {
				a := Alert{ID: fmt.Sprint(i), Headline: fmt.Sprintf("(alert %d)", i), Cause: strings.Repeat("x", 100+r.IntN(400))}
				outbox.addEntry(entry{Alert: a, Due: now})
			}
			for end := now.Add(time.Hour); outbox.Waiting() > 0 && now.Before(end); now = now.Add(checkInterval) {
				outbox.Flush(format, now, func(alerts []Alert) error {
					return Receiver{URL: server.URL, Format: format}.Post(t.Context(), alerts, now)
				})
			}
			server.Close()
			var all strings.Builder
			for len(accepted) > 0 {
				all.WriteString(<-accepted)
			}
			for i := range count {
				if n := strings.Count(all.String(), fmt.Sprintf("(alert %d)", i)); n == 0 || n > 1 && format != Alertmanager {
					t.Errorf("%s, %d above %d bytes: alert %d of %d has arrived %d times", format, status, limit, i, count, n)
				}
			}
		}
	}
}

func TestRejectedAlertDelaysNoOther(t *testing.T) {
	w := newWorld(t, JSON)
	w.reject = func(alerts []Alert) bool {
		return slices.ContainsFunc(alerts, func(a Alert) bool { return a.Kind == "bad" })
	}
	w.pass(time.Hour, "bad a b", "+a +b")
	w.pass(2*checkInterval, "bad a b c", "+c")
	if w.n.LastError() != "rejected" || w.now.Sub(w.n.FailingSince()) < time.Hour || w.n.Failed.Load() > 100 {
		t.Errorf("after %d failed posts, the error is %q since %v", w.n.Failed.Load(), w.n.LastError(), w.n.FailingSince())
	}
	w.restart(2)
	w.reject = nil
	w.pass(time.Hour, "bad a b c", "+bad")
}

func TestLongAlertIsShortened(t *testing.T) {
	w := newWorld(t, Slack)
	w.reject = func(alerts []Alert) bool { return alerts[0].Cause != "" }
	w.pass(3*checkInterval, "", "+long", view.Problem{Kind: "long", Severity: view.Act, Cause: "much text"})
	if why := w.n.LastError(); why != "" {
		t.Errorf("the error is still %q", why)
	}
}

func TestAlertmanagerIsRemindedInParts(t *testing.T) {
	w := newWorld(t, Alertmanager)
	w.reject = func(alerts []Alert) bool { return len(alerts) > 1 }
	w.pass(3*time.Minute, "a b c", "+a +b +c +a +b +c +a +b +c")
}

func TestFailureLastsUntilSomethingChanges(t *testing.T) {
	for name, change := range map[string]func(*world){
		"a post succeeds":  func(w *world) { w.down = false; w.pass(time.Minute, "b", "+b") },
		"a test succeeds":  func(w *world) { w.n.ClearError() },
		"another receiver": func(w *world) { w.format = Slack },
		"no receiver":      func(w *world) { w.format = "" },
		"another leader":   func(w *world) { w.term = 0 },
	} {
		w := newWorld(t, JSON)
		w.down = true
		w.pass(time.Minute, "a", "")
		w.now = w.now.Add(giveUpAfter)
		w.pass(time.Hour, "a", "")
		if since := w.n.FailingSince(); since.IsZero() || w.now.Sub(since) < giveUpAfter {
			t.Errorf("after the message was given up, posts fail since %v", since)
		}
		w.state, w.n.shared.entries = "", nil
		change(w)
		w.pass(checkInterval, "", "")
		if !w.n.FailingSince().IsZero() {
			t.Errorf("%s: posts still count as failing", name)
		}
	}
}
