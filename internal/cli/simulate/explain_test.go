package simulate

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

func parse(t interface {
	Helper()
	Fatalf(string, ...any)
}, text string) tree.Spec {
	t.Helper()
	s, err := oldspec.Parse("tree.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v", err)
	}
	return s
}

const twoLevels = `
name: shop
restart_policy: {max_restarts: 1, max_seconds: 60, backoff: {fixed: 1s}}
children:
  - {id: store, run: store}
  - id: web
    supervisor: {strategy: rest_for_one, restart_policy: {max_restarts: 2, max_seconds: 60, backoff: {exponential: {base: 1s, max: 10s}}}}
    children:
      - {id: api, run: api, move_after: 2}
      - {id: cache, run: cache}
`

// TestExplain follows one child step by step, to the root.
func TestExplain(t *testing.T) {
	all, err := Explain(parse(t, twoLevels), "shop/web/api")
	if err != nil || len(all) != 1 {
		t.Fatalf("%v, %v", all, err)
	}
	want := []struct {
		at      time.Duration
		path    string
		verdict tree.Verdict
		used    int
	}{
		{0, "shop/web/api", "restart", 1},
		{1 * time.Second, "shop/web/api", "move", 2},
		{3 * time.Second, "shop/web/api", "escalate", 2},
		{3 * time.Second, "shop/web", "restart", 1},
		{4 * time.Second, "shop/web/api", "restart", 1},
		{5 * time.Second, "shop/web/api", "move", 2},
		{7 * time.Second, "shop/web/api", "escalate", 2},
		{7 * time.Second, "shop/web", "escalate", 1},
		{7 * time.Second, "shop", "fail", 0},
	}
	s := all[0]
	if len(s.Steps) != len(want) {
		t.Fatalf("%d steps, want %d: %+v", len(s.Steps), len(want), s.Steps)
	}
	for i, w := range want {
		if got := s.Steps[i]; got.At != w.at || got.Path != w.path || got.Verdict != w.verdict || got.Window.Used != w.used {
			t.Errorf("step %d: %+v, want %+v", i, got, w)
		}
	}
	if with := strings.Join(s.Steps[0].With, " "); with != "shop/web/cache" {
		t.Errorf("it restarts with %q", with)
	}
	if s.Endless || !strings.Contains(s.End, "stays stopped") {
		t.Errorf("%v, %s", s.Endless, s.End)
	}
}

// TestExplainEndless: the child gives up, but the window of its supervisor is too short for
// that to happen too often.
func TestExplainEndless(t *testing.T) {
	all, err := Explain(parse(t, `
name: shop
children:
  - id: web
    supervisor: {}
    children: [{id: api, run: api}]
`), "")
	if err != nil || len(all) != 1 {
		t.Fatalf("%v, %v", all, err)
	}
	if s := all[0]; !s.Endless || !strings.Contains(s.End, "every 33s, and shop/web never has more than 2 of 5") {
		t.Errorf("%v, %s", s.Endless, s.End)
	}
}

// TestExplainExhausted: what on_exhausted of the child, or of its supervisor, leads to.
func TestExplainExhausted(t *testing.T) {
	all, err := Explain(parse(t, `
name: t
restart_policy: {max_restarts: 1, max_seconds: 10, backoff: {fixed: 1s}}
children:
  - {id: web, run: web}
  - {id: a, run: a, on_exhausted: give_up}
  - {id: b, run: b, on_exhausted: {retry_after: 1m}}
  - {id: s, on_exhausted: {retry_after: 1m}, supervisor: {restart_policy: {max_restarts: 0}}, children: [{id: c, run: c}]}
`), "")
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{
		"stays stopped (on_exhausted: stop)", "it stays down; the rest of the tree keeps running",
		"it never ends: the same repeats every 1m1s (on_exhausted)", "it never ends: the same repeats every 1m0s (on_exhausted)",
	} {
		if !strings.HasSuffix(strings.TrimSuffix(all[i].End, " until it is started by hand"), want) {
			t.Errorf("%s: %s", all[i].Path, all[i].End)
		}
	}
}

// TestExplainCut: a schedule that is too long says so, and not that it
// has no end: after 5,001 more crashes this tree fails.
func TestExplainCut(t *testing.T) {
	need.NotShort(t)
	all, err := Explain(parse(t, "name: shop\nrestart_policy: {max_restarts: 10000, max_seconds: 86400, backoff: {fixed: 1s}}\nchildren: [{id: api, run: api}]"), "")
	if err != nil || len(all) != 1 {
		t.Fatalf("%v, %v", all, err)
	}
	if s := all[0]; s.Endless || s.End != "the simulation stopped after 5000 crashes, 1h23m19s: until then it neither gave up nor repeated itself" {
		t.Errorf("%v, %s", s.Endless, s.End)
	}
}

func TestExplainUnknown(t *testing.T) {
	_, err := Explain(parse(t, twoLevels), "shop/wep")
	if err == nil || !strings.Contains(err.Error(), "shop/web/api") {
		t.Errorf("got %v", err)
	}
}

func TestSchedulesAreBounded(t *testing.T) {
	spec := parse(t, twoLevels)
	for i := range MaxSchedules {
		spec.Children = append(spec.Children, tree.ChildSpec{
			ID: fmt.Sprint("more-", i), RestartType: tree.Temporary, Program: &tree.Program{Argv: []string{"x"}},
		})
	}
	if _, err := Explain(spec, ""); err == nil || !strings.Contains(err.Error(), "give the path of a part of the tree") {
		t.Errorf("got %v", err)
	}
	if all, err := Explain(spec, "shop/web"); err != nil || len(all) != 2 {
		t.Errorf("of a part: %d, %v", len(all), err)
	}
}

