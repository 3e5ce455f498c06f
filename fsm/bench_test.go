package fsm

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/tree"
)

// large is a tree of 10,000 children that run on ten nodes.
func large(b *testing.B) *harness {
	b.Helper()
	h := newHarness(b)
	var ids []string
	for i := range 10_000 {
		ids = append(ids, fmt.Sprint("c", i))
	}
	spec := treeOf("shop", ids...)
	spec.RestartPolicy.MaxRestarts, spec.RestartPolicy.MaxSeconds = 1, 1
	h.must(applyTree(spec))
	var assigns, starts Command
	assigns.Type, starts.Type = TypeAssign, TypeEvents
	for i := range 10 {
		h.must(nodeUp(fmt.Sprint("n", i), 1))
	}
	for i, r := range h.pending() {
		assigns.Assign = append(assigns.Assign, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: fmt.Sprint("n", i%10)})
		starts.Events = append(starts.Events, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventStarted})
	}
	h.must(assigns, starts)
	h.m.TakeChanged()
	return h
}

func BenchmarkRestore(b *testing.B) {
	h := large(b)
	data, m := h.snapshot(), New()
	b.SetBytes(int64(len(data)))
	b.ReportAllocs()
	for b.Loop() {
		if err := m.Restore(data); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkPending(b *testing.B) {
	h := large(b)
	h.must(lost("n1", 1))
	for b.Loop() {
		if n := len(h.pending()); n != 1000 {
			b.Fatal(n)
		}
	}
}
