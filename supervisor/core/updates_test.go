package core

import (
	"testing"
)

func TestRolloutGroupsAreInTheStartOrderOfTheirSupervisors(t *testing.T) {
	const supervisors = "t update=1:10s\n  g supervisor update=1:10s\n"
	p := newPlayerAt(t, 8, supervisors+"    a\n  b", "boot")
	p.edit(supervisors + "    a run=2\n  b run=2")
	groups := p.tree.updates.groups
	p.expect("t t/g", groups[0].supervisor.path, groups[1].supervisor.path)
}

func TestTotalOfARolloutFollowsAScale(t *testing.T) {
	p := newShop(t, 8, "web replicas=2")
	p.playHistory("apply web replicas=2 run=2, scale t/web 3")
	r, _ := p.tree.Rollout()
	p.expect("0 3", r.Done, r.Total)
}

func TestResumeRestartsTheDeadlineOfAStall(t *testing.T) {
	p := newPlayerAt(t, 8, servedPolicy+"\n  m transient\n  web starts_after=m:finished", "boot")
	p.playHistory("apply m transient; web run=2 starts_after=m:finished")
	p.expect("1m0s", p.tree.updates.rollout.StalledUntil)
	p.play("pause", "at 30s", "resume", "settle now")
	p.expect("1m30s", p.tree.updates.rollout.StalledUntil)
}
