package fsm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

const namedPool = "saas/jobs"

func namedTree(most int, volumes ...tree.Volume) tree.Spec {
	spec := poolTree("saas", 0, most)
	spec.Children[0].Pool.Named, spec.Children[0].Program.Volumes = true, volumes
	return spec
}

func addNames(names ...string) Command {
	return Command{Type: TypeNames, Names: &Names{Path: namedPool, Add: names}, By: "ann"}
}

func removeNames(names ...string) Command {
	return Command{Type: TypeNames, Names: &Names{Path: namedPool, Remove: names}, By: "ann"}
}

func manyNames(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprintf("shop-%05d", i))
	}
	return names
}

// withNames returns a cluster of the newest level in which the names run on n1.
func withNames(f failer, spec tree.Spec, names ...string) *harness {
	h := newHarness(f, "n1")
	h.must(raiseTo(MaxLevel), applyTree(spec), addNames(names...))
	h.placeAll("n1")
	h.m.TakeChanged()
	return h
}

func (h *harness) expectNames(want string) {
	h.Helper()
	var names []string
	h.m.View(func(v View) { names, _ = v.Tree("saas").Names(namedPool) })
	if got := strings.Join(names, " "); got != want {
		h.Fatalf("got the names %q, want %q", got, want)
	}
}

// tryRestore replaces the state by the successor of a snapshot.
func (h *harness) tryRestore(backup []byte) error {
	next, err := h.m.Successor(Resealed{}, "ann", backup, 0, 0)
	if err != nil {
		return err
	}
	h.index += 100
	return h.m.Restore(next)
}

func TestNamesNeedLevel8(t *testing.T) {
	for _, cmd := range []Command{addNames("a"), applyTree(namedTree(5))} {
		if need := cmd.Needs(); need.Level != 8 {
			t.Errorf("%+v needs %+v", cmd, need)
		}
	}
}

func TestNamesAreOfTheState(t *testing.T) {
	h := withNames(t, namedTree(5), "b", "a", "c")
	h.must(checksum(nil), removeNames("b"))
	h.restored().expectNames("a c")
	sameState(t, "a copy", h.m, h.restored().m)
	h.refused(ErrUnknownTree, Command{Type: TypeNames, Names: &Names{Path: "other/jobs"}})
	h.refused(tree.ErrRefused, applyTree(treeOf("saas", "web")))
}

func TestNamesAboveMaxCountAsChildren(t *testing.T) {
	h := withNames(t, namedTree(5), "a", "b", "c")
	h.must(applyTree(namedTree(1)), applyTree(poolTree("a", 0, tree.MaxChildren-1)))
	h.refused(tree.ErrRefused, applyTree(poolTree("b", 0, tree.MaxChildren-4)))
	h.must(applyTree(poolTree("b", 0, tree.MaxChildren-5)))
	larger := namedTree(1)
	larger.Children = append(larger.Children, worker("web"))
	h.refused(tree.ErrRefused, applyTree(larger))
}

func TestVolumesThatNamesWaitForCount(t *testing.T) {
	data := tree.Volume{Name: "data"}
	h, names := withNames(t, namedTree(2*MaxVolumes, data)), manyNames(MaxVolumes)
	h.must(addNames(names[:MaxVolumes/2]...), addNames(names[MaxVolumes/2:]...))
	h.must(addNames("shop-00000"), applyTree(namedTree(2*MaxVolumes+1, data)))
	h.refused(tree.ErrRefused, addNames("one-more"))
	h.refused(tree.ErrRefused, applyTree(namedTree(2*MaxVolumes, data, tree.Volume{Name: "cache"})))
	h.must(removeNames("shop-00000"), addNames("one-more"))
}

func TestRestoreKeepsTheCurrentNames(t *testing.T) {
	h := withNames(t, namedTree(2), "kept", "gone")
	backup, kept := h.snapshot(), h.ref(namedPool+"/kept")
	h.must(applyTree(namedTree(5)), removeNames("gone"), addNames("new", "newer"))
	added := h.ref(namedPool + "/new")
	if err := h.tryRestore(backup); err != nil {
		t.Fatal(err)
	}
	h.expectNames("kept new newer")
	if h.ref(kept.Path) != kept || h.ref(added.Path).Epoch <= added.Epoch {
		t.Errorf("the runs %v and %v have become %v and %v", kept, added, h.ref(kept.Path), h.ref(added.Path))
	}
}

