package core

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestHistoryMergesRepeatedDecisionsFromLevel1(t *testing.T) {
	for level, want := range map[int]string{messagesLevel - 1: "false", messagesLevel: "true"} {
		p := newPlayerAt(t, level, "t\n  a", "boot")
		for range foldFrom / 3 {
			p.play("restart t/a", "stopped t/a", "up t/a")
		}
		p.expect(want, slices.ContainsFunc(p.tree.History("t/a"), func(d tree.Decision) bool { return d.Times() > 1 }))
	}
}
