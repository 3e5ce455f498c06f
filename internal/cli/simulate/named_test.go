package simulate

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func parseTenants(t *testing.T, pools ...string) tree.Spec {
	t.Helper()
	file := "name: saas\nchildren:\n"
	for _, id := range pools {
		file += "- {id: " + id + ", pool: {named: true, max: 2, template: {run: x, max_restarts: 2, on_exhausted: escalate}}}\n"
	}
	s, err := spec.Parse("saas.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRunGivesNamedPoolsExampleNames(t *testing.T) {
	r, err := Run(Config{
		Trees: []tree.Spec{parseTenants(t, "a")}, Files: map[string]tree.Spec{"new": parseTenants(t, "a", "b")}, Nodes: 3, For: 5 * time.Minute,
		Faults: []spec.Fault{{At: time.Minute, Apply: "new"}, {At: 2 * time.Minute, Crash: "saas/b/example-2", Times: 1}},
	})
	var got []string
	for _, c := range r.Children {
		got = append(got, fmt.Sprint(c.Path, " ", c.Restarts))
	}
	if want := "saas/a/example-1 0, saas/a/example-2 0, saas/b/example-1 0, saas/b/example-2 1"; err != nil || strings.Join(got, ", ") != want {
		t.Errorf("got the restarts %q, %v; want %s", got, err, want)
	}
}

func TestExplainShowsOneInstanceOfANamedPool(t *testing.T) {
	for selected, want := range map[string]string{"": "saas/a/example-1", "saas/a": "saas/a/example-1", "saas/a/acme": "saas/a/acme"} {
		all, err := Explain(parseTenants(t, "a"), selected)
		if err != nil || len(all) != 1 || all[0].Path != want || all[0].Budget.Max != 2 || len(all[0].Steps) != 3 {
			t.Fatalf("%q: got %+v, %v", selected, all, err)
		}
		if then := all[0].Steps[2].Then; !strings.Contains(then, "the other instances keep running") {
			t.Errorf("%q: after the last crash, %s", selected, then)
		}
	}
}
