package core

import (
	"strings"
	"testing"
	"time"
)

// newShop starts a tree file with the policy of newProjectWith, and lets its children become steady.
func newShop(t *testing.T, level int, children string) player {
	p := newPlayerAt(t, level, servedPolicy+"\n  "+strings.ReplaceAll(children, "; ", "\n  "), "start", "settle now")
	p.playHistory("wait 2m")
	return p
}

// expectOutcome checks the phase of the rollout, which is "done" if there is none, and the version of each child.
func (p player) expectOutcome(want string) {
	p.t.Helper()
	got := []any{"done"}
	if r, isKnown := p.tree.Rollout(); isKnown {
		got[0] = r.Phase
	}
	for _, c := range p.tree.Spec().Children {
		got = append(got, c.ID+"="+c.Program.Argv[0])
	}
	p.expect(want, got...)
}

func TestWhichWorkersAreFailing(t *testing.T) {
	const crash = "crash t/a, settle now"
	for steps, want := range map[string]string{
		"wait 1s":                      "[]",
		crash:                          "[]",
		crash + ", wait 1m, " + crash:  "[t/a]",
		crash + ", wait 61s, " + crash: "[]",
		"loop a":                       "[t/a]",
		"loop a, wait 9s":              "[t/a]",
		"loop a, wait 10s":             "[]",
		"loop a, wait 1h, " + crash:    "[]",
		"loop a, restart t/a":          "[t/a]",
		"crash t/a, settle now, crash t/a, settle now, wait 2m, restart t/a": "[]",
		"loop a, stop t/a":                               "[]",
		"restart t/a, settle now, " + crash:              "[]",
		"exit t/a, settle now, exit t/a, settle now":     "[]",
		"lose n1, wait 1h":                               "[]",
		"loop r/2":                                       "[t/r/2]",
		"loop r/2, crash t/r/1, settle now, crash t/r/1": "[t/r]",
		"stop t/r/1, loop r/2":                           "[t/r]",
		"loop g/x":                                       "[t/g/x t/g/y]",
	} {
		t.Run(steps, func(t *testing.T) {
			const others = "a; r replicas=2; g supervisor one_for_all max=100;   x;   y"
			p := newShop(t, failingLevel, "b; "+others)
			p.playHistory(steps + ", apply b run=2; " + others)
			p.expect(want, p.tree.State().Rollout.Failing)
		})
	}
}

func TestWorkerThatCannotStartIsFailing(t *testing.T) {
	for name, c := range map[string]struct{ children, steps, want string }{
		"it has given up":          {"a never_restart_on=1", "settle now, crash t/a", "true"},
		"it waits for a sibling":   {"db; a starts_after=db:ready", "wait 1s", "true"},
		"it has just asked":        {"a", "wait 1s", "false"},
		"no node has room for it":  {"a", "wait 2s", "true"},
		"it has had a node before": {"a", "settle now, lose n1, wait 2s", "false"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, failingLevel, servedPolicy+"\n  "+strings.ReplaceAll(c.children, "; ", "\n  "), "start")
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.isFailing(p.tree.nodes.byPath["t/a"]))
		})
	}
}

func TestUnreadyWorkerIsFailingButASlowStartIsNot(t *testing.T) {
	restartUnready := func(p player) {
		p.playHistory("restart t/a, stopped t/a")
		p.play("unready t/a")
	}
	for name, c := range map[string]struct {
		play     func(player)
		patience time.Duration
	}{
		"it was ready":     {func(p player) { p.play("unready t/a") }, 10 * time.Second},
		"it has restarted": {restartUnready, time.Minute},
		"it is starting":   {func(p player) { p.playHistory("restart t/a, stopped t/a, spawned t/a") }, time.Minute},
		"it was never ready": {func(p player) {
			p.playHistory("apply b, settle now, apply a; b, place t/a n1")
			p.play("unready t/a")
		}, 10 * time.Second},
		"a restart has not helped": {func(p player) {
			p.play("unready t/a")
			p.playHistory("wait 10s")
			restartUnready(p)
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, "a; b")
			c.play(p)
			a, since := p.tree.nodes.byPath["t/a"], p.tree.at.Time
			p.tree.at.Time = since + c.patience - 1
			p.expect("true", p.tree.isFailing(a) == (c.patience == 0))
			p.tree.at.Time++
			p.expect("true", p.tree.isFailing(a))
			p.play("ready t/a")
			p.expect("false", p.tree.isFailing(a))
		})
	}
}

