package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func TestStartOfAFailedTreeEndsItsFailure(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t max=0\n  a", "boot", "crash t/a")
	p.expect("failed", p.tree.Status())
	p.play("start t", "settle")
	p.expect("running", p.tree.Status())
}

// The rig also checks that Changed names the pool, although no worker changes.
func TestEmptyPoolIsStoppedAndStarted(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  p pool=0:4", "boot", "stop t/p")
	p.expect("stopped", p.child("t/p").Phase)
	p.play("start t/p")
	p.expect("running", p.child("t/p").Phase)
}

func TestRetryOfTheTreeEndsTheRetriesOfItsWorkers(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t max=0 retry_after=1m\n  a on_exhausted=10s retry_max=1m\n  b", "boot", "crash t/a")
	p.play("crash t/b", "settle now", "at 1m")
	p.must(tree.Start{Path: "t", By: tree.RetryBy})
	p.expect("<nil>", p.inspect("t/a").n.latestRetry())
}

func TestOperatorStartsAWorkerThatWaitsForARetryAtOnce(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t max=0\n  a on_exhausted=10s retry_max=1m", "boot", "crash t/a", "settle now")
	p.expect("starting", p.inspect("t/a").Phase())
	p.play("start t/a", "settle now")
	p.expect("running", p.inspect("t/a").Phase())
}

func TestStartOfTheTreeDoesNotRunASkippedWorker(t *testing.T) {
	p := newShop(t, release.Level, "m transient")
	p.playHistory("exit t/m, apply m transient run=2, revert, settle now, stop t, start t")
	p.expect("finished [t/m]", p.inspect("t/m").Phase(), p.tree.Skipped())
}

func TestTreeBeginsAgainForItsDependentsOnlyIfItStartsAsAWhole(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a", "boot")
	p.expect("1.0", p.tree.Dependency("t").Begun)
	p.play("stop t/a", "start t")
	p.expect("1.0", p.tree.Dependency("t").Begun)
	p.play("stop t", "start t")
	p.expect("true", p.tree.Dependency("t").Begun == p.tree.epoch)
}

// Only the workers of the batch in which the tree last started wait for the trees after it.
func TestInitialStartEndsTheWaitOfAnEarlierRestartForDependents(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a", "boot", "followed t clear", "restart t")
	p.expect("true", p.inspect("t/a").Queued())
	p.must(tree.Start{Path: "t"})
	p.expect("false", p.inspect("t/a").Queued())
}

func TestRemovedMigrationIsSparedUntilAStopCoversItsPath(t *testing.T) {
	p := newProjectWith(t, release.Level, "m transient; web starts_after=m:finished")
	p.playHistory("apply web, stop t/web")
	p.expect("stopping true", p.inspect("t/m").Phase(), p.inspect("t/m").Queued())
	p.play("stop t")
	p.expect("stopping false", p.inspect("t/m").Phase(), p.inspect("t/m").Queued())
}

func TestGroupStillWaitsForAPausedWorkerThatAnOperatorStops(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t one_for_all\n  a\n  b", "boot", "crash t/a", "rest t/b", "stop t/b")
	p.expect("true", p.inspect("t/a").Queued())
	p.play("stopped t/b")
	p.expect("false stopped", p.inspect("t/a").Queued(), p.inspect("t/b").Phase())
}

func TestRestartReachesTheSiblingsOnlyWithGroup(t *testing.T) {
	for command, want := range map[string]string{"restart t/a": "running", "restart t/a group": "stopping"} {
		p := newPlayerAt(t, release.Level, "t one_for_all\n  a\n  b", "boot", command)
		p.expect(want, p.inspect("t/b").Phase())
	}
}

func TestInstancesMoveInTurns(t *testing.T) {
	for name, c := range map[string]struct {
		level         int
		command, want string
	}{
		"by default":     {release.Level, "move t to=n2", "running"},
		"not with group": {release.Level, "move t to=n2 group", "stopping"},
		"not at level 1": {admissionLevel - 1, "move t to=n2", "stopping"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, "t edition=2\n  web replicas=2", "boot", c.command)
			p.expect("n2 "+c.want, p.inspect("t/web/1").n.life.Only, p.inspect("t/web/2").Phase())
		})
	}
}

func TestMoveOfAChildWithEachNodeIsRefused(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a each_node", "boot")
	p.expectRefusal(tree.Move{Path: "t/a", By: "ann"}, "has one instance for each node")
}

func TestMoveWithoutTurnsLeavesOtherTurnsToTheLeader(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t update=1:10s\n  g supervisor\n    a\n    b\n  x", "boot", "restart t/g rolling", "settle now")
	p.play("at 1m", "move t/x")
	p.expect("running", p.inspect("t/g/b").Phase())
	p.play("advance")
	p.expect("stopping", p.inspect("t/g/b").Phase())
}
