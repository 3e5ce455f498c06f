package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func TestSecondPauseOfAPathIsRefused(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a", "boot", "rest t/a")
	p.expectRefusal(tree.Pause{Path: "t/a", By: "bob"}, "already")
}

func TestPhaseOfAWorkerAroundAPause(t *testing.T) {
	const alone, group = "t; a", "t one_for_all; a; b"
	for name, c := range map[string]struct{ file, steps, want string }{
		"a start that waits for a sibling is cancelled":   {"t rest_for_one; b; a", "crash t/b, stopped t/a, rest t/a", "paused"},
		"a start lets the stop before it finish":          {alone, "stop t/a, rest t/a, start t", "stopping"},
		"that start then waits for the resume":            {alone, "stop t/a, rest t/a, start t, stopped t/a", "paused"},
		"a restart continues after an early resume":       {alone, "restart t/a, rest t/a, wake t/a, stopped t/a", "starting"},
		"a pause further below remains":                   {alone, "rest t/a, crash t/a, rest t, wake t", "paused"},
		"the resume restarts the group of a crash":        {group, "rest t, crash t/b, wake t", "stopping"},
		"a transient worker is to start with its group":   {"t one_for_all; a transient; b", "exit t/a, rest t/a, crash t/b", "paused"},
		"a temporary worker is not":                       {"t one_for_all; a temporary; b", "exit t/a, rest t/a, crash t/b", "finished"},
		"the resume takes a worker off its draining node": {alone, "rest t/a, wake t/a draining=(n1)", "stopping"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, release.Level, strings.ReplaceAll(c.file, "; ", "\n  "), "boot")
			p.playHistory(c.steps)
			p.expect(c.want, p.inspect("t/a").Phase())
		})
	}
}

func TestStartThatAlreadyWaitsForTheResumeIsNotPostponedAgain(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a", "boot", "restart t/a", "rest t/a")
	before := len(p.tree.History("t/a"))
	p.edit("t\n  a run=2")
	p.expect("0", len(p.tree.History("t/a"))-before)
}

func TestGroupRestartWaitsForAPausedWorkerThatIsStopping(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t one_for_all\n  a\n  b", "boot", "stop t/b", "rest t/b", "crash t/a")
	p.expect("true", p.inspect("t/a").Queued())
	p.play("stopped t/b")
	p.expect("false", p.inspect("t/a").Queued())
}

func TestWorkerThatChangedDuringAPauseKeepsItsNodeUnlessItsPlacementChanged(t *testing.T) {
	for change, want := range map[string]string{"run=2": "starting", "needs=ssd": "pending"} {
		p := newPlayerAt(t, release.Level, "t\n  a", "boot", "rest t/a")
		p.edit("t\n  a " + change)
		p.play("wake t/a", "stopped t/a")
		p.expect(want, p.inspect("t/a").Phase())
	}
}

func TestResumedWorkerRestartsWithTheNextRestartOfADependency(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t after=base\n  a", "dependency base begun=1 up", "start", "settle")
	p.play("rest t/a", "dependency base begun=2", "wake t/a")
	p.expect("running", p.inspect("t/a").Phase())
	p.play("dependency base begun=3")
	p.expect("stopping", p.inspect("t/a").Phase())
}

func TestResumeEndsASupervisorOnlyIfASignificantChildEndedDuringThePause(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t auto_shutdown=any\n  a transient significant\n  b", "boot", "rest t", "wake t")
	p.play("rest t", "exit t/a")
	p.expect("running", p.inspect("t/b").Phase())
	p.play("wake t", "settle")
	p.expect("finished", p.tree.Status())
}

func TestEndOfASignificantChildCountsOnlyAtTheFirstResume(t *testing.T) {
	const children = "\n  a transient significant\n  b transient significant"
	p := newPlayerAt(t, release.Level, "t auto_shutdown=all"+children, "boot", "rest t", "exit t/a", "wake t")
	p.edit("t auto_shutdown=any" + children)
	p.play("rest t", "wake t")
	p.expect("running", p.inspect("t/b").Phase())
}
