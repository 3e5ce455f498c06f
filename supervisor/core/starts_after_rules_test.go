package core

import (
	"testing"
)

func TestWorkerMustFinishOnlyWhileASiblingWaitsForThat(t *testing.T) {
	p := newShop(t, 8, "m transient; web starts_after=m:finished")
	p.expect("true false false", p.tree.MustFinish("t/m"), p.tree.MustFinish("t/web"), p.tree.MustFinish("t/none"))
	p.playHistory("apply m transient; web")
	p.expect("false", p.tree.MustFinish("t/m"))
}

func TestWaitForTheStrategyDoesNotResetTheStartTime(t *testing.T) {
	p := newPlayerAt(t, 8, "t rest_for_one\n  db\n  web", "start", "at 1s", "place t/db n1", "place t/web n1", "at 1m", "up t/db")
	p.expect("starting 1s", p.child("t/web").Phase, p.child("t/web").Since)
}

func TestDeadlineOfAHeldWorkerBeginsWithItsOrderToStart(t *testing.T) {
	p := newPlayerAt(t, 8, servedPolicy+"\n  db", "boot")
	p.playHistory("apply db run=2; web starts_after=db:ready, place t/web n1, stopped t/db, at 30s, up t/db, wait 10s")
	r, _ := p.tree.Rollout()
	p.expect("[t/web] 1m30s", r.Trying, r.Next)
}

func TestPausedWorkerIsHeldOnlyWhileItHasANewRevision(t *testing.T) {
	const spec = "t\n  db\n  web starts_after=db:ready"
	p := newPlayerAt(t, 8, spec, "boot", "rest t/web")
	p.edit(spec + " run=2")
	p.expect("revision", p.inspect("t/web").n.heldStart())
	p.edit(spec)
	p.expect("", p.inspect("t/web").n.heldStart())
}

func TestStoppedWorkerIsHeldUntilItsRevisionIsRolledBack(t *testing.T) {
	const spec = "t\n  db\n  web starts_after=db:ready"
	p := newPlayerAt(t, 8, spec, "boot", "stop t/web", "settle")
	p.edit(spec + " run=2")
	p.edit(spec + " run=2\n  other")
	p.expect("revision", p.inspect("t/web").n.heldStart())
	p.play("revert-to 1")
	p.expect("", p.inspect("t/web").n.heldStart())
}

func TestWorkerThatWaitsForTheUpdateOfASiblingIsNeitherHeldNorStalled(t *testing.T) {
	p := newShop(t, 8, "db; web starts_after=db:ready")
	p.playHistory("apply db run=2; web run=2 starts_after=db:ready")
	p.expect("t/db its update waits until t/db is ready (starts_after)", pair(p.tree.AwaitedSibling("t/web")))
	p.expect("", p.inspect("t/web").n.heldStart())
	p.expect("0s", p.tree.updates.rollout.StalledUntil)
}

func TestNamedInstanceHoldsBackASiblingOnlyDuringItsUpdate(t *testing.T) {
	for users, want := range map[string]string{"users named=5": "", "users named=5 run=2": "t/users/ann"} {
		p := newShop(t, 8, "users named=5; web starts_after=users:ready")
		p.play("names t/users add=(ann)", "settle now", "unready t/users/ann")
		p.playHistory("apply " + users + "; web run=2 starts_after=users:ready")
		sibling, _ := p.tree.AwaitedSibling("t/web")
		p.expect(want, sibling)
	}
}

// The running migration protects db, so db keeps the newer program for now.
func TestRollbackDoesNotWaitForAProtectedSibling(t *testing.T) {
	const services = "; m transient starts_after=db:ready; web starts_after=m:finished; api starts_after=db:ready"
	p := newProjectWith(t, deployLevel, "db"+services)
	p.playHistory("exit t/m, settle now, wait 10s, apply db run=2" + services + " run=2, settle")
	p.playHistory("restart t/m, settle now, revert-to 1")
	p.expect("[2] [v1]", p.inspect("t/db").n.spec.Program.Argv, p.inspect("t/api").n.spec.Program.Argv)
}
