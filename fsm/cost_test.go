package fsm

import (
	"fmt"
	"io"
	"math"
	"runtime"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/tree"
)

func poolNode(i int) string { return fmt.Sprintf("%016x", i%10) }

// pools is a cluster of the newest level whose children run on ten nodes, in the pools of ten trees.
func pools(f failer, children int) *harness {
	h := newHarness(f)
	h.must(raiseTo(MaxLevel))
	for i := range 10 {
		h.must(nodeUp(poolNode(i), 1))
		spec := treeOf(fmt.Sprint("t", i), "pool")
		spec.Children[0].Pool = &tree.Pool{Size: children / 10, Max: children/10 + 1, RestartPolicy: tree.RestartPolicy{MaxRestarts: 1, MaxSeconds: 1}}
		h.must(applyTree(spec))
	}
	for reqs := range slices.Chunk(h.pending(), 2000) {
		assigns, starts := Command{Type: TypeAssign}, Command{Type: TypeEvents}
		for i, r := range reqs {
			assigns.Assign = append(assigns.Assign, tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: poolNode(i), Why: "the least loaded of 10 nodes that fit"})
			starts.Events = append(starts.Events, tree.ChildEvent{Path: r.Path, Epoch: r.Epoch, Type: tree.EventStarted, PID: 10_000 + i})
		}
		h.must(assigns)
		h.must(starts)
	}
	h.m.TakeChanged()
	return h
}

// crashAndUp lets a child crash and come up again: two entries, and what the leader reads of them.
func (h *harness) crashAndUp(path string) {
	h.must(event(h.ref(path), tree.EventExited))
	h.must(event(h.ref(path), tree.EventStarted))
	h.m.TakeChanged()
}

// operations must allocate no more often in a large cluster than in a small one.
var operations = []struct {
	name string
	runs int // of a test
	do   func(*harness)
}{
	{"crash", 100, func(h *harness) { h.crashAndUp("t5/pool/50") }},
	{"crash+checksum", 10, func(h *harness) { h.crashAndUp("t5/pool/50"); h.must(checksum(nil)) }},
	{"snapshot", 1, func(h *harness) { must(0, h.m.Image().Encode(io.Discard)) }},
	{"crash-during-snapshot", 2, func(h *harness) { defer h.m.Image().Release(); h.crashAndUp("t5/pool/50") }},
}

func BenchmarkCost(b *testing.B) {
	for _, children := range []int{1000, 100_000} {
		h := pools(b, children)
		for _, op := range operations {
			b.Run(fmt.Sprint(op.name, "/", children), func(b *testing.B) {
				h.failer = b
				b.ReportAllocs()
				for b.Loop() {
					op.do(h)
				}
			})
		}
	}
}

func heap() (m runtime.MemStats) {
	runtime.GC()
	runtime.GC() // for what pools hold
	runtime.ReadMemStats(&m)
	return m
}

// TestCostOfALargeState holds the memory of a child that just runs, and the allocations of operations.
func TestCostOfALargeState(t *testing.T) {
	need.NotShort(t) // it starts 100,000 children
	const children = 100_000
	small, before := pools(t, 1000), heap()
	large, after := pools(t, children), heap()
	size, objects := (after.HeapAlloc-before.HeapAlloc)/children, float64(after.HeapObjects-before.HeapObjects)/children
	if t.Logf("a child takes %d bytes in %.1f objects", size, objects); size > 1024 || objects > 4 {
		t.Error("that is too much")
	}
	for _, op := range operations {
		few, many := testing.AllocsPerRun(op.runs, func() { op.do(small) }), testing.AllocsPerRun(op.runs, func() { op.do(large) })
		if t.Logf("%s: %.0f allocations with 1,000 children, %.0f with 100,000", op.name, few, many); many > math.Ceil(1.1*few) {
			t.Error("they grow with the state")
		}
	}
}
