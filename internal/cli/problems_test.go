package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/view"
)

// TestCheckEndsWithOne: for what is to act on or to watch, also if no leader ever answers.
func TestCheckEndsWithOne(t *testing.T) {
	for _, o := range []view.Overview{{Notes: 1}, {Watch: 1}, {Act: 1}} {
		o.Problems = []view.Problem{{Severity: view.Act, Headline: "pay has stopped", Output: []string{"\x1b[2J"}}}
		srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
			if o.Act > 0 && r.URL.Query().Has("fresh") {
				<-r.Context().Done()
			}
			_ = json.NewEncoder(w).Encode(o)
		})
		out, _, err := inProcess(t, "status --check", srv)
		srv.Close()
		if exit.Report(io.Discard, err) != o.Act+o.Watch || !strings.Contains(out, "✖ pay has stopped\n    output: \\x1b[2J") {
			t.Errorf("%+v: %v\n%s", o, err, out)
		}
	}
}

// TestDryRunOfEachOperation: the command line of an action, with --dry-run, asks for that action and nothing else.
func TestDryRunOfEachOperation(t *testing.T) {
	special := map[string]view.Action{
		"move": {To: "n2", Group: true}, "scale": {Size: 3}, "pause-node": {For: "5m0s"}, "rollout-revert": {Version: 2},
		"instances-add": {Instances: "acme bolt"}, "instances-remove": {Instances: "acme"},
	}
	for _, operation := range view.Operations {
		want := special[operation]
		want.Operation, want.Target = operation, "x"
		srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
			var got view.Action
			if err := json.NewDecoder(r.Body).Decode(&got); err != nil || got != want || r.URL.Path != "/v1/dry-run" {
				t.Errorf("%s asks %s for %+v: %v", operation, r.URL.Path, got, err)
			}
			_ = json.NewEncoder(w).Encode(view.Preview{Stops: 2, Steps: []view.Step{{Round: 1, Does: "stop", Path: "x/a"}}})
		})
		out, _, err := inProcess(t, strings.TrimPrefix(want.CommandLine(), "selfware-node ")+" --dry-run", srv)
		srv.Close()
		if err != nil || !strings.Contains(out, "stop  x/a") || !strings.Contains(out, "1 more step") {
			t.Errorf("%s: %v\n%s", operation, err, out)
		}
	}
}

// TestRemediesCanBeTyped: the scripts of package problems show them for all kinds of problems.
func TestRemediesCanBeTyped(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(checkout, "internal/problems/testdata/*.txt"))
	found, command := 0, regexp.MustCompile(`selfware-node [^;)\n]+`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range command.FindAllString(string(text), -1) {
			found++
			if _, err := reorderArgs(newRoot(nil), strings.Fields(line)); err != nil {
				t.Errorf("%s: %v", line, err)
			}
		}
	}
	if found < 50 {
		t.Errorf("only %d commands", found)
	}
}
