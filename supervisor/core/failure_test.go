package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

// newBootedTree starts the tree t at the newest level. Semicolons separate the lines of its spec.
func newBootedTree(t *testing.T, lines string) player {
	return newPlayerAt(t, release.Level, strings.ReplaceAll(lines, "; ", "\n  "), "boot")
}

func TestCrashIsCountedOnceIfItsNodeReportsARestartForIt(t *testing.T) {
	p := newBootedTree(t, "t; a")
	p.play("crash t/a")
	p.expect("stale 1", strings.TrimSpace(p.try("alone t/a 1 ages=(0s) late")), p.child("t/a").Budget.Used)
}

func TestEachNodeInstanceRestartsInPlaceOfAMove(t *testing.T) {
	p := newBootedTree(t, "t; a each_node")
	p.play("crash t/a/n1 says=move")
	instance := p.inspect("t/a/n1")
	p.expect("restart starting", p.tree.journal.lastDecision(instance.n).Verdict, instance.Phase())
}

func TestOnlyAWorkerWithLimitsGetsTheStartReasonOOM(t *testing.T) {
	p := newBootedTree(t, "t; limited memory=67108864; plain")
	p.play("crash t/limited oom=limit", "crash t/plain oom=machine")
	p.expect("oom crash", p.inspect("t/limited").StartReason(), p.inspect("t/plain").StartReason())
}

func TestCrashDropsTheReservationsThatHaveExpired(t *testing.T) {
	p := newPlayerAt(t, expiryLevel-1, "t\n  a", "boot", "lose n1 restarted apart", "settle", "at 61s")
	p.expect("2", p.inspect("t/a").Budget(p.now).Held)
	p.play("crash t/a")
	p.expect("0", p.inspect("t/a").Budget(p.now).Held)
}

func TestWorkerMovesOnlyAfterCrashesInARow(t *testing.T) {
	for name, c := range map[string]struct{ settings, steps, want string }{
		"one crash":                     {"", "crash t/a", "restart"},
		"two crashes":                   {"", "crash t/a, settle, crash t/a", "move"},
		"the first has left the window": {"", "crash t/a, settle, at 61s, crash t/a", "restart"},
		"a retry fails":                 {"max_restarts=0 on_exhausted=10s retry_max=1m", "crash t/a, settle, crash t/a", "move"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newBootedTree(t, "t; a move_after=2 "+c.settings)
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.journal.lastDecision(p.inspect("t/a").n).Verdict)
		})
	}
}

func TestRestartOfASupervisorEndsTheRetriesOfItsChildren(t *testing.T) {
	p := newBootedTree(t, "t; g supervisor max=0;   a on_exhausted=10s retry_max=1m;   b")
	a := p.inspect("t/g/a").n
	p.play("crash t/g/a")
	p.expect("true", a.latestRetry() != nil)
	p.play("crash t/g/b")
	p.expect("false", a.latestRetry() != nil)
}

func TestWorkerBelowASiblingRestartsWithTheGroupOnItsNode(t *testing.T) {
	p := newBootedTree(t, "t one_for_all; a; g supervisor;   x")
	p.play("crash t/a", "stopped t/g/x")
	x := p.inspect("t/g/x")
	p.expect("starting n1 group", x.Phase(), x.Node(), x.StartReason())
}

func TestGroupRestartWaitsForTheStopOfAnOperator(t *testing.T) {
	for _, c := range []struct{ sibling, worker string }{{"b", "t/b"}, {"b supervisor;   x", "t/b/x"}} {
		t.Run(c.sibling, func(t *testing.T) {
			p := newBootedTree(t, "t one_for_all; a; "+c.sibling)
			p.play("stop t/b", "crash t/a")
			p.expect("true", p.inspect("t/a").Queued())
			p.play("stopped " + c.worker)
			p.expect("false stopped", p.inspect("t/a").Queued(), p.inspect(c.worker).Phase())
		})
	}
}

func TestResumeRestartsAChangedWorkerOnceAlthoughItsGroupRestarts(t *testing.T) {
	const file = "t one_for_all\n  a\n  g supervisor\n    x"
	p := newPlayerAt(t, 8, file, "boot", "rest t", "crash t/a")
	p.edit(file + " run=2")
	p.play("wake t")
	p.expect("update 0", p.inspect("t/g/x").StartReason(), p.child("t/g/x").Restarts)
}

func TestWorkerThatMadeItsSupervisorGiveUpIsPlacedAgain(t *testing.T) {
	p := newBootedTree(t, "t; g supervisor max=0;   a;   b")
	p.play("crash t/g/a", "stopped t/g/b")
	p.expect("pending starting", p.inspect("t/g/a").Phase(), p.inspect("t/g/b").Phase())
}

func TestWorkerThatWaitsForAResumeFailsWithItsTree(t *testing.T) {
	p := newBootedTree(t, "t max=0; a; b")
	p.play("rest t/b", "crash t/b")
	p.expect("paused", p.inspect("t/b").Phase())
	p.play("crash t/a")
	p.expect("failed", p.inspect("t/b").Phase())
}
