package core

import "testing"

func TestWhichRevisionTheNextRolloutWouldRestore(t *testing.T) {
	const ann, bob = "ann on_exhausted=10s", "; bob on_exhausted=10s"
	for name, c := range map[string]struct {
		level               int
		start, second, want string
	}{
		"an addition is accepted":      {failingLevel, "boot", ann + bob, "2"},
		"old rules accept nothing":     {failingLevel - 1, "boot", ann + bob, "1"},
		"a change is no addition":      {failingLevel, "boot", ann + " run=2", "1"},
		"a correction is not accepted": {failingLevel, "compose, start", ann + bob, "1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, servedPolicy+"\n  "+ann)
			p.playHistory(c.start + ", apply " + c.second + ", apply " + c.second + "; eve")
			p.expect(c.want, p.tree.State().Rollout.BaseRevision)
		})
	}
}
