package core

import "testing"

func TestResumedWorkerRestartsWithTheNextRestartOfItsDependency(t *testing.T) {
	p := newPlayer(t, "t after=net\n  a", "dependency net begun=1 up", "boot", "rest t/a", "dependency net begun=20", "wake t/a")
	p.expect("running", p.child("t/a").Phase)
	p.play("dependency net begun=30")
	p.expect("stopping", p.child("t/a").Phase)
}

// The worker is still stopping, so nothing else about it changes. The rig checks that the digest has the new deadline.
func TestUpdateDeadlineStartsAgainWhenADependencyIsUp(t *testing.T) {
	const spec = "t after=net update=1:10s:1m\n  a"
	p := newPlayer(t, spec, "dependency net begun=1 up", "boot")
	p.edit(spec + " run=2")
	p.play("dependency net begun=1", "at 30s", "dependency net begun=1 up")
	p.expect("1m30s true", pair(p.tree.NextAt()))
}
