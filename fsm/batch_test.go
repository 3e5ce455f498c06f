package fsm

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

func batch(parts ...Command) Command { return Command{Type: TypeBatch, Batch: parts, By: "ann"} }

// TestBatch: trees that depend on each other change together, and the refusal of one part leaves
// all trees as they were.
func TestBatch(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), batch(applyTree(after(treeOf("bake", "oven"), "mill")), applyTree(treeOf("mill", "wheel"))))
	h.placeAll("n1")
	h.is("mill", "wheel running")
	other := func(c Command, tag string) Command { c.If = tag; return c }
	for _, c := range []struct {
		why    error
		second Command
	}{
		{tree.ErrRefused, applyTree(treeOf("mill", "wheel", "wheel"))},
		{tree.ErrRefused, applyTree(after(treeOf("mill", "wheel"), "bake"))},
		{tree.ErrRefused, applyTree(treeOf("bake", "other"))},
		{tree.ErrRefused, applyTree(treeOf("new", "a", "a"))},
		{tree.ErrRefused, deleteTree("bake")},
		{ErrUnknownTree, deleteTree("nobody")},
		{ErrChanged, other(applyTree(treeOf("mill", "wheel", "sieve")), "0815")},
		{ErrChanged, other(deleteTree("mill"), TagNone)},
	} {
		before := h.trees()
		h.refused(c.why, batch(applyTree(after(treeOf("bake", "oven", "table"), "mill")), c.second))
		if !bytes.Equal(h.trees(), before) {
			t.Errorf("%+v was refused, and the trees changed", c.second)
		}
	}
	// One after the other, the first of these would come after itself.
	h.must(batch(applyTree(after(treeOf("mill", "wheel"), "bake")), applyTree(treeOf("bake", "oven"))))
	h.must(batch(deleteTree("mill"), deleteTree("bake"), applyTree(treeOf("shop", "a"))))
	if err := h.apply(batch(deleteTree("shop")).with("r1"), batch(deleteTree("shop")).with("r1"))[1].Err; err != nil {
		t.Errorf("a repeated request: %v", err)
	}
}

// trees is what the state has of all trees.
func (h *harness) trees() []byte { return treesOf(h, h.m) }

func treesOf(f failer, m *Machine) []byte {
	f.Helper()
	var snap snapshot
	if err := decMode.Unmarshal(snapshotOf(f, m), &snap); err != nil {
		f.Fatalf("%v", err)
	}
	data, err := encMode.Marshal(snap.Trees)
	if err != nil {
		f.Fatalf("%v", err)
	}
	return data
}

func TestBatchIsKnown(t *testing.T) {
	c := batch(deleteTree("t"))
	if need := c.Needs(); need.Level != 1 || need.What != "a change of several trees at once" {
		t.Errorf("it needs %+v", need)
	}
	for want, part := range map[string]Command{
		"type 5 in a batch": lost("n1", 1), "type 18 in a batch": c, "type 8 without its body": {Type: TypeApplyTree},
	} {
		if _, err := (Entry{Commands: []Command{batch(part)}}).Encode(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestBatchIsWhole: whatever the state and the parts are, a batch that is refused changes no tree,
// and one that is not has carried out every part.
func TestBatchIsWhole(t *testing.T) {
	refused := reach.NewCounter(t, "refused batches")
	done := reach.NewCounter(t, "applied batches")
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk()
		w.begin(rt)
		w.add(rt, raiseTo(1))
		for range rapid.IntRange(1, 12).Draw(rt, "entries") {
			w.next(rt)
			c := w.drawBatch(rt)
			before := treesOf(rt, w.m)
			if err := w.add(rt, c)[0].Err; err != nil {
				refused.Add(1)
				if !errors.Is(err, tree.ErrRefused) && !errors.Is(err, ErrUnknownTree) || !bytes.Equal(treesOf(rt, w.m), before) {
					rt.Fatalf("refused (%v), and the trees changed", err)
				}
				continue
			}
			done.Add(1)
			w.m.View(func(v View) {
				for _, part := range c.Batch {
					if part.Tree != nil && Tag(v.Tree(part.Tree.Name).Spec()) != Tag(*part.Tree) {
						rt.Fatalf("%s does not have its new spec", part.Tree.Name)
					}
				}
			})
			checkDerived(rt, w.m)
		}
	}, refused, done)
}

func (w *walk) drawBatch(rt *rapid.T) Command {
	c := batch()
	for range rapid.IntRange(1, 3).Draw(rt, "parts") {
		if rapid.IntRange(0, 5).Draw(rt, "delete") == 0 {
			c.Batch = append(c.Batch, deleteTree(anyTree.Draw(rt, "tree")))
			continue
		}
		c.Batch = append(c.Batch, applyTree(drawTree(rt, rapid.SampledFrom(treeNames).Draw(rt, "tree"))))
	}
	return c
}
