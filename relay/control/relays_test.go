package control

import (
	"slices"
	"testing"
)

type killer struct {
	Machine
	killed []int
}

func (k *killer) KillRelay(number int) { k.killed = append(k.killed, number) }

func TestOldestRelayGivesWay(t *testing.T) {
	m := new(killer)
	c := New(Config{Machine: m})
	c.sessions = map[int]*session{1: {}, 2: {}, 3: {}, 4: {current: true}}
	if c.retireRelays([]int{1, 2, 3, 4}, c.activeRelay()); !slices.Equal(m.killed, []int{1}) || !c.sessions[3].retired || c.activeRelay() != c.sessions[4] {
		t.Error(m.killed, c.sessions)
	}
}
