package control

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/relay"
)

type killer struct {
	bareMachine
	killed []int
}

func (k *killer) KillRelay(number int) { k.killed = append(k.killed, number) }

func (k *killer) Relays() map[int]bool { return map[int]bool{1: false, 2: true} }

// After an upgrade, a node with containers needs a relay before it knows any address.
func TestPreviousRelayKeepsItsSocketsUntilTheNextRelayHasThem(t *testing.T) {
	for _, order := range [][]int{{1, 2}, {2, 1}} {
		c := New(Config{Machine: new(killer)})
		c.network.report.Trees = []string{"shop"}
		c.sessions = map[int]*session{1: {number: 1}, 2: {number: 2, current: true}}
		for _, number := range order {
			c.reconcileRelays(t.Context())
			if c.sessions[1].retired {
				t.Errorf("the previous relay is retired before relay %d has reported", number)
			}
			c.onReport(c.sessions[number], relay.Report{})
		}
		c.reconcileRelays(t.Context())
		if !c.sessions[1].retired {
			t.Error("the previous relay is never retired")
		}
	}
}

func TestOldestRelayGivesWay(t *testing.T) {
	m := new(killer)
	c := New(Config{Machine: m})
	c.sessions = map[int]*session{1: {}, 2: {}, 3: {}, 4: {current: true}}
	if c.retireRelays([]int{1, 2, 3, 4}, c.activeRelay()); !slices.Equal(m.killed, []int{1}) || !c.sessions[3].retired || c.activeRelay() != c.sessions[4] {
		t.Error(m.killed, c.sessions)
	}
}
