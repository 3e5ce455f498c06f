package core

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func TestWhichChangesOfAProgramKeepItsProcess(t *testing.T) {
	newProgram := func() *tree.Program { return &tree.Program{Container: &tree.Container{Image: "web:1"}} }
	for name, c := range map[string]struct {
		change func(*tree.Program)
		want   bool
	}{
		"stop signal and grace": {func(p *tree.Program) { p.StopSignal, p.Grace = "SIGINT", time.Minute }, true},
		"age of logs":           {func(p *tree.Program) { p.Log = &tree.Log{MaxAge: time.Hour} }, true},
		"number of log files":   {func(p *tree.Program) { p.Log = &tree.Log{Keep: 3} }, false},
		"image info":            {func(p *tree.Program) { p.Container.Info.Version = "2" }, true},
		"image and its info":    {func(p *tree.Program) { p.Container.Image, p.Container.Info.Version = "web:2", "2" }, false},
		"no container":          {func(p *tree.Program) { p.Container = nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			env, after, untouched := stepEnv{level: release.Level}, newProgram(), newProgram()
			c.change(after)
			c.change(untouched)
			if got := env.sameProgram(newProgram(), after); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
			if !equalJSON(after, untouched) {
				t.Errorf("the comparison has changed the program to %+v", after)
			}
		})
	}
}

func TestEditOfAProjectThatHasJustStartedToServeIsNoCorrection(t *testing.T) {
	const spec = "t update=1:10s\n  a"
	p := newPlayerAt(t, deployLevel, spec, "compose", "boot")
	p.edit(spec + " run=2")
	r, _ := p.tree.Rollout()
	p.expect("updating false", r.Phase, r.Correction)
}

func TestEditRecordsTheWorkersThatWereFailing(t *testing.T) {
	const spec = "t update=1:10s\n  a never_restart_on=1\n  b"
	p := newPlayerAt(t, failingLevel, spec, "boot", "crash t/a")
	p.edit(spec + " run=2")
	p.expect("[t/a]", p.tree.State().Rollout.Failing)
}

func TestEditTriesAnExtraInstanceAgain(t *testing.T) {
	const spec = "t update=1:10s:start_first\n  web replicas=2"
	p := newPlayerAt(t, servedLevel, spec, "boot")
	p.edit(spec + " run=2")
	p.play("at 2s", "advance") // no node has taken the extra instance
	p.expect("map[t/web:0]", p.tree.State().Extra)
	p.edit(spec + " run=3")
	p.play("settle now", "at 12s", "advance")
	p.expect("true", p.child("t/web/3").Extra)
}

func TestEditThatContinuesAnUpdateKeepsItsPauseAndProgress(t *testing.T) {
	const policy = "t update=1:10s"
	for children, want := range map[string]string{
		"a run=2\n  b run=2":      "halted 1",
		"a run=2\n  b run=2\n  c": "halted 0",
		"a run=2\n  b run=3":      "updating 0",
	} {
		p := newPlayerAt(t, admissionLevel, policy+"\n  a\n  b", "boot")
		p.edit(policy + "\n  a run=2\n  b run=2")
		p.play("settle now", "at 10s", "advance", "pause")
		p.edit(policy + "\n  " + children)
		r, _ := p.tree.Rollout()
		p.expect(want, r.Phase, r.Done)
	}
}

func TestEditThatContinuesAnUpdateKeepsTheApprovalOfItsCanaries(t *testing.T) {
	const spec = "t update=1:10s:canary1\n  web replicas=3"
	p := newPlayerAt(t, admissionLevel, spec, "boot")
	p.edit(spec + " run=2")
	p.play("settle", "resume")
	p.edit(spec + " run=2")
	p.play("settle")
	p.expect("[2]", p.tree.Program("t/web/3").Argv)
}

func TestWorkerThatARollbackBringsBackWaitsForNoSibling(t *testing.T) {
	p := newPlayerAt(t, finishedLevel, "t\n  db\n  web starts_after=db:ready", "boot")
	p.edit("t\n  db")
	p.play("stopped t/web", "unready t/db", "revert-to 1", "settle now")
	p.expect("running", p.child("t/web").Phase)
}

func TestEachNodeInstanceBelongsToTheNodeThatHasItsName(t *testing.T) {
	p := newPlayer(t, "t\n  a", "start")
	p.edit("t\n  a\n  agent each_node needs=on-n1")
	request, _ := p.tree.Request("t/agent/n1")
	p.expect("n1", request.Home)

	p = newPlayer(t, "t\n  agent each_node", "start", "nodes are=(n5=n1)")
	request, _ = p.tree.Request("t/agent/n1")
	p.expect("n5", request.Home)
}

func TestInstanceThatReturnsDuringAnUpdateKeepsTheProvenRevision(t *testing.T) {
	const spec = "t update=1:10s\n  web replicas=2"
	p := newPlayerAt(t, admissionLevel, spec, "boot")
	p.edit(spec + " run=2")
	p.play("scale t/web 1", "scale t/web 2", "settle now")
	web := p.child("t/web/2")
	p.expect("running waits [v1]", web.Phase, web.Turn, p.tree.Program("t/web/2").Argv)
}

func TestNewChildrenOfAFailedSupervisorAreFailed(t *testing.T) {
	const spec = "t\n  s supervisor temporary max=0\n    a"
	p := newPlayer(t, spec, "boot", "crash t/s/a")
	p.edit(spec + "\n    b\n    inner supervisor\n      c")
	p.expect("failed failed failed", p.child("t/s/b").Phase, p.child("t/s/inner").Phase, p.child("t/s/inner/c").Phase)
}

