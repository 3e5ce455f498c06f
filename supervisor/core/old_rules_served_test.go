package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

const servedPolicy = "t update=1:10s:revert:per_child:1m max=100"

// newProjectWith starts a Compose project. Semicolons separate its services.
func newProjectWith(t *testing.T, level int, services string) player {
	return newPlayerAt(t, level, servedPolicy+"\n  "+strings.ReplaceAll(services, "; ", "\n  "), "compose", "start", "settle now")
}

// playHistory plays directives, and three more steps: "apply SERVICES", "wait DURATION", and "loop SERVICE", which lets a
// service crash for longer than min_ready. Commas separate the steps.
func (p player) playHistory(steps string) {
	p.t.Helper()
	for step := range strings.SplitSeq(steps, ", ") {
		switch name, argument, _ := strings.Cut(step, " "); name {
		case "apply":
			p.edit(servedPolicy + "\n  " + strings.ReplaceAll(argument, "; ", "\n  "))
		case "wait":
			d, _ := time.ParseDuration(argument)
			p.play(fmt.Sprint("at ", p.tree.at.Time+d))
			_, _ = p.step(tree.Advance{}) // it is stale if nothing is due
		case "loop":
			for range 12 {
				p.playHistory("wait 2s, crash t/" + argument + ", settle now")
			}
		default:
			p.play(step)
		}
	}
}

func TestServiceThatHasServedGetsItsRollback(t *testing.T) {
	const breaksWeb, changesBoth = "apply web run=2; side, settle now, crash t/web", "apply web run=2; side run=2, settle now"
	for name, steps := range map[string]string{
		"the side service fails":      "loop side, " + breaksWeb,
		"the side service is stopped": "stop t/side, settle, " + breaksWeb,
		"the side service halts it":   "loop side, " + changesBoth + ", crash t/side, crash t/web",
		"it hangs":                    "loop side, apply web run=2; side, wait 1m",
		"it hangs after the halt":     "loop side, " + changesBoth + ", crash t/side, restart t/web, wait 1m",
		"a second file replaces the first": "loop side, apply web run=2; side, settle now, apply web run=3; side, settle now, " +
			"crash t/web",
		"a file follows a halt":     "loop side, " + changesBoth + ", crash t/side, wait 10s, apply web run=3; side run=2, settle now, crash t/web",
		"a file follows a rollback": "loop side, " + breaksWeb + ", apply web run=3; side, settle now, crash t/web",
		"the update is resumed":     "loop side, " + changesBoth + ", crash t/side, resume, crash t/web",
	} {
		t.Run(name, func(t *testing.T) {
			p := newProjectWith(t, 7, "web; side")
			p.playHistory(steps)
			p.expect("reverting", p.tree.updates.rollout.Phase)
			p.playHistory("settle now")
			p.expect("[v1] running", p.tree.nodes.byPath["t/web"].spec.Program.Argv, p.tree.nodes.byPath["t/web"].life.Phase)
		})
	}
}

func TestServiceGetsItsRollbackOnceTheMigrationHasSucceeded(t *testing.T) {
	const others = "; m transient; side starts_after=m:finished"
	p := newProjectWith(t, 7, "web"+others)
	p.playHistory("exit t/m, settle now, loop side, apply web run=2" + others + ", settle now, crash t/web")
	p.expect("unfinished reverting", p.tree.compose.FirstDeploy, p.tree.updates.rollout.Phase)
}

// The list is stored, so it must not grow with each file that replaces an update.
func TestServiceThatHasServedIsListedOnce(t *testing.T) {
	p := newProjectWith(t, 7, "web; cache; side")
	p.playHistory("loop side, apply web; cache; side run=2, apply web; cache; side run=3")
	p.expect("[t/cache t/web]", p.tree.State().Rollout.Served)
}

func TestLevel6DoesNotRollBackForAServiceThatHasServed(t *testing.T) {
	p := newProjectWith(t, 6, "web; side")
	p.playHistory("loop side, apply web run=2; side, settle now, crash t/web")
	p.expect("halted []", p.tree.updates.rollout.Phase, p.tree.updates.rollout.Served)
}

func TestCorrectionThatBeganAtLevel6GetsARollbackWithTheNextFile(t *testing.T) {
	p := newProjectWith(t, 6, "web; side")
	p.playHistory("loop side, apply web; side run=2, settle now, crash t/side, level 7")
	p.playHistory("apply web run=2; side run=2, settle now, crash t/web")
	p.expect("reverting", p.tree.updates.rollout.Phase)
}

// An apply sets the secrets first, so their restarts are under way when its file arrives.
func TestNewSecretDoesNotHideThatAServiceHasServed(t *testing.T) {
	for steps, want := range map[string]string{
		"secrets t/key=2, apply web run=2 secret=t/key; side, settle now, crash t/web": "reverting",
		"apply web run=2 secret=t/key; side, secrets t/key=2, settle now, crash t/web": "reverting",
		"secrets t/key=2, settle now, crash t/web":                                     "halted",
	} {
		p := newPlayerAt(t, 7, servedPolicy+"\n  web secret=t/key\n  side", "compose", "secrets t/key=1", "start", "settle now")
		p.playHistory("loop side, " + steps)
		p.expect(want, p.tree.updates.rollout.Phase)
	}
}

