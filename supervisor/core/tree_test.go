package core

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// started is a tree whose children all run, on n1.
func started(t *testing.T, text string) *rig {
	t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := newRig(t, spec)
	if err != nil {
		t.Fatal(err)
	}
	r.must(tree.Start{Path: spec.Name})
	for did := true; did; {
		did, _ = r.obey([]string{"n1"})
	}
	return r
}

// TestNewTreeRefuses: a spec that is none makes no tree.
func TestNewTreeRefuses(t *testing.T) {
	spec := good()
	spec.Children[0].ID = "a@"
	if sup, err := NewTree(spec); sup != nil || err == nil {
		t.Errorf("got %v, %v", sup, err)
	}
}

// TestFromStateRefuses: what is no state of ours is an error, never a panic.
func TestFromStateRefuses(t *testing.T) {
	r := started(t, "shop one_for_one\n  a\n  b")
	for _, c := range []struct {
		want  string
		spoil func(s *State)
	}{
		{"cannot use tree name", func(s *State) { s.Spec.Name = "" }},
		{"1 children in its state, 2 in its spec", func(s *State) { s.Nodes = s.Nodes[:1] }},
		{`its spec has no "shop/x"`, func(s *State) { s.Nodes[0].Path = "shop/x" }},
		{`bad leaving child "shop/x"`, func(s *State) { s.Leaving = []NodeState{{Path: "shop/x"}} }},
		{`"shop/a" has a place in a rollout that is not there`, func(s *State) { s.Nodes[0].Watch = &watch{} }},
		{`bad leaving child "shop/a"`, func(s *State) { s.Leaving = []NodeState{{Path: "shop/a", Spec: &tree.ChildSpec{}}} }},
	} {
		var s State
		if err := json.Unmarshal([]byte(encode(t, r.tree)), &s); err != nil {
			t.Fatal(err)
		}
		c.spoil(&s)
		if tree, err := FromState(s); tree != nil || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q is expected, got %v", c.want, err)
		}
	}
}

// TestEditAfterRestore: an empty map and none are the same spec, so that a tree
// that was restored does not take a child for changed where another replica, that
// never was, does not.
func TestEditAfterRestore(t *testing.T) {
	spec := good()
	spec.Children[0].Program.Env = map[string]string{}
	r, err := newRig(t, spec)
	if err != nil {
		t.Fatal(err)
	}
	r.must(tree.Start{Path: "shop"})
	if ds, err := r.step(tree.Edit{Spec: spec}); err != nil || len(ds) > 0 {
		t.Errorf("an edit that changes nothing: %v %v", ds, err)
	}
}

// TestBadInput: nothing that an input may hold panics, or changes the tree.
func TestBadInput(t *testing.T) {
	r := started(t, "shop one_for_one\n  a")
	for _, c := range []struct {
		in   tree.Input
		want error
	}{
		{tree.ChildEvent{}, tree.ErrUnknown},
		{tree.ChildEvent{Path: "shop"}, tree.ErrStale},
		{tree.ChildEvent{Path: "shop/a"}, tree.ErrStale},
		{tree.ChildEvent{Path: "shop/a", Epoch: r.tree.nodes.byPath["shop/a"].life.Epoch}, tree.ErrRefused},
		{tree.Assign{}, tree.ErrUnknown},
		{tree.Assign{Path: "shop/a"}, tree.ErrStale},
		{tree.Start{}, tree.ErrUnknown},
		{tree.Edit{}, tree.ErrRefused},
		{tree.NodeLost{}, nil},
		{tree.Drain{}, nil},
		{tree.Evict{Lives: []tree.Ref{{}, {Path: "shop"}, {Path: "shop/a"}}}, tree.ErrStale},
	} {
		if ds, err := r.step(c.in); !errors.Is(err, c.want) || len(ds) > 0 {
			t.Errorf("%#v: %v %v, not %v", c.in, ds, err, c.want)
		}
	}
	r.must(tree.Move{Path: "shop/a"})
	_, order, _ := r.tree.Order("shop/a")
	r.must(tree.ChildEvent{Path: "shop/a", Epoch: order.Epoch, Type: tree.EventExited})
	req, _ := r.tree.Request("shop/a")
	if _, err := r.step(tree.Assign{Path: "shop/a", Epoch: req.Epoch}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("a place on no node: %v", err)
	}
	defer func() {
		if recover() == nil {
			t.Error("an input of an unknown type must not pass for one that does nothing")
		}
	}()
	_, _ = r.tree.Step(nil, tree.Stamp{})
}

// TestHistoryLimit: a child remembers its last decisions, and only so many.
func TestHistoryLimit(t *testing.T) {
	r := started(t, "shop one_for_one max=9999\n  a")
	for range HistoryLimit {
		_, o, _ := r.tree.Order("shop/a")
		r.must(tree.ChildEvent{Path: "shop/a", Epoch: o.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 2})
		_, o, _ = r.tree.Order("shop/a")
		r.must(tree.ChildEvent{Path: "shop/a", Epoch: o.Epoch, Type: tree.EventStarted})
	}
	h := r.tree.History("shop/a")
	if len(h) != HistoryLimit || h[len(h)-1].Index != r.index || h[0].Index != r.index-HistoryLimit+1 {
		t.Errorf("%d decisions from %d to %d, at %d", len(h), h[0].Index, h[len(h)-1].Index, r.index)
	}
	if c, _ := r.tree.Child("shop/a"); c.Reason != h[len(h)-1].Sentence {
		t.Errorf("it is shown with %q, decided last was %q", c.Reason, h[len(h)-1].Sentence)
	}
	if r.refresh(); r.tree.History("shop/x") != nil {
		t.Error("a child that is not there has a history")
	}
}

