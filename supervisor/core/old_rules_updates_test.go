package core

import "testing"

// The policy has room for two workers, but b must wait for the canary.
func TestFreePlaceAloneMakesNoUpdateDueFromLevel2(t *testing.T) {
	const policy = "t update=2:10s:canary1:1m"
	p := newPlayerAt(t, admissionLevel, policy+"\n  a\n  b", "boot")
	p.edit(policy + "\n  a run=2\n  b run=2")
	p.expect("1m0s true", pair(p.tree.NextAt()))
}