func TestUpdateAnswersForWhatWorked(t *testing.T) {
	const both = "loop side, apply web run=2; side run=2, settle now"
	for name, c := range map[string]struct{ children, steps, want string }{
		"the broken worker fails first": {"web; side", both + ", crash t/side, wait 10s", "done web=2 side=2"},
		"the broken worker fails last": {"web; side", both + ", wait 5s, restart t/side, settle now, wait 5s, crash t/side, wait 1s",
			"done web=2 side=2"},
		"the broken worker hangs":     {"web; side", both + ", restart t/side, wait 10s, wait 1m, wait 1s", "done web=2 side=2"},
		"the working worker fails":    {"web; side", both + ", crash t/side, crash t/web, settle now, wait 10s", "reverted web=v1 side=v1"},
		"nothing works with the file": {"web; side", "loop side, apply web; side run=2, settle now, crash t/side, wait 1s", "reverted web=v1 side=v1"},
		"two broken workers fail": {"web; side", "loop side, crash t/web, settle now, crash t/web, apply web run=2; side run=2, settle now, " +
			"crash t/web, crash t/side, settle now, wait 1s", "reverted web=v1 side=v1"},
		"a slow start gets one try in the rollback": {"web; side", "restart t/side, stopped t/side, apply web run=2; side run=2, " +
			"stopped t/web, up t/web, stopped t/side, wait 1m, stopped t/side, stopped t/web, up t/web, wait 1m, wait 1s", "reverted web=v1 side=v1"},
		"one crash is no excuse": {"web; side", "crash t/side, settle now, apply web run=2; side run=2, settle now, crash t/side",
			"reverting web=v1 side=v1"},
		"a sibling waits for it": {"side; web starts_after=side:ready",
			"loop side, apply side run=2; web run=2 starts_after=side:ready, stopped t/side, crash t/side, wait 1s", "reverted side=v1 web=v1"},
		"other instances wait for it": {"web; side replicas=2",
			"loop side/2, apply web run=2; side run=2 replicas=2, settle now, crash t/side/2", "reverting web=v1 side=v1"},
		"a second fix follows at once": {"web; side", "loop side, apply web; side run=2, settle now, crash t/side, wait 1s, " +
			"apply web run=3; side run=3, settle now, crash t/side, wait 10s", "done web=3 side=3"},
		"it has recovered before its turn": {"db; side starts_after=db:ready", "loop side, apply db run=2; side run=2 starts_after=db:ready, " +
			"wait 10s, settle now, wait 1s, settle now, crash t/side", "reverting db=v1 side=v1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, c.children)
			p.playHistory(c.steps)
			p.expectOutcome(c.want)
		})
	}
}

func TestBrokenWorkerIsNoCanary(t *testing.T) {
	const policy = "t update=1:10s:revert:canary1 max=100"
	p := newPlayerAt(t, failingLevel, policy+"\n  a\n  b\n  side", "start", "settle now")
	p.playHistory("loop side")
	p.edit(policy + "\n  a run=2\n  b run=2\n  side run=2")
	p.playHistory("settle now, crash t/side, wait 10s")
	r, _ := p.tree.Rollout()
	p.expect("true [2] [v1]", r.Canary, p.tree.nodes.byPath["t/a"].spec.Program.Argv, p.tree.nodes.byPath["t/b"].spec.Program.Argv)
}

func TestBrokenWorkerDoesNotHaltANewSecret(t *testing.T) {
	p := newPlayerAt(t, failingLevel, servedPolicy+"\n  side secret=t/key", "secrets t/key=1", "start", "settle now")
	p.playHistory("loop side, secrets t/key=2, settle now, crash t/side, wait 1s")
	p.expectOutcome("done side=v1")
}

func TestRollbackDoesNotSpreadAWrongSecret(t *testing.T) {
	p := newPlayerAt(t, failingLevel, servedPolicy+"\n  web replicas=2 secret=t/key", "secrets t/key=1", "start", "settle now")
	p.playHistory("wait 1m, secrets t/key=2, settle now, loop web/1")
	other := p.child("t/web/2").Epoch
	p.playHistory("apply web run=2 replicas=2 secret=t/key, settle now, loop web/1")
	p.expect("reverting true", p.tree.updates.rollout.Phase, p.child("t/web/2").Epoch == other)
}

