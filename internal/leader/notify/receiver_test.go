package notify

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestBadReceivers(t *testing.T) {
	bad := []Receiver{{URL: "http://a", Format: "xml"}, {URL: "http://a", Format: JSON, Dashboard: "n1"}, {URL: "http://a", Format: JSON, Dashboard: "http://u:s3cret@a"}}
	for _, url := range []string{"", "a/", "ftp://a/", "http:///", "http://a:70000/", "http://a/\n", "http://a/ ", "http://a/" + strings.Repeat("x", maxURLLength)} {
		bad = append(bad, Receiver{URL: url + "s3cret", Format: JSON})
	}
	for _, r := range bad {
		if err := r.Validate(); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%+v: %v", r, err)
		}
	}
}

func TestErrorsDoNotShowTheURL(t *testing.T) {
	for want, handle := range map[string]http.HandlerFunc{
		"is not followed": func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/next" {
				http.Redirect(w, r, "/next", http.StatusTemporaryRedirect)
			}
		},
		"404 Not Found": func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.URL.Path, http.StatusNotFound) },
		"malformed": func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			conn, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(conn, r.URL.Path+"\r\n")
			conn.Close()
		},
	} {
		server := httptest.NewServer(handle)
		to := Receiver{URL: strings.Replace(server.URL, "//", "//s3cret:s3cret@", 1) + "/s3cret"}
		for _, err := range []error{to.Post(t.Context(), nil, time.Now()), to.Ping(t.Context())} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
				t.Errorf("%v, want %s", err, want)
			}
		}
		server.Close()
	}
}

func TestSlackGetsText(t *testing.T) {
	got := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var message struct{ Text string }
		json.NewDecoder(r.Body).Decode(&message)
		got <- message.Text
	}))
	defer server.Close()
	now := time.Now()
	alerts := []Alert{{Headline: "down", Cause: "<!channel>\nx", Path: "a/b"}, {Headline: "late", Since: now, Ended: now.Add(time.Minute)}}
	if err := (Receiver{server.URL, Slack, "https://n1/", "c"}).Post(t.Context(), slices.Repeat(alerts, 10), now); err != nil {
		t.Fatal(err)
	}
	const want = "selfware cluster c\n✖ down\n    &lt;!channel&gt; x\n    https://n1/ui/c/a/b\n● Resolved after 1m0s: late\n"
	if text := <-got; !strings.HasPrefix(text, want) || !strings.Contains(text, "and 5 more") {
		t.Error(text)
	}
}

func TestRetryAfterIsRespected(t *testing.T) {
	now := time.Now().Truncate(time.Second)
	for header, want := range map[string]time.Duration{
		"": minRetryDelay, "soon": minRetryDelay, "-5": minRetryDelay, "1": minRetryDelay, "30": 30 * time.Second, "86400": maxRetryAfter,
		now.Add(time.Minute).UTC().Format(http.TimeFormat): time.Minute,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", header)
			w.WriteHeader(http.StatusTooManyRequests)
		}))
		outbox := Open("", func(string) error { return nil })
		outbox.addEntry(entry{ID: "a", Due: now})
		var posts []time.Duration
		for _, after := range []time.Duration{0, want - time.Millisecond, want} {
			outbox.Flush(Slack, now.Add(after), func(alerts []Alert) error {
				posts = append(posts, after)
				return Receiver{URL: server.URL, Format: Slack}.Post(t.Context(), alerts, now)
			})
		}
		server.Close()
		if !slices.Equal(posts, []time.Duration{0, want}) {
			t.Errorf("Retry-After %q: posts after %v, want the second after %v", header, posts, want)
		}
	}
}

func TestPlainTextFitsIntoAMessageOfNtfy(t *testing.T) {
	to := Receiver{Format: plainText, Cluster: "c"}
	lost := []Alert{{Headline: "n3 <is> lost", Cause: "no\nanswer\xff"}}
	for count, want := range map[int]string{
		1:   "✖ n3 <is> lost\n    no answer?\n",
		200: strings.Repeat("✖ n3 <is> lost\n", 200),
		300: strings.Repeat("✖ n3 <is> lost\n", 234) + "and 66 more: selfware-node status\n",
	} {
		body, contentType, err := to.encodeBody(slices.Repeat(lost, count), time.Now())
		if err != nil || contentType != "text/plain; charset=utf-8" || len(body) >= 4096 || string(body) != want+"selfware cluster c" {
			t.Errorf("%d alerts: %v, %s, %d bytes:\n%s", count, err, contentType, len(body), body)
		}
	}
}
