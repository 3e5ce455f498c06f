package simulate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// told is what a report tells of a verdict, or of a kind of event.
func told(r Report, what string) (texts []string) {
	for _, e := range r.Events {
		if string(e.Verdict) == what || e.Verdict == "" && string(e.Kind) == what {
			texts = append(texts, e.Text)
		}
	}
	return texts
}

const rolled = `
name: t
update: {parallel: 1, min_ready: 3s, auto_revert: true}
children: [{id: a, run: VERSION}, {id: b, run: VERSION}]
`

// TestUpdate: a new version is rolled out child by child, and reverted when one fails.
func TestUpdate(t *testing.T) {
	cfg := Config{
		Trees: []tree.Spec{parse(t, strings.ReplaceAll(rolled, "VERSION", "one"))}, Nodes: 3, For: time.Minute,
		Faults: []spec.Fault{{At: 10 * time.Second, Apply: "two.yaml"}},
		Files:  map[string]tree.Spec{"two.yaml": parse(t, strings.ReplaceAll(rolled, "VERSION", "two"))},
	}
	r := run(t, cfg)
	if said := told(r, "update"); len(said) != 2 || said[1] != "t is updated: 2 of 2 children have the new revision" {
		t.Errorf("told %q", said)
	}
	var began []time.Duration
	for _, l := range r.Lives {
		if l.From > 0 && l.From > 10*time.Second {
			began = append(began, l.From)
		}
	}
	if len(began) != 2 || began[1]-began[0] < 3*time.Second {
		t.Errorf("new lives at %v", began)
	}
	if r.ByFault[0].Count != 2 {
		t.Errorf("the gaps are not the update's: %+v", r.ByFault)
	}
	cfg.Faults = append(cfg.Faults, spec.Fault{At: 11 * time.Second, Crash: "t/a", Times: 1})
	if said := told(run(t, cfg), "update"); len(said) != 3 || !strings.HasPrefix(said[2], "t is rolled back to the previous revision") {
		t.Errorf("told %q", said)
	}
	delete(cfg.Files, "two.yaml")
	if _, err := Run(cfg); err == nil || !strings.Contains(err.Error(), "the file was not given") {
		t.Errorf("without the file: %v", err)
	}
}

// TestExtraInstanceHasNoDowntime: the extra instance of an update is removed at the end, which is no gap.
func TestExtraInstanceHasNoDowntime(t *testing.T) {
	const file = "{edition: 2, name: t, children: [{id: web, run: VERSION, replicas: 2, ports: {http: 8080}}]}"
	r := run(t, Config{
		Trees: []tree.Spec{parse(t, strings.ReplaceAll(file, "VERSION", "one"))}, Nodes: 3, For: 2 * time.Minute,
		Faults: []spec.Fault{{At: 10 * time.Second, Apply: "two.yaml"}},
		Files:  map[string]tree.Spec{"two.yaml": parse(t, strings.ReplaceAll(file, "VERSION", "two"))},
	})
	if !slices.ContainsFunc(r.Lives, func(l Life) bool { return l.Path == "t/web/3" && !l.Open }) {
		t.Fatalf("no extra instance came and went: %+v", r.Lives)
	}
	if slices.ContainsFunc(r.Gaps, func(g Gap) bool { return g.Path == "t/web/3" }) || len(r.Children) != 2 {
		t.Errorf("the gaps are %+v, and the children %+v", r.Gaps, r.Children)
	}
}

// TestTreesAfterTrees: a tree restarts with the one in its after list. A tree that is not part
// of the simulation counts as up.
func TestTreesAfterTrees(t *testing.T) {
	cfg := Config{
		Trees: []tree.Spec{parse(t, "{name: last, after: [first/a, absent], children: [{id: c, run: x}]}"), parse(t, "{name: first, children: [{id: a, run: x}]}")},
		Nodes: 3, For: time.Minute, Faults: []spec.Fault{{At: 10 * time.Second, Crash: "first/a", Times: 1}},
	}
	said := told(run(t, cfg), "restart")
	if !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, "last/c restarts because of first/a") }) {
		t.Errorf("told %q", said)
	}
	// A circle is refused when it is applied.
	cfg.Faults = []spec.Fault{{At: 10 * time.Second, Apply: "f"}}
	cfg.Files = map[string]tree.Spec{"f": parse(t, "{name: first, after: last, children: [{id: a, run: x}]}")}
	if said := strings.Join(told(run(t, cfg), "fault"), "; "); !strings.Contains(said, "f is refused: ") {
		t.Errorf("told %s", said)
	}
	cfg.Trees[0].Name = "first"
	if _, err := Run(cfg); err == nil || !strings.Contains(err.Error(), "two trees with the name first") {
		t.Errorf("one name twice: %v", err)
	}
}

// TestEachNodeIsSeen: children that run on every node have schedules and gaps like others,
// whatever nodes they need.
func TestEachNodeIsSeen(t *testing.T) {
	asked := parse(t, `
name: t
children:
  - {id: all, run: x, each_node: true}
  - {id: fast, run: x, each_node: true, needs: {disk: ssd}}
  - {id: slow, run: x, each_node: true, needs: {disk: hdd}}
  - {id: mine, run: x, each_node: true, nodes: [m]}
`)
	all, err := Explain(asked, "")
	var paths []string
	for _, s := range all {
		paths = append(paths, s.Path)
		if len(s.Steps) < 2 || s.Steps[0].Verdict != tree.VerdictRestart || !strings.HasSuffix(s.Path, "/"+s.Steps[0].Node) {
			t.Errorf("%s: %+v", s.Path, s.Steps)
		}
	}
	if want := "t/all/m t/all/n1 t/all/n2 t/fast/n1 t/slow/n2 t/mine/m"; err != nil || strings.Join(paths, " ") != want {
		t.Errorf("explained %v, %v", paths, err)
	}
	cfg := Config{
		Trees: []tree.Spec{asked}, Nodes: 2, For: time.Minute, Labels: map[string]map[string]string{"n2": {"disk": "ssd"}},
		Faults: []spec.Fault{{At: 10 * time.Second, Node: "n2", Down: 10 * time.Second}},
	}
	if got := strings.Join(cfg.Workers(), " "); got != "t/all/n1 t/all/n2 t/fast/n2" {
		t.Errorf("workers: %s", got)
	}
	for _, s := range run(t, cfg).Children {
		if on := strings.HasSuffix(s.Path, "n2"); (s.Count == 1) != on || s.Phase != tree.PhaseRunning {
			t.Errorf("%+v", s)
		}
	}
}
