package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestFencingTokenBeginsWithTheLargerOfFenceTimeAndGeneration(t *testing.T) {
	for seconds, want := range map[uint64]string{3: "7", 1000: "1000"} {
		p := newPlayer(t, "t\n  a", "start")
		p.tree.SetFenceTime(seconds)
		assign := tree.Assign{Path: "t/a", Epoch: p.epoch("t/a"), Node: "n1"}
		if _, err := p.tree.Step(assign, tree.Stamp{Index: p.index + 1, Generation: 7}); err != nil {
			t.Fatal(err)
		}
		p.expect(want, p.child("t/a").Generation)
	}
}

func TestLostCheckDecidesWhetherTheRestartLimitEscalates(t *testing.T) {
	for lost, want := range map[string]string{"data/db": "backoff", "data/other": "failed"} {
		p := newPlayerAt(t, admissionLevel, "t max=1\n  a uses=data/db", "boot", "lost-uses "+lost, "crash t/a", "crash t/a")
		p.expect(want, p.child("t/a").Phase)
	}
}

func TestStepRenewsOnlyTheWorkersThatItRestartsOrStops(t *testing.T) {
	p := newPlayer(t, "t\n  a\n  b", "boot")
	for _, c := range []struct{ directive, want string }{
		{"crash t/a", "true false"},
		{"restart t/b", "false true"},
		{"up t/a", "false false"},
	} {
		p.play(c.directive)
		nodes := p.tree.nodes.byPath
		p.expect(c.want, p.tree.isRenewedInThisStep(nodes["t/a"]), p.tree.isRenewedInThisStep(nodes["t/b"]))
	}
}