func TestRestoreOfABackupWithoutThePool(t *testing.T) {
	h := newHarness(t, "n1")
	backup := h.snapshot()
	h.must(raiseTo(MaxLevel), applyTree(namedTree(5)), addNames("a"))
	if err := h.tryRestore(backup); err == nil || !strings.Contains(err.Error(), "the backup lacks the named pool saas/jobs") {
		t.Errorf("got %v", err)
	}
	h.must(removeNames("a"))
	if err := h.tryRestore(backup); err != nil {
		t.Error(err)
	}
}

func TestRestoreBringsBackTheNamesOfADeletedTree(t *testing.T) {
	h := withNames(t, namedTree(5), "a", "b")
	backup := h.snapshot()
	h.must(removeNames("b"), deleteTree("saas"))
	if err := h.tryRestore(backup); err != nil {
		t.Fatal(err)
	}
	h.expectNames("a b")
}

func TestRestoreInAnotherClusterLosesNoName(t *testing.T) {
	backup := withNames(t, namedTree(5), "a", "b").snapshot()
	h := &harness{failer: t, m: New()}
	h.must(initial("other", 1), raiseTo(MaxLevel), applyTree(namedTree(5)), addNames("c"))
	if err := h.tryRestore(backup); err != nil {
		t.Fatal(err)
	}
	h.expectNames("a b c")
}

// signUpAndCancel takes a name through all entries of its life, with a checksum while it stops. The name sorts into the
// middle of manyNames.
func (h *harness) signUpAndCancel(poolSize int) {
	name := fmt.Sprintf("shop-%05d-new", poolSize/2)
	h.must(addNames(name))
	ref := h.ref(namedPool + "/" + name)
	h.must(assign(ref, "n1"), event(ref, tree.EventStarted))
	h.must(removeNames(name))
	h.m.s.digestTrees()
	h.must(event(ref, tree.EventExited))
	h.m.TakeChanged()
}

func BenchmarkNames(b *testing.B) {
	for _, size := range []int{1000, 10_000} {
		h := withNames(b, namedTree(size+1), manyNames(size)...)
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			h.failer = b
			b.ReportAllocs()
			for b.Loop() {
				h.signUpAndCancel(size)
			}
		})
	}
}

func TestChangeOfNamesTouchesNoOtherInstance(t *testing.T) {
	h := withNames(t, namedTree(100), manyNames(50)...)
	h.m.s.digestTrees()
	h.must(addNames("new"), removeNames("shop-00007"))
	if got, want := slices.Sorted(maps.Keys(h.m.s.changed)), []string{"saas", namedPool, namedPool + "/new", namedPool + "/shop-00007"}; !slices.Equal(got, want) {
		t.Errorf("got the changes %v, want %v", got, want)
	}
}

func TestLimitOfNamedAddresses(t *testing.T) {
	withPorts := func(count int) tree.Spec {
		spec := namedTree(2000)
		for i := range count {
			spec.Children[0].Program.Ports = append(spec.Children[0].Program.Ports, tree.Port{Name: fmt.Sprint("p", i), At: 8000 + i})
		}
		return spec
	}
	h := newHarness(t, "n1")
	h.must(raiseTo(MaxLevel), applyTree(withPorts(20)), addNames(manyNames(tree.MaxNamedAddresses/20)...))
	for _, cmd := range []Command{addNames("more"), applyTree(withPorts(21))} {
		if err := h.apply(cmd)[0].Err; err == nil || !strings.Contains(err.Error(), "the limit is 20000") {
			t.Errorf("command of type %v: got %v", cmd.Type, err)
		}
	}
	swap := addNames("more", "more", "shop-00001")
	swap.Names.Remove = []string{"shop-00002"}
	h.must(swap, applyTree(withPorts(20)))
}
