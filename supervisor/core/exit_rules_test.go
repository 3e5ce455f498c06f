package core

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// checkWord: what a child says, or its exit rules, costs no restart but where it has the
// child moved as after a crash; and no child is moved for the asking twice in a period.
func (r *rig) checkWord(d tree.Decision) {
	r.Helper()
	ev, ok := r.last.(tree.ChildEvent)
	if !ok || ev.Path != d.Path || d.Cause.Kind != tree.CauseWord {
		return
	}
	if d.After != d.Before {
		r.Fatalf("%+v was charged: %+v", ev, d)
	}
	if ev.Type != tree.EventAsked {
		return
	}
	if n := r.tree.nodes.byPath[d.Path]; n.effectivePause() != nil {
		if d.Verdict != tree.VerdictStay {
			r.Fatalf("%s is paused, and this is decided: %+v", d.Path, d)
		}
		return
	}
	last, asked := r.asked[d.Path]
	if tooSoon := asked && d.Time <= last; tooSoon != (d.Verdict == tree.VerdictStay) {
		r.Fatalf("%s is not to be moved for the asking until %v, and this is decided: %+v", d.Path, last, d)
	}
	if d.Verdict == tree.VerdictMove {
		r.asked[d.Path] = d.Time + d.Before.Period
	}
}

// TestExitRequestIsBounded: what a child says cannot fill the log, nor break it.
func TestExitRequestIsBounded(t *testing.T) {
	r := started(t, "shop one_for_one\n  a")
	ds, err := r.step(tree.ChildEvent{
		Path: "shop/a", Epoch: r.tree.nodes.byPath["shop/a"].life.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal,
		Word: tree.VerdictFail, Because: strings.Repeat("ü", 10_000),
	})
	if err != nil || len(ds) != 1 || len(ds[0].Sentence) > 2*tree.MaxBecause || !strings.HasSuffix(ds[0].Cause.Detail, "ü...") {
		t.Errorf("%v %+v", err, ds)
	}
	if most := strings.Repeat("x", tree.MaxBecause); message.Clip(most, tree.MaxBecause) != most {
		t.Error("as much as there may be is too much")
	}
}

// TestExitRulesGoWithTheOrder: a node that may restart a child while disconnected must know which
// ends it must not answer, also after an edit that restarts nothing.
func TestExitRulesGoWithTheOrder(t *testing.T) {
	r := started(t, "shop one_for_one\n  a finish_on=3\n  b temporary finish_on=3")
	_, o, _ := r.tree.Order("shop/a")
	if o.Local == nil || o.Exits == nil || !slices.Equal(o.Exits.FinishOn, []tree.Exit{"3"}) {
		t.Errorf("a: %+v", o)
	}
	if _, o, _ := r.tree.Order("shop/b"); o.Exits != nil {
		t.Errorf("nobody restarts b alone: %+v", o)
	}
	spec, _ := parseSpec("shop one_for_one\n  a finish_on=4\n  b temporary finish_on=3")
	r.tree.Changed()
	r.must(tree.Edit{Spec: spec})
	if _, o, _ := r.tree.Order("shop/a"); o.Action != tree.Run || !slices.Equal(o.Exits.FinishOn, []tree.Exit{"4"}) {
		t.Errorf("after the edit: %+v", o)
	}
}

// TestAskAfterRestartByNode: an ask of a process that its node has replaced since is none of the
// present one's, which may ask itself.
func TestAskAfterRestartByNode(t *testing.T) {
	r := started(t, "shop one_for_one max=4 in=60s\n  a")
	ref := tree.Ref{Path: "shop/a", Epoch: r.tree.nodes.byPath["shop/a"].life.Epoch}
	r.must(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventAsked, Word: tree.VerdictMove})
	r.must(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventExited, Reason: tree.ExitNormal, Ordered: true})
	for range 3 {
		r.obey([]string{"n1", "n2"})
	}
	life := func() life { return r.tree.nodes.byPath["shop/a"].life }
	ref.Epoch = life().Epoch
	ask := tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventAsked, Word: tree.VerdictMove}
	r.must(ask)
	r.must(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventRestarted, Restarts: 1, Ages: []time.Duration{0}})
	if _, err := r.step(ask); err != tree.ErrStale {
		t.Errorf("an ask of the process before: %v", err)
	}
	r.now += 2 * time.Minute
	ask.Restarts = 1
	if r.must(ask); life().Phase != tree.PhaseStopping || life().Stay {
		t.Errorf("it asked again after a long time: %+v", life())
	}
}
