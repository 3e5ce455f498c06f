package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestWhichLivesAreSettledAtRestOrStopped(t *testing.T) {
	type answers struct{ isSettled, isAtRest, isStoppedByOperator bool }
	for name, c := range map[string]struct {
		life life
		want answers
	}{
		"waiting for any node":     {life{Phase: tree.PhasePending}, answers{}},
		"waiting for its own node": {life{Phase: tree.PhasePending, Away: true}, answers{isSettled: true, isAtRest: true}},
		"running":                  {life{Phase: tree.PhaseRunning}, answers{isSettled: true}},
		"restarting":               {life{Phase: tree.PhaseStopping, Then: tree.PhasePending}, answers{}},
		"stopping until a resume":  {life{Phase: tree.PhaseStopping, Then: tree.PhasePaused}, answers{}},
		"paused":                   {life{Phase: tree.PhasePaused}, answers{isSettled: true}},
		"stopping for an operator": {life{Phase: tree.PhaseStopping, Then: tree.PhaseStopped}, answers{isAtRest: true, isStoppedByOperator: true}},
		"stopped":                  {life{Phase: tree.PhaseStopped}, answers{isSettled: true, isAtRest: true, isStoppedByOperator: true}},
	} {
		got := answers{c.life.isSettled(), c.life.isAtRest(), c.life.isStoppedByOperator()}
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
