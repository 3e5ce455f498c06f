package core

import "testing"

func TestCrashAfterTheTrialFailsOnlyTheUpdateOfAProject(t *testing.T) {
	const policy = "t update=1:10s:revert"
	for isProject, want := range map[bool]string{true: "reverting", false: "updating"} {
		p := newPlayerAt(t, deployLevel, policy+"\n  a\n  b")
		p.markAsProject(isProject)
		p.play("boot")
		p.edit(policy + "\n  a run=2\n  b run=2")
		p.play("settle now", "at 10s", "advance", "crash t/a")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Phase)
	}
}
