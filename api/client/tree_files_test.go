package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
)

// connectToPreviousRelease returns a client of a node that sends no level in its answers.
func connectToPreviousRelease(t *testing.T, handle http.HandlerFunc) *Client {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == versionPath {
			io.WriteString(w, versionAnswer(release.PreviousLevel))
			return
		}
		handle(w, r)
	}))
	t.Cleanup(srv.Close)
	c, err := New(Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFilesAreSentWithTodaysDefaults(t *testing.T) {
	bodies := make(chan string, 4)
	c := connectToPreviousRelease(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		io.WriteString(w, "null")
	})
	const file = `{"name": "shop", "on_exhausted": "stop", "children": [{"id": "a", "run": "./a"}]}`
	c.Apply(t.Context(), "shop", file, "")
	c.Plan(t.Context(), file)
	c.ApplyAll(t.Context(), []string{file})
	c.PlanAll(t.Context(), []string{file})
	if len(bodies) != cap(bodies) {
		t.Fatalf("%d requests have arrived", len(bodies))
	}
	for range cap(bodies) {
		if body := <-bodies; !strings.Contains(body, "edition: 2") || !strings.Contains(body, "on_exhausted: stop") {
			t.Errorf("sent %s", body)
		}
	}
}

func TestFileWithEarlierDefaultsIsNotMisread(t *testing.T) {
	const file = "name: shop\nchildren: []\n"
	c := connectToPreviousRelease(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/trees/marked/spec":
			io.WriteString(w, defaultsMarker)
		case "/v1/trees/of-new-leader/spec":
			w.Header().Set(apitype.HeaderLevel, "8")
		}
		io.WriteString(w, file)
	})
	for _, name := range []string{"marked", "of-new-leader"} {
		if text, err := c.Spec(t.Context(), name); text != file || err != nil {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
	if text, err := c.Spec(t.Context(), "shop"); err == nil || !strings.Contains(err.Error(), "upgrade all nodes first") {
		t.Errorf("got %q, %v", text, err)
	}
}
