package core

import "testing"

func TestUpdateDoesNotHaltForCanariesIfNoWorkerWaits(t *testing.T) {
	const spec = "t update=1:10s:canary1\n  a"
	p := newPlayerAt(t, admissionLevel, spec, "boot")
	p.edit(spec + " run=2")
	p.play("settle now", "rest t/a", "settle now")
	r, _ := p.tree.Rollout()
	p.expect("updating false", r.Phase, r.Canary)
}

func TestCanaryOfAReplacedUpdateIsTheCanaryOfTheNext(t *testing.T) {
	const policy = "t update=2:10s:canary1"
	p := newPlayerAt(t, admissionLevel, policy+"\n  a\n  b", "boot")
	p.edit(policy + "\n  a run=2\n  b run=2")
	p.edit(policy + "\n  a run=3\n  b run=3")
	p.expect("tries waits", p.child("t/a").Turn, p.child("t/b").Turn)
}
