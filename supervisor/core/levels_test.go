package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestNewRulesNeedLevel1 gives the same input to a tree at both levels. At level 0 it must answer as the
// first release does, whose replicas know nothing of the newer rule.
func TestNewRulesNeedLevel1(t *testing.T) {
	event := func(ev tree.ChildEvent) func(player) tree.Input {
		return func(p player) tree.Input {
			ev.Path, ev.Epoch = "shop/a", p.epoch("shop/a")
			return ev
		}
	}
	newGrace := func(p player) tree.Input {
		spec, _ := parseSpec("shop\n  a transient grace=1m")
		return tree.Edit{Spec: spec}
	}
	for name, c := range map[string]struct {
		input func(player) tree.Input
		want  [2]string // by level
	}{
		"new grace":    {newGrace, [2]string{"restart: ", "nothing decided"}},
		"new pid":      {event(tree.ChildEvent{Type: tree.EventStarted, NewPID: true, PID: 8}), [2]string{"stale", "nothing decided"}},
		"no heartbeat": {event(tree.ChildEvent{Type: tree.EventAsked, Word: tree.VerdictRestart, Silent: true}), [2]string{"refused: ", "restart: "}},
		"background": {
			event(tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitNormal, Background: true}),
			[2]string{"finish: shop/a ended as it should", "finish: shop/a exited before its other processes"},
		},
	} {
		for level, want := range c.want {
			p := newPlayer(t, "shop\n  a transient")
			p.rig.level = level
			p.play("start", "settle")
			if got := p.input(c.input(p)); !strings.HasPrefix(got, want) {
				t.Errorf("%s at level %d: got %q, want %q", name, level, got, want)
			}
		}
	}
}

func TestNewSecretContinuesHaltedRolloutBelowLevel2(t *testing.T) {
	for level, want := range map[int]tree.RolloutPhase{1: tree.RolloutUpdating, 2: tree.RolloutHalted} {
		p := newPlayerAt(t, level, "shop update=1:10s\n  a secret=shop/db\n  b secret=shop/db", "secrets shop/db=1", "start", "settle", "secrets shop/db=2")
		p.input(tree.Rollout{Path: "shop", Verb: tree.RolloutPause, By: "ann"})
		p.play("secrets shop/db=3")
		status, _ := p.tree.Rollout()
		p.expect(string(want), status.Phase)
	}
}

func TestFencedWorkerThatStaysHasItsOwnMessageFromLevel2(t *testing.T) {
	for level, want := range map[int]string{1: "uprooted", 2: "uprooted.waits"} {
		p := newPlayerAt(t, level, "shop\n  a exclusive stays", "start", "settle", "fenced shop/a")
		p.expect(string(newMessage(want)), p.tree.journal.lastDecision(p.tree.nodes.byPath["shop/a"]).Sentence)
	}
}

func TestNewSecretContinuesHaltedUpdateBelowLevel2(t *testing.T) {
	const shop = "shop update=1:10s\n  a secret=shop/db run=%d\n  b secret=shop/db run=%[1]d"
	p := newPlayerAt(t, 1, fmt.Sprintf(shop, 1), "secrets shop/db=1", "start", "settle")
	p.edit(fmt.Sprintf(shop, 2))
	p.input(tree.Rollout{Path: "shop", Verb: tree.RolloutPause, By: "ann"})
	p.play("secrets shop/db=2")
	status, _ := p.tree.Rollout()
	p.expect(string(tree.RolloutUpdating), status.Phase)
}

func TestRestartTakesTurnsFromLevel2(t *testing.T) {
	for level, want := range map[int]string{1: "0", 2: "2"} {
		p := newPlayerAt(t, level, "shop\n  a\n  b", "start", "settle")
		p.input(tree.Restart{Path: "shop", By: "ann", Rolling: true})
		p.expect(want, len(p.tree.plans.planned))
	}
}

func TestRestartEndsRemovedMigrationFromLevel6(t *testing.T) {
	for level, want := range map[int]string{5: "true", 6: "false"} {
		p := newPlayerAt(t, level, projectText("db", "migrate run=1", 1), "boot", "exit t/migrate", "settle")
		p.becomeComposeProject()
		p.edit(projectText("db", "migrate run=2", 2))
		p.play("settle now")
		p.edit(projectText("db", "", 3))
		p.input(tree.Restart{Path: "t/migrate", By: "ann"})
		p.play("settle now")
		p.expect(want, p.tree.Program("t/migrate") != nil)
	}
}
