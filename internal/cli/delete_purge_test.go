package cli

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestPurgeAsksAndContinuesAfterAnInterruption(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	run := func(wantCode int, line, stdin string, words ...string) string {
		t.Helper()
		r := runBinary(t, l.dir, stdin, append(strings.Fields(line), "--data", l.data)...)
		for _, word := range append(words, "") {
			if r.code != wantCode || !strings.Contains(r.out+r.err, word) {
				t.Fatalf("%s: got %+v, want code %d and %q", line, r, wantCode, word)
			}
		}
		return r.out
	}
	for _, name := range []string{"lab/key", "lab2/key", "old/key"} {
		run(0, "secret set "+name, "value")
	}
	// The child cannot stop until its flag file exists.
	const file = `name: lab
children: [{id: db, dir: %q, run: [sh, -c, 'trap "" TERM; until [ -e flag ]; do sleep 0.1; done'], grace: 1m, min_uptime: 200ms,
  volumes: [data], env: {KEY: {secret: lab/key}}}]`
	run(0, "apply - --wait", fmt.Sprintf(file, l.dir))
	run(1, "delete lab --purge", "y\n", "volume lab/data (on n1", "secret lab/key (used by lab/db)", "add --yes")
	if out, code := l.typed(t, "delete lab --purge", "n\n"); code != 1 || !strings.Contains(out, "not confirmed") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
	run(1, "delete lab --purge --yes --if-match 1.1", "")
	run(0, "tree lab", "", "running")

	run(1, "delete lab --purge --yes --timeout 10ms", "", "timed out", "run the command again")
	run(0, "delete lab", "", "the data in the volume lab/data is kept; the secret lab/key will stay; `selfware-node delete lab --purge`")
	if err := os.WriteFile(filepath.Join(l.dir, "flag"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	run(0, "delete lab old --purge --yes", "", "volume lab/data is removed", "secret lab/key is removed", "secret old/key is removed")
	run(0, "volumes --json", "", "[]")
	if out := run(0, "secret list", "", "lab2/key"); strings.Count(out, "/key") != 1 {
		t.Errorf("these secrets are left:\n%s", out)
	}
	run(1, "delete lab --purge --yes", "", `there is no tree "lab"`)
}

// TestPurgeRemovesOnlyWhatWasConfirmed changes the answer to one path after the command has read its list.
func TestPurgeRemovesOnlyWhatWasConfirmed(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		path, answer, want string
		code, removals     int
	}{
		{"/v1/backups", `{"backups": [{"name": "lab/data@2", "volume": "lab/data"}]}`, "backup lab/data@2 is removed", 0, 2},
		{"/v1/volumes", `[{"name": "lab/new"}]`, "lab/new: it was created after the list", 1, 0},
		{"/v1/trees/lab", `{"name": "lab"}`, "applied again", 1, 0},
	} {
		answers := map[string]string{
			"/v1/volumes": `[{"name": "lab/data", "node": "n1", "mirror": {"standby": "n2"}}, {"name": "lab2/data"}]`,
			"/v1/backups": `{"backups": [{"name": "lab/data@1", "volume": "lab/data"}]}`, "/v1/secrets": "[]", "/v1/nodes": "[]",
		}
		var reads, removals atomic.Int32
		server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
			switch path := r.URL.Path; {
			case r.Method == http.MethodDelete:
				fmt.Fprintf(w, `{"index": %d}`, removals.Add(1))
			case path == "/v1/backups" && r.URL.Query().Get("copies_only") != "true":
				t.Error("the command has asked the repositories")
			case path == test.path && reads.Add(1) > 1:
				fmt.Fprint(w, test.answer)
			case answers[path] != "":
				fmt.Fprint(w, answers[path])
			default:
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusNotFound)
				fmt.Fprintf(w, `{"status": 404, "code": %q, "detail": "there is no tree"}`, apitype.CodeNotFound)
			}
		})
		r := runBinary(t, ".", "", "delete", "lab", "--purge", "--yes", "--api", server.URL)
		server.Close()
		if r.code != test.code || int(removals.Load()) != test.removals || !strings.Contains(r.out+r.err, test.want) || !strings.Contains(r.out, "mirrored on n2") {
			t.Errorf("got %+v and %d removals, want %+v", r, removals.Load(), test)
		}
	}
}
