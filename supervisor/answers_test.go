package supervisor

import (
	"errors"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/https/site"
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
