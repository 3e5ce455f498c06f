package core

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

func withSiteAndSecret(s *tree.Spec) {
	stopFirst(s)
	s.Children[0].Sites = []tree.Site{{Port: "http", URLs: []string{"http://a.test"}}}
	s.Children[0].Program.SecretEnv = map[string]string{"KEY": "t/key"}
}

var answeringSite = &site.Baseline{Tree: "t", URLs: []site.AnsweringURL{{Key: "a.test", Status: 200}}}

func TestWhichUpdatesWaitForAnswers(t *testing.T) {
	next := webSpec(2, withSiteAndSecret, newProgram)
	unchecked := webSpec(2, withSiteAndSecret, newProgram, func(s *tree.Spec) { s.Update.MaxErrors = tree.NoErrorLimit })
	checked := tree.Edit{Spec: next, Baseline: answeringSite}
	for name, c := range map[string]struct {
		inputs []tree.Input
		want   tree.RolloutPhase
	}{
		"file":               {[]tree.Input{checked}, tree.RolloutReverted},
		"same file again":    {[]tree.Input{checked, tree.Edit{Spec: next}}, tree.RolloutReverted},
		"secret":             {[]tree.Input{tree.Secrets{List: []tree.Secret{{Name: "t/key", Version: 1}}, Baseline: answeringSite}}, tree.RolloutHalted},
		"no baseline":        {inputs: []tree.Input{tree.Edit{Spec: next}}},
		"no answer before":   {inputs: []tree.Input{tree.Edit{Spec: next, Baseline: &site.Baseline{}}}},
		"skipped afterwards": {inputs: []tree.Input{checked, tree.Edit{Spec: next, Baseline: &site.Baseline{Skip: true}}}},
		"rollback":           {inputs: []tree.Input{checked, tree.Edit{Spec: webSpec(2, withSiteAndSecret), Restores: 1}}},
		"max_errors: none":   {inputs: []tree.Input{tree.Edit{Spec: unchecked, Baseline: answeringSite}}},
	} {
		t.Run(name, func(t *testing.T) {
			w := runWeb(t, 2, withSiteAndSecret)
			for _, in := range c.inputs {
				w.must(in)
			}
			w.obeyAll()
			if r, _ := w.tree.Rollout(); r.Phase != c.want || strings.Contains(r.Why, "too few requests") != (c.want != "") {
				t.Errorf("the rollout is %+v", r)
			}
		})
	}
}

func TestPassCountsOnceAndForOneRun(t *testing.T) {
	w := runWeb(t, 1, withSiteAndSecret)
	w.must(tree.Edit{Spec: webSpec(1, withSiteAndSecret, newProgram), Baseline: answeringSite})
	pass := tree.PassUpdate{Ref: w.obeyUntilTrial(), Answers: 5}
	w.must(pass)
	w.refresh()
	if _, err := w.step(pass); !errors.Is(err, tree.ErrStale) {
		t.Errorf("a repeated pass: %v", err)
	}
	w.must(tree.Restart{Path: pass.Path})
	w.must(tree.PassUpdate{Ref: w.obeyUntilTrial(), Answers: 4})
	w.obeyAll()
	if r, isActive := w.tree.Rollout(); isActive || *w.tree.CheckedAnswers() != 9 {
		t.Errorf("the rollout is %+v, with %d answers", r, *w.tree.CheckedAnswers())
	}
}

func TestPassChangesTheTree(t *testing.T) {
	w := runWeb(t, 1, withSiteAndSecret)
	w.must(tree.Edit{Spec: webSpec(1, withSiteAndSecret, newProgram), Baseline: answeringSite})
	w.expectTreeChanged(tree.PassUpdate{Ref: w.obeyUntilTrial(), Answers: 5})
}

func TestOnlyWorkersWithPortsInATreeWithASiteAwaitAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		next      tree.Spec
		isAwaited bool
	}{
		"site":    {webSpec(1, withSiteAndSecret, newProgram), true},
		"no site": {webSpec(1, stopFirst, newProgram), false},
		"no port": {webSpec(1, withSiteAndSecret, withDatabase("db")), false},
	} {
		w := runWeb(t, 1, withSiteAndSecret)
		w.must(tree.Edit{Spec: c.next, Baseline: answeringSite})
		w.now = time.Second
		since, deadline, isAwaited := w.tree.AnswerTimes(w.obeyUntilTrial().Path)
		if since != time.Second || deadline != time.Minute || isAwaited != c.isAwaited {
			t.Errorf("%s: got %v, %v, %v", name, since, deadline, isAwaited)
		}
		if next, _ := w.tree.NextAt(); (next == deadline) != isAwaited {
			t.Errorf("%s: the next check is at %v", name, next)
		}
	}
}

func TestShortDeadlineLeavesTimeToAnswer(t *testing.T) {
	shortDeadline := func(s *tree.Spec) { s.Update.Deadline = 5 * time.Second }
	w := runWeb(t, 1, withSiteAndSecret, shortDeadline)
	w.must(tree.Edit{Spec: webSpec(1, withSiteAndSecret, shortDeadline, newProgram), Baseline: answeringSite})
	w.obeyUntilTrial()
	if next, _ := w.tree.NextAt(); next != w.now+w.tree.Spec().Update.MinReady+minAnswerTime {
		t.Errorf("at %v, the next check is at %v", w.now, next)
	}
}

func TestBaselineLastsUntilTheUpdateHasEnded(t *testing.T) {
	w := runWeb(t, 1, withSiteAndSecret)
	next := webSpec(1, withSiteAndSecret, newProgram)
	w.must(tree.Edit{Spec: next, Baseline: answeringSite})
	w.must(tree.Edit{Spec: next, Baseline: &site.Baseline{}})
	if !w.tree.Baseline().HasAnswers() {
		t.Error("a baseline from the middle of the update has replaced the first baseline")
	}
	w.obeyAll()
	if w.tree.Baseline() != nil || w.tree.CheckedAnswers() != nil {
		t.Error("the rollback has a baseline or checked answers")
	}
}

func TestFailedUpdateNamesTheFault(t *testing.T) {
	for fault, want := range map[site.Fault]string{site.FaultHang: "got no answer", site.Fault4xx: "4xx status", site.FaultOfPage: "for one page"} {
		if got := renderText(describeFailedAnswers(tree.FailUpdate{Fault: fault})); !strings.Contains(got, want) {
			t.Errorf("%s: got %q", fault, got)
		}
	}
}

func TestTreeWithoutARolloutHasNoBaseline(t *testing.T) {
	p := newPlayer(t, "t\n  a")
	p.expect("true", p.tree.Baseline() == nil)
}
