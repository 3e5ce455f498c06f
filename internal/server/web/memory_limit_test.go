package web

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestOnlyAKillAtItsOwnLimitCallsForAHigherLimit(t *testing.T) {
	killed := func(detail string) tree.Decision {
		return tree.Decision{Cause: tree.Cause{Kind: tree.CauseOOM, Detail: detail}}
	}
	atLimit, forMachine := killed("out of memory: killed at its limit"), killed("out of memory: killed because the machine was full")
	if !wasLastKilledAtOwnLimit([]tree.Decision{forMachine, atLimit, {}}) {
		t.Error("a kill at the limit is not recognized")
	}
	if wasLastKilledAtOwnLimit([]tree.Decision{atLimit, forMachine, {}}) {
		t.Error("the victim of a full machine would get a higher limit")
	}
}
