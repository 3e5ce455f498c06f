package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestRolloutStatusHasTheNextCheckAndThePause(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2, settle now")
	r, _ := p.tree.Rollout()
	p.expect("false false 10s", r.Paused, r.Correction, r.Next-p.now)
	p.play("pause")
	r, _ = p.tree.Rollout()
	p.expect("true false 0s", r.Paused, r.Canary, r.Next)
}

func TestRolloutStatusMarksACorrection(t *testing.T) {
	p := newProjectWith(t, failingLevel, "a")
	p.playHistory("crash t/a, apply a run=2")
	r, _ := p.tree.Rollout()
	p.expect("true", r.Correction)
}

func TestRolloutCommandsThatAreRefused(t *testing.T) {
	const update = "apply a run=2"
	pause, revert := tree.Rollout{Path: "t", Verb: tree.RolloutPause}, tree.Rollout{Path: "t", Verb: tree.RolloutRevert}
	for name, c := range map[string]struct {
		steps string
		in    tree.Rollout
		want  string
	}{
		"the path of a child":     {update, tree.Rollout{Path: "t/a", Verb: tree.RolloutPause}, "an update covers a whole tree"},
		"the tree is deleted":     {update + ", delete", pause, "is being deleted"},
		"a revert without update": {"wait 0s", revert, "rollout revert --to"},
		"a pause during a revert": {update + ", revert", pause, "is already being rolled back"},
		"a second pause":          {update + ", pause", pause, "is already halted"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, "a")
			p.playHistory(c.steps)
			p.expectRefusal(c.in, c.want)
		})
	}
}