func TestRemovedMigrationKeepsRunningIfAnEditBringsItBack(t *testing.T) {
	const project = "t update=1:10s\n  db\n  migrate transient starts_after=db:ready\n  web starts_after=migrate:finished"
	p := newPlayerAt(t, deployLevel, project, "compose", "boot")
	epoch := p.epoch("t/migrate")
	p.edit("t update=1:10s\n  db\n  web")
	p.edit(project)
	p.expect("running true", p.child("t/migrate").Phase, p.epoch("t/migrate") == epoch)
}

// supervisorsOfAAndB has the root and a supervisor below it, by path. Each spec has a place for the supervisor's settings.
var supervisorsOfAAndB = map[string]string{"t": "t %s\n  a\n  b", "t/s": "t\n  s supervisor %s\n    a\n    b"}

func TestNewStrategyAppliesToTheNextCrash(t *testing.T) {
	for path, spec := range supervisorsOfAAndB {
		p := newPlayer(t, fmt.Sprintf(spec, "one_for_one"), "boot")
		p.edit(fmt.Sprintf(spec, "one_for_all"))
		p.play("crash " + path + "/a")
		p.expect("stopping", p.child(path+"/b").Phase)
	}
}

func TestNewScopeMergesOrDropsRestartWindows(t *testing.T) {
	for path, spec := range supervisorsOfAAndB {
		p := newPlayer(t, fmt.Sprintf(spec, ""), "boot", "crash "+path+"/a", "crash "+path+"/b")
		for _, c := range []struct{ settings, want string }{
			{"scope=supervisor", "2 of 5"},
			{"scope=supervisor max=7", "2 of 7"},
			{"scope=child", "0 of 5"},
			{"scope=supervisor", "0 of 5"},
		} {
			p.edit(fmt.Sprintf(spec, c.settings))
			limit := p.child(path + "/a").Budget
			p.expect(c.want, limit.Used, "of", limit.Max)
		}
	}
}

func TestWaitingWorkerKeepsItsRevisionUntilAnEditRestoresItsProgram(t *testing.T) {
	const policy = "t update=1:10s"
	p := newPlayerAt(t, admissionLevel, policy+"\n  a\n  b", "boot")
	for _, c := range []struct{ program, want string }{{"2", "1 waits"}, {"3", "1 waits"}, {"v1", "4 "}} {
		p.edit(policy + "\n  a run=2\n  b run=" + c.program)
		p.expect(c.want, p.child("t/b").Revision, p.child("t/b").Turn)
	}
}

func TestRevertStartsOnlyTheRemovedChildrenThatWereNotStopped(t *testing.T) {
	const policy = "t update=1:10s"
	p := newPlayer(t, policy+"\n  a\n  runs\n  stopped\n  s supervisor\n    b", "boot", "stop t/stopped", "stop t/s")
	p.edit(policy + "\n  a run=2")
	p.play("settle now", "revert", "settle now")
	p.expect("running stopped stopped", p.child("t/runs").Phase, p.child("t/stopped").Phase, p.child("t/s/b").Phase)
	p.expect("stopped", p.tree.nodes.byPath["t/s"].down)
}

func TestSkippedWorkerDoesNotRunForANewPlacement(t *testing.T) {
	const spec = "t\n  migrate transient"
	p := newPlayerAt(t, finishedLevel, spec, "boot", "exit t/migrate")
	p.edit(spec + " run=2")
	p.play("settle", "exit t/migrate", "revert-to 1")
	p.edit(spec + " needs=ssd")
	p.expect("finished [t/migrate]", p.child("t/migrate").Phase, p.tree.Skipped())
}

func TestNewProgramOfAJobCancelsAWaitingRunWithArguments(t *testing.T) {
	const spec = "shop\n  job transient schedule=manual"
	p := newPlayer(t, spec, "start", "run-job shop/job args=(x)")
	p.edit(spec + " run=2")
	p.expect("[1:cancelled]", p.runResults())
}

func TestFinishedNamedInstanceRunsAgainOnlyIfItBecomesPermanent(t *testing.T) {
	const spec = "t\n  p named=2 "
	for settings, want := range map[string]string{"transient run=2": "finished", "permanent": "pending"} {
		p := newPlayerAt(t, release.Level, spec+"transient", "start", "names t/p add=(a)", "settle", "exit t/p/a")
		p.edit(spec + settings)
		p.expect(want, p.child("t/p/a").Phase)
	}
}

func TestPausedRestartLeavesItsNodeOnlyForANewPlacement(t *testing.T) {
	for change, want := range map[string]string{"run=2": "starting", "needs=ssd": "pending"} {
		p := newPlayer(t, "t\n  a", "boot", "restart t/a", "rest t/a")
		p.edit("t\n  a " + change)
		p.play("wake t/a", "stopped t/a")
		p.expect(want, p.child("t/a").Phase)
	}
}

func TestWorkerThatFailsItsUpdateRollsBackWithoutACountedRestart(t *testing.T) {
	const spec = "t update=1:10s:revert\n  a"
	p := newPlayer(t, spec, "boot")
	p.edit(spec + " run=2")
	p.play("settle now")
	if got := p.try("crash t/a"); !strings.Contains(got, "it rolls back to the previous revision; this does not count as a restart") {
		t.Errorf("got %s", got)
	}
}
