package core

import (
	"strings"
	"testing"
)

func TestNodeGetsHalfOfTheRestartLimitAndNoMoreThanIsLeft(t *testing.T) {
	p := newPlayer(t, "t max=4\n  a", "boot")
	for _, want := range []string{"2 2", "2 2", "2 1", "2 0"} {
		p.play("crash t/a")
		_, order, _ := p.tree.Order("t/a")
		p.expect(want, order.Local.Share, order.Local.Left)
	}
}

func TestRestartByADisconnectedNodeFailsTheUpdate(t *testing.T) {
	const spec = "t update=1:10s\n  a"
	p := newPlayer(t, spec, "boot")
	p.edit(spec + " run=2")
	p.play("settle now", "alone t/a 1 ages=(0s)", "settle now")
	r, _ := p.tree.Rollout()
	p.expect("halted true", r.Phase, strings.Contains(r.Why, "n1 restarted it while disconnected from the leader: exit code 1"))
}