func TestWhichRevisionAFailedAdditionRestores(t *testing.T) {
	const retried = " on_exhausted=10s"
	const bob, eve = "; bob" + retried, "; eve" + retried
	for name, c := range map[string]struct{ second, want string }{
		"an addition is accepted":        {"ann" + bob, "ann=v1 bob=v1"},
		"it has a new URL":               {"ann" + bob + " port=1 url=http://bob.test", "ann=v1 bob=v1"},
		"its failure would escalate":     {"ann; bob", "ann=v1"},
		"it replaces a child":            {"cat" + retried, "ann=v1"},
		"a child has changed too":        {"ann run=2" + bob, "ann=v1"},
		"its new supervisor contains it": {"ann; g supervisor" + retried + ";   bob", ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, "ann")
			p.playHistory("apply " + c.second + ", settle now, apply " + c.second + eve + ", settle now, crash t/eve, settle")
			if c.want == "" {
				p.expect("2", p.tree.Origin().Restores)
			} else {
				p.expectOutcome("reverted " + c.want)
			}
		})
	}
}

func TestAdditionThatTakesOverAURLIsNotAccepted(t *testing.T) {
	const second = "ann port=1; bob on_exhausted=10s port=2 url=http://shop.test"
	p := newShop(t, failingLevel, "ann port=1 url=http://shop.test")
	p.playHistory("apply " + second + ", settle now, apply " + second + "; eve on_exhausted=10s, settle now, crash t/eve, settle")
	p.expectOutcome("reverted ann=v1")
}

func TestAcceptedRevisionEndsTheTrialsThatAreLeft(t *testing.T) {
	for level, want := range map[int]bool{failingLevel - 1: true, failingLevel: false} {
		p := newShop(t, level, "ann")
		p.playHistory("apply ann; bob on_exhausted=10s, settle now, apply ann; bob on_exhausted=10s; eve on_exhausted=10s")
		if got := p.tree.nodes.byPath["t/bob"].isInUpdate(); got != want {
			t.Errorf("at level %d, the first addition is on trial: %v", level, got)
		}
	}
}

func TestUntriedFixIsNotAccepted(t *testing.T) {
	p := newShop(t, failingLevel, "web")
	p.playHistory("loop web, apply web run=2, settle now, apply web run=3, settle now, crash t/web, wait 1s")
	p.expectOutcome("reverted web=v1")
}

func TestCorrectionIsRolledBackOnlyIfThatHelps(t *testing.T) {
	const migrating = "; m transient; side starts_after=m:finished"
	for name, c := range map[string]struct{ services, steps, want string }{
		"a service that worked fails": {"web; side", "loop side, apply web run=2; side run=2, settle now, crash t/side, crash t/web", "reverting"},
		"only the fix fails":          {"web; side", "loop side, apply web; side run=2, settle now, crash t/side", "halted"},
		"the migration has failed":    {"web" + migrating, "loop m, apply web run=2" + migrating + ", settle now, crash t/web", "halted"},
		"the migration has succeeded": {"web" + migrating,
			"exit t/m, settle now, loop side, apply web run=2" + migrating + ", settle now, crash t/web", "reverting"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProjectWith(t, failingLevel, c.services)
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.updates.rollout.Phase)
		})
	}
}

func TestUpdateOfLevel7EndsAfterTheLevelHasRisen(t *testing.T) {
	const begun = "loop side, apply web run=2; side run=2, settle now, "
	for steps, want := range map[string]string{
		begun + "level 8, crash t/side, wait 10s":                                                    "done web=2 side=2",
		begun + "level 8, crash t/web, settle now, loop side":                                        "reverted web=v1 side=v1",
		begun + "crash t/web, level 8, settle now, loop side":                                        "reverted web=v1 side=v1",
		begun + "crash t/side, level 8, crash t/web, settle now, loop side":                          "reverted web=v1 side=v1",
		begun + "crash t/side, level 8, apply web run=3; side run=2, settle now, loop side, wait 1s": "done web=3 side=2",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newProjectWith(t, 7, "web; side")
			p.playHistory(steps)
			p.expectOutcome(want)
		})
	}
}