// TestExplainSpends: with any policies a schedule ends, each escalation comes exactly when the
// budget is used up, and each restart after its back-off.
func TestExplainSpends(t *testing.T) {
	escalations := reach.NewCounter(t, "escalations")
	reach.Check(t, func(rt *rapid.T) {
		spec := drawTree(rt)
		all, err := Explain(spec, "")
		if err != nil {
			rt.Fatalf("%v", err)
		}
		for _, s := range all {
			if s.End == "" || len(s.Steps) == 0 {
				rt.Fatalf("no end: %+v", s)
			}
			for i, step := range s.Steps {
				escalations.CountIf(step.Verdict == tree.VerdictEscalate)
				full := step.Window.Used == step.Window.Max
				switch {
				case step.Verdict == tree.VerdictEscalate && !full:
					rt.Fatalf("%s escalates early: %+v", s.Path, step)
				case step.Window.Used > step.Window.Max:
					rt.Fatalf("%s is over budget: %+v", s.Path, step)
				case i > 0 && step.Crash == s.Steps[i-1].Crash+1 && step.At < s.Steps[i-1].At+s.Steps[i-1].Wait:
					rt.Fatalf("%s does not wait: %+v, then %+v", s.Path, s.Steps[i-1], step)
				}
			}
		}
	}, escalations)
}

// drawTree draws a tree of at most three levels.
func drawTree(rt *rapid.T) tree.Spec {
	tree := tree.Spec{
		Name: "t", Strategy: drawStrategy(rt), RestartPolicy: drawPolicy(rt),
		RetryAfter: rapid.SampledFrom([]time.Duration{0, time.Minute}).Draw(rt, "retry"),
		Exclusive:  rapid.Bool().Draw(rt, "exclusive"),
		Children:   drawChildren(rt, 2),
	}
	tree.AutoShutdown = drawSignificance(rt, tree.Children)
	return tree
}

func drawStrategy(rt *rapid.T) tree.Strategy {
	return rapid.SampledFrom([]tree.Strategy{tree.OneForOne, tree.OneForAll, tree.RestForOne}).Draw(rt, "strategy")
}

func drawPolicy(rt *rapid.T) tree.RestartPolicy {
	p := tree.RestartPolicy{
		MaxRestarts: rapid.IntRange(0, 4).Draw(rt, "max"), MaxSeconds: time.Duration(rapid.IntRange(1, 60).Draw(rt, "period")) * time.Second,
		Backoff: tree.Backoff{Kind: tree.Fixed, Base: time.Duration(rapid.IntRange(0, 3000).Draw(rt, "wait")) * time.Millisecond},
		Scope:   rapid.SampledFrom([]tree.Scope{tree.ScopeChild, tree.ScopeSupervisor}).Draw(rt, "scope"),
	}
	if rapid.Bool().Draw(rt, "exponential") {
		p.Backoff.Kind, p.Backoff.Max = tree.Exponential, 10*time.Second
	}
	return p
}

func drawChildren(rt *rapid.T, levels int) []tree.ChildSpec {
	children := make([]tree.ChildSpec, rapid.IntRange(1, 3).Draw(rt, "children"))
	for i := range children {
		c := tree.ChildSpec{
			ID:          string(rune('a' + i)),
			RestartType: rapid.SampledFrom([]tree.RestartType{tree.Permanent, tree.Permanent, tree.Transient, tree.Temporary}).Draw(rt, "type"),
			MoveAfter:   rapid.IntRange(0, 3).Draw(rt, "move_after"),
		}
		if levels > 0 && rapid.Bool().Draw(rt, "supervisor") {
			c.MoveAfter, c.Supervisor = 0, &tree.SupervisorSpec{Strategy: drawStrategy(rt), RestartPolicy: drawPolicy(rt)}
			c.Children = drawChildren(rt, levels-1)
		} else {
			c.Program = &tree.Program{Argv: []string{"x"}, MinUptime: rapid.SampledFrom([]time.Duration{0, 300 * time.Millisecond}).Draw(rt, "uptime")}
		}
		children[i] = c
	}
	return children
}

// TestExplainExitRules: the simulated crashes match no exit rule; the rules are listed
// separately.
func TestExplainExitRules(t *testing.T) {
	spec := parse(t, `
name: shop
restart_policy: {max_restarts: 1, max_seconds: 60, backoff: {fixed: 1s}}
children: [{id: api, run: api, finish_on: [0, 1, 2], escalate_on: 3}]
`)
	all, err := Explain(spec, "")
	if err != nil || len(all) != 1 || len(all[0].Steps) != 3 || all[0].Steps[0].Verdict != tree.VerdictRestart || len(all[0].Exits.FinishOn) != 3 {
		t.Errorf("%+v, %v", all, err)
	}
	every := spec.Children[0].Exits
	for code := range 256 {
		if code > 3 {
			every.MoveOn = append(every.MoveOn, tree.Exit(fmt.Sprint(code)))
		}
	}
	if ev := crashMatchingNoRule(every); ev.Signal != "SIGKILL" {
		t.Errorf("with all codes named: %+v", ev)
	}
}
