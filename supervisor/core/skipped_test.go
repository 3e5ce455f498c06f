package core

import (
	"reflect"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestRevisionRecordsOnlyWorkersThatCanFinish(t *testing.T) {
	transient := func(s *tree.Spec) { s.Children[0].RestartType = tree.Transient }
	finishOnZero := func(s *tree.Spec) { s.Children[0].Exits = &tree.ExitRules{FinishOn: []tree.Exit{"0"}} }
	for name, c := range map[string]struct {
		level  int
		change func(*tree.Spec)
		want   map[string]bool
	}{
		"permanent": {finishedLevel, stopFirst, nil},
		"transient": {finishedLevel, transient, map[string]bool{"t/web": false}},
		"finish_on": {finishedLevel, finishOnZero, map[string]bool{"t/web": false}},
		"level 3":   {finishedLevel - 1, transient, nil},
	} {
		w := runSingleWeb(t, c.level, c.change)
		w.must(tree.Edit{Spec: webSpec(0, c.change, newProgram)})
		if got := w.tree.Versions()[0].Finished; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, c.want)
		}
	}
}

func TestUpdateWaitsForAFinishedWorkerThatRunsAgain(t *testing.T) {
	const policy = "t update=1:10s:revert:1m max=100\n  " // without per_child, so web waits for the turn of m
	const deploy = "exit t/m, settle now, apply m transient run=2; web run=2, settle now, wait 20s, settle now"
	for name, c := range map[string]struct {
		level       int
		steps, want string
	}{
		"it still runs":            {rerunLevel, deploy + ", wait 20s", "updating [v1]"},
		"it finishes":              {rerunLevel, deploy + ", exit t/m, wait 1s, settle now, wait 10s", "done [2]"},
		"it fails late":            {rerunLevel, deploy + ", crash t/m, settle now, wait 10s", "reverted [v1]"},
		"it outlasts the deadline": {rerunLevel, deploy + ", wait 40s, settle now, wait 10s", "done [2]"},
		"another file follows":     {rerunLevel, deploy + ", apply m transient run=2; web run=3, wait 20s, settle now", "updating [v1]"},
		"a correction follows": {rerunLevel, deploy + ", crash t/m, settle now, wait 10s, apply m transient run=3; web run=3, settle now, wait 20s, settle now",
			"updating [v1]"},
		"it becomes a service": {rerunLevel, "exit t/m, settle now, apply m run=2; web run=2, settle now, wait 10s, settle now, wait 10s", "done [2]"},
		"it had not finished":  {rerunLevel, "apply m transient run=2; web run=2, settle now, wait 10s, settle now, wait 10s", "done [2]"},
		"level 7":              {rerunLevel - 1, deploy + ", wait 20s", "done [2]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, policy+"m transient\n  web", "start", "settle now")
			for step := range strings.SplitSeq("wait 2m, "+c.steps, ", ") {
				if children, isApply := strings.CutPrefix(step, "apply "); isApply {
					p.edit(policy + strings.ReplaceAll(children, "; ", "\n  "))
				} else {
					p.playHistory(step)
				}
			}
			phase := "done"
			if r, isKnown := p.tree.Rollout(); isKnown {
				phase = string(r.Phase)
			}
			p.expect(c.want, phase, p.tree.nodes.byPath["t/web"].spec.Program.Argv)
		})
	}
}

func TestRevisionRecordsWhetherAWorkerHasFinishedWithIt(t *testing.T) {
	for name, c := range map[string]struct{ children, steps, want string }{
		"all instances have finished": {"m transient replicas=2", "exit t/m/1, exit t/m/2", "map[t/m:true]"},
		"one instance still runs":     {"m transient replicas=2", "exit t/m/2", "map[t/m:false]"},
		"it is being updated":         {"m transient", "exit t/m, apply m transient run=2", "map[t/m:false]"},
		"it waits for its update": {"db; m transient starts_after=db:ready",
			"exit t/m, apply db run=2; m transient run=2 starts_after=db:ready", "map[t/m:false]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, finishedLevel, c.children)
			p.playHistory(c.steps + ", apply other")
			versions := p.tree.Versions()
			p.expect(c.want, versions[len(versions)-1].Finished)
		})
	}
}

func TestRollbackSkipsAFinishedWorkerFromLevel4(t *testing.T) {
	for level, want := range map[int]string{finishedLevel - 1: "[]", finishedLevel: "[t/m]"} {
		p := newShop(t, level, "m transient")
		p.playHistory("exit t/m, apply m transient run=2, settle now, exit t/m, revert-to 1")
		p.expect(want, p.tree.Skipped())
	}
}
