package keeper

import (
	"testing"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// TestHookBeginsTheStop: an agent that runs before_stop has not ignored the stop, though it has sent no signal.
func TestHookBeginsTheStop(t *testing.T) {
	s := stopProgress{began: 10}
	children := map[*proc]wire.Ending{{key: "drains"}: {HookUntil: 70}}
	if s.isIgnoredByAgent(children) {
		t.Error("the keeper would cut the hook short")
	}
	children[&proc{key: "forgotten"}] = wire.Ending{}
	if !s.isIgnoredByAgent(children) {
		t.Error("the keeper would leave the other child running")
	}
}

func TestPostponedStops(t *testing.T) {
	s, db := stopProgress{began: 10}, &proc{key: "db"}
	children := map[*proc]wire.Ending{db: {PostponedAt: wire.BootTime()}, {key: "health check"}: {}}
	if s.isIgnoredByAgent(children) {
		t.Error("the keeper would stop a child that waits for its turn")
	}
	children[db] = wire.Ending{PostponedAt: wire.BootTime() - agentReactionTime}
	children[&proc{key: "client"}] = wire.Ending{StopAt: 20}
	if !s.isIgnoredByAgent(children) {
		t.Error("the keeper would leave a child to an agent that hangs after its first stop")
	}
}
