package client

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestFilesAreMarkedForALeaderOfVersion09(t *testing.T) {
	bodies := make(chan string, 4)
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		io.WriteString(w, "null")
	})
	defer srv.Close()
	c := newClient(t, Config{API: srv.URL})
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