func TestCorrectionStaysHalted(t *testing.T) {
	const migrating = "cache; m transient; web starts_after=m:finished"
	const nested = "g supervisor max=100;   m transient;   web starts_after=m:finished"
	const halted = "loop side, apply web run=2; side run=2, settle now, crash t/side"
	for name, c := range map[string]struct{ services, steps string }{
		"only the side service fails again": {"web; side", halted + ", wait 1h"},
		"a crash after the trial":           {"web; side", halted + ", wait 10s, crash t/web, settle now, crash t/web"},
		"a crash before the leader looks":   {"web; side", halted + ", at 1h, crash t/web, settle now, crash t/web"},
		"a restart hangs after the trial":   {"web; side", halted + ", wait 10s, restart t/web, wait 1h"},
		"it is stopped during its trial":    {"web; side", halted + ", stop t/web, settle now, wait 1h"},
		"the update is paused":              {"web; side", "loop side, apply web run=2; side, settle now, pause, crash t/web"},
		"a new service fails":               {"web; side", "loop side, apply web run=2; side; db, settle now, crash t/db"},
		"the site has never served":         {"db; web", "loop web, apply db run=2; web run=2, settle now, crash t/web"},
		"the migration has failed": {migrating,
			"loop m, apply cache run=2; m run=2 transient; web starts_after=m:finished, settle now, exit t/m, crash t/cache"},
		"the migration is stuck": {migrating,
			"settle, apply cache run=2; m run=2 transient; web starts_after=m:finished, settle now, crash t/cache"},
		"a nested migration has failed": {"cache; " + nested,
			"loop g/m, apply cache run=2; " + nested + ", settle now, crash t/cache"},
		"the failed migration was removed": {migrating,
			"loop m, apply cache; web, settle now, apply cache run=2; web, settle now, crash t/cache"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProjectWith(t, 7, c.services)
			p.playHistory(c.steps)
			r, _ := p.tree.Rollout()
			p.expect("halted", r.Phase)
		})
	}
}

func TestHaltedCorrectionHasADeadlineOnlyDuringATrial(t *testing.T) {
	p := newProjectWith(t, 7, "web; side")
	p.playHistory("loop side, apply web run=2; side run=2, settle now, crash t/side")
	r, _ := p.tree.Rollout()
	p.expect("halted 10s", r.Phase, r.Next-p.tree.at.Time)
	p.playHistory("wait 10s")
	r, _ = p.tree.Rollout()
	_, isDue := p.tree.NextAt()
	p.expect("halted 0s false", r.Phase, r.Next, isDue)
}

func TestHaltedCorrectionChecksTheEarliestTrialFirst(t *testing.T) {
	for _, order := range [][]string{{"t/api", "t/web"}, {"t/web", "t/api"}} {
		p := newProjectWith(t, 7, "api; web; side")
		p.playHistory("loop side, apply api run=2; web run=2; side run=2, stopped t/api, stopped t/web, stopped t/side, up t/side")
		p.playHistory("up " + order[0] + ", wait 3s, up " + order[1] + ", crash t/side")
		for _, want := range []string{"7s", "3s"} {
			r, _ := p.tree.Rollout()
			p.expect("halted "+want, r.Phase, r.Next-p.now)
			p.playHistory("wait " + want)
		}
	}
}

// The rollback is refused because it would change the form of the paused service cache.
func TestRefusedRollbackEndsTheTrialsOfAHaltedCorrection(t *testing.T) {
	p := newProjectWith(t, 7, "web; cache; side")
	p.playHistory("loop side, apply web run=2; cache replicas=2; side run=2, settle now, crash t/side, rest t/cache, crash t/web")
	r, _ := p.tree.Rollout()
	p.expect("halted true 0s", r.Phase, strings.Contains(r.Why, "cannot be rolled back"), r.Next)
}

// An extra instance finds no room, so the instances stop first. That update is halted, and a new file replaces it.
func TestNewFileTriesAnExtraInstanceAgain(t *testing.T) {
	const spec = "t edition=2 update=1:10s\n  web replicas=2 port=80"
	for level, want := range map[int]string{6: "stopping false", servedLevel: "running true"} {
		p := newPlayerAt(t, level, spec, "boot nodes=(n1)")
		p.edit(spec + " run=2")
		p.play("at 1m", "advance", "settle now", "crash t/web/1", "settle now")
		p.expect("halted", p.tree.updates.rollout.Phase)
		p.edit(spec + " run=3")
		p.playHistory("settle now, wait 10s")
		extra, _ := p.tree.Child("t/web/3")
		p.expect(want, p.child("t/web/2").Phase, extra.Extra)
	}
}