// TestQuestions: what others ask of a tree, of children that are there and not.
func TestQuestions(t *testing.T) {
	r := started(t, "shop one_for_one\n  a\n  s supervisor\n    b")
	if host, p, ok := r.tree.Placed("shop/a"); host != "n1" || p.Needs != nil || !ok {
		t.Errorf("placed: %q %v %v", host, p, ok)
	}
	for _, path := range []string{"shop", "shop/s", "shop/x"} {
		if _, _, ok := r.tree.Placed(path); ok {
			t.Errorf("%s has a place", path)
		}
		if _, _, ok := r.tree.Order(path); ok {
			t.Errorf("%s has an order", path)
		}
		if _, ok := r.tree.Request(path); ok {
			t.Errorf("%s waits for a place", path)
		}
	}
	if _, ok := r.tree.Child("shop/x"); ok {
		t.Error("there is no shop/x")
	}
	if on := r.tree.On("n1"); !slices.Equal(on, []string{"shop/a", "shop/s/b"}) {
		t.Errorf("on n1: %v", on)
	}
	if name := tree.TreeName("shop/s/b"); name != r.tree.Name() || tree.TreeName("shop") != "shop" {
		t.Errorf("tree name: %q", name)
	}
	e := tree.Stamp{Index: 7, Pos: 3, Time: time.Second}.Epoch()
	if e.Index() != 7 || e.String() != "7.3" {
		t.Errorf("epoch: %v of index %d", e, e.Index())
	}
}

// TestRestoreWithoutDecision: a history with a hole, as only bad data has, harms nobody.
func TestRestoreWithoutDecision(t *testing.T) {
	sup, err := NewTree(benchSpec(tree.OneForOne, 1))
	if err != nil {
		t.Fatal(err)
	}
	s := sup.State()
	s.Nodes[0].History = make([]*tree.Decision, HistoryLimit)
	if sup, err = FromState(s); err != nil {
		t.Fatal(err)
	}
	if _, err := sup.Step(tree.Start{Path: "t"}, tree.Stamp{Index: 1}); err != nil {
		t.Fatal(err)
	}
	if ds := sup.History(s.Nodes[0].Path); len(ds) != 1 || ds[0].Verdict != tree.VerdictStart {
		t.Errorf("%+v", ds)
	}
}

// TestDecisions: a decision names its cause, the life that it is on, and where that one is.
func TestDecisions(t *testing.T) {
	crash := tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	fatal := crash
	fatal.Fatal = true
	says := func(v tree.Verdict) tree.ChildEvent {
		return tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Word: v}
	}
	for _, tt := range []struct {
		ev    tree.ChildEvent
		gone  bool
		cause tree.CauseKind
		anew  bool
		node  string
	}{
		{crash, false, tree.CauseCrash, true, "n1"},
		{tree.ChildEvent{Type: tree.EventExited, Reason: tree.ExitNormal}, false, tree.CauseExit, true, "n1"},
		{says(tree.VerdictFinish), false, tree.CauseWord, false, ""},
		{says(tree.VerdictFail), false, tree.CauseWord, false, ""},
		{fatal, false, tree.CauseFatal, false, "n1"},
		{fatal, true, tree.CauseFatal, false, ""}, // its node is gone
	} {
		r := started(t, "shop\n  a\n  b")
		a, _ := r.tree.Child("shop/a")
		tt.ev.Path, tt.ev.Epoch = "shop/a", a.Epoch
		var in tree.Input = tt.ev
		if tt.gone {
			in = tree.LastWord(tt.ev)
		}
		ds, err := r.step(in)
		if err != nil || ds[0].Cause.Kind != tt.cause || (ds[0].Epoch != a.Epoch) != tt.anew || ds[0].Node != tt.node {
			t.Errorf("%+v: %+v, %v", in, ds, err)
		}
		ds, err = r.step(tree.Restart{Path: "shop/b"})
		if b, _ := r.tree.Child("shop/b"); err == nil && (ds[0].Epoch != ds[0].Stamp.Epoch() || ds[0].Epoch == b.Epoch) {
			t.Errorf("the life that follows is decided on: %+v", ds)
		}
	}
}

// TestReasonIsTheLastDecision: from level 1 on it is a message until somebody reads it; at level 0
// the state has the words.
func TestReasonIsTheLastDecision(t *testing.T) {
	for level := range 2 {
		sup, err := NewTree(good())
		if err != nil {
			t.Fatal(err)
		}
		sup.SetLevel(level)
		for i, in := range []tree.Input{tree.Start{Path: "shop"}, tree.Stop{Path: "shop/a", By: "ann"}} {
			if _, err := sup.Step(in, tree.Stamp{Index: uint64(i + 1), Time: time.Second}); err != nil {
				t.Fatal(err)
			}
		}
		c, _ := sup.Child("shop/a")
		if c.Reason != "shop/a stops (asked by ann)" {
			t.Errorf("level %d: %q", level, c.Reason)
		}
		if stored := sup.State().Nodes[0].Life.Reason; (stored == c.Reason) != (level == 0) {
			t.Errorf("level %d: the state has %q", level, stored)
		}
	}
}
