package core

import "testing"

const startFirstRoot = "t update=1:10s:revert:start_first\n  "

// newTrialOnExtra returns a tree in which the extra instance t/web/3 tries an update, and no other instance has it yet.
func newTrialOnExtra(t *testing.T) player {
	p := newPlayerAt(t, failingLevel, startFirstRoot+"web replicas=2", "boot")
	p.edit(startFirstRoot + "web replicas=2 run=2")
	p.play("settle now")
	p.expect("true", p.child("t/web/3").Extra)
	return p
}

func TestExtraInstanceStaysOnlyWhileItsChildCanStartFirst(t *testing.T) {
	p := newTrialOnExtra(t)
	for child, want := range map[string]string{
		"web replicas=2 run=3":     "map[t/web:1]",
		"web replicas=2 exclusive": "map[]",
		"web":                      "map[]",
		"other replicas=2":         "map[]",
	} {
		spec, err := parseSpec(startFirstRoot + child)
		if err != nil {
			t.Fatal(err)
		}
		p.expect(child+" "+want, child, p.tree.pools.extrasForSpec(&spec))
	}
}

func TestRollbackRemovesAnExtraInstanceThatAloneHadTheUpdate(t *testing.T) {
	p := newTrialOnExtra(t)
	p.play("crash t/web/3")
	p.expect("reverted 2", p.tree.updates.rollout.Phase, p.inspect("t/web").Len())
}