func TestOnlyAutoRevertRollsBackForAServiceThatHasServed(t *testing.T) {
	const halting = "t update=1:10s:per_child:1m max=100\n  web run=2\n  side run=2"
	for _, crashes := range []string{"crash t/web", "crash t/side, crash t/web"} {
		p := newProjectWith(t, 7, "web; side")
		p.playHistory("loop side")
		p.edit(halting)
		p.playHistory("settle now, " + crashes)
		p.expect("halted", p.tree.updates.rollout.Phase)
	}
}

// TestPropertiesOfCorrections plays deploys, rollbacks and faults on a project whose side service keeps crashing. The rig
// checks each step, and in the end no rollout may still wait for a time.
func TestPropertiesOfCorrections(t *testing.T) {
	outlasted := reach.NewCounter(t, "trials that outlast a halt")
	reach.Check(t, func(rt *rapid.T) {
		drawRevision := func() tree.Spec {
			web := rapid.SampledFrom([]string{"web", "web run=2", "web run=3", "web replicas=2 run=2 port=80"}).Draw(rt, "web")
			spec, _ := parseSpec(fmt.Sprintf("%s\n  %s\n  side run=%d", servedPolicy, web, rapid.IntRange(1, 2).Draw(rt, "side")))
			return spec
		}
		w := newWalk(rt, drawRevision())
		w.becomeComposeProject()
		w.level = servedLevel
		crashSide := func() {
			side, _ := w.tree.Child("t/side")
			_ = w.try(tree.ChildEvent{Path: side.Path, Epoch: side.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
		}
		for range rapid.IntRange(1, 8).Draw(rt, "steps") {
			for range rapid.IntRange(0, 8).Draw(rt, "orders") {
				w.obey(allNodes)
			}
			crashSide()
			w.refresh()
			outlasted.CountIf(slices.ContainsFunc(w.tree.nodes.root.workersInSubtree(), func(n *node) bool {
				return n.watch != nil && n.watch.OutlastsHalt
			}))
			if rapid.Bool().Draw(rt, "deploys") {
				w.mustTry(tree.Edit{Spec: drawRevision(), By: "ann"})
			} else {
				_ = w.try(w.drawRollbackOrFault(rt))
			}
		}
		w.mustTry(tree.Start{Path: "t", By: "ann"})
		w.checkNothingPlanned()
		if at, isDue := w.tree.nextRolloutCheck(); isDue {
			rt.Fatalf("the rollout still waits until %v: %+v", at, w.tree.updates.rollout)
		}
	}, outlasted)
}

func TestRollbackDoesNotWaitForAServiceThatHasNotServed(t *testing.T) {
	for stage, firstDeploy := range map[string]string{
		"unfinished": "loop side",
		"finished":   "wait 1m, restart t/side, settle now, loop side",
	} {
		p := newProjectWith(t, 7, "web; side")
		p.playHistory(firstDeploy + ", apply web run=2; side run=2, settle now, crash t/web, settle now, wait 2s")
		r, _ := p.tree.Rollout()
		p.expect(stage+" reverting [t/web]", p.tree.compose.FirstDeploy, r.Phase, r.Trying)
		p.playHistory("loop side")
		p.expect("reverted [v1]", p.tree.updates.rollout.Phase, p.tree.nodes.byPath["t/side"].spec.Program.Argv)
		p.playHistory("apply web run=3; side, settle now, loop side")
		p.expect("<nil> [3]", p.tree.updates.rollout, p.tree.nodes.byPath["t/web"].spec.Program.Argv)
	}
}

func TestWhichServicesAnUpdateListsAsServed(t *testing.T) {
	for name, c := range map[string]struct{ steps, want string }{
		"both have just come up":      {"apply web run=2; side", "[t/side t/web]"},
		"a revert keeps the list":     {"restart t/side, apply web run=2; side, revert", "[t/web]"},
		"only the new program serves": {"restart t/side, apply web; side run=2, settle now, apply web; side run=3", "[t/web]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProjectWith(t, servedLevel, "web; side")
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.State().Rollout.Served)
		})
	}
}

func TestOldCorrectionCountsAllServicesAsFailingOnceTheLevelHasRisen(t *testing.T) {
	p := newProjectWith(t, servedLevel-1, "web; side")
	p.playHistory("restart t/side, apply web run=2; side run=2")
	web := p.inspect("t/web").n
	p.expect("[] false", p.tree.State().Rollout.Served, p.tree.wasFailing(web))
	p.playHistory("level 8, wait 1s")
	p.expect("true", p.tree.wasFailing(web))
}

func TestOldUpdateOfATreeFileCountsNoWorkerAsFailing(t *testing.T) {
	p := newShop(t, servedLevel, "web")
	p.playHistory("apply web run=2, level 8, wait 1s")
	p.expect("[] false", p.tree.State().Rollout.Served, p.tree.wasFailing(p.inspect("t/web").n))
}
