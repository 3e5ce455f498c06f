package core

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

// libraryTrees gives the same inputs to two in-process trees, of which only the first has compact histories.
type libraryTrees struct {
	t            *testing.T
	short, whole *Tree
	index        uint64
}

// makeLocal gives trees from NewTree the node and the level of a Local.
func makeLocal(trees ...*Tree) {
	for _, t := range trees {
		t.host, t.level = LocalNode, release.Level
	}
}

// newLibraryTrees starts the tree shop with the workers a, s/b and z.
func newLibraryTrees(t *testing.T) *libraryTrees {
	spec, err := parseSpec("shop\n  a\n  s supervisor\n    b\n  z")
	if err != nil {
		t.Fatal(err)
	}
	l := &libraryTrees{t: t}
	l.short, _ = NewTree(spec)
	l.whole, _ = NewTree(spec)
	makeLocal(l.short, l.whole)
	l.short.journal.compactHistories = make([]compactHistory, l.short.nodes.size)
	l.step(tree.Start{Path: "shop"})
	l.report("shop/z", tree.EventStarted) // its history now differs from the others
	return l
}

func (l *libraryTrees) step(in tree.Input) {
	l.t.Helper()
	l.index++
	stepBoth(l.t, l.short, l.whole, in, l.index)
}

func (l *libraryTrees) report(path string, event tree.EventType) {
	l.t.Helper()
	life := l.short.nodes.byPath[path].life
	l.step(tree.ChildEvent{Path: path, Epoch: life.Epoch, Type: event, Ordered: life.Halted})
}

func (l *libraryTrees) newAddInput(parent, id string) *LocalAdd {
	child := tree.ChildSpec{ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"v1"}}}
	return &LocalAdd{tree.Start{Path: parent}, &child}
}

func (l *libraryTrees) expectWorkers(want string) {
	l.t.Helper()
	var workers []string
	for _, n := range l.short.nodes.allWorkers() {
		workers = append(workers, strings.TrimPrefix(n.path, "shop/")+"="+string(n.life.Phase))
	}
	if got := strings.Join(workers, " "); got != want {
		l.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAddedChildStartsLastInItsSupervisor(t *testing.T) {
	l := newLibraryTrees(t)
	before := l.short.nodes.spec
	l.step(l.newAddInput("shop/s", "c"))
	l.step(l.newAddInput("shop", "d"))
	l.expectWorkers("a=starting s/b=starting s/c=starting z=running d=starting")
	if children := before.Children[1].Children; len(children) != 1 {
		t.Errorf("the previous spec was modified: %+v", children)
	}
}

func TestRetiredChildStaysStoppedUntilItIsDropped(t *testing.T) {
	l := newLibraryTrees(t)
	l.step(LocalRetire{tree.Stop{Path: "shop/s"}})
	l.report("shop/s/b", tree.EventExited)
	l.step(tree.Start{Path: "shop"})
	l.expectWorkers("a=starting s/b=stopped z=running")
	l.step(&LocalDrop{tree.Stop{Path: "shop/s"}})
	l.expectWorkers("a=starting z=running")
	l.step(l.newAddInput("shop", "s"))
	l.expectWorkers("a=starting z=running s=starting")
	if got, want := len(l.short.journal.compactHistories), l.short.nodes.size+len(l.short.library.freeSlots); got != want {
		t.Errorf("%d histories are kept, want %d", got, want)
	}
}

func TestRefusedLibraryEdits(t *testing.T) {
	l := newLibraryTrees(t)
	l.step(tree.Stop{Path: "shop/s"})
	l.step(LocalRetire{tree.Stop{Path: "shop/a"}})
	for name, c := range map[string]struct {
		in   tree.Input
		want error
	}{
		"add to an unknown supervisor": {l.newAddInput("shop/none", "c"), tree.ErrUnknown},
		"add to a stopped supervisor":  {l.newAddInput("shop/s", "c"), tree.ErrRefused},
		"start a retired child":        {tree.Start{Path: "shop/a"}, tree.ErrRefused},
		"retire twice":                 {LocalRetire{tree.Stop{Path: "shop/a"}}, tree.ErrRefused},
		"drop an unknown child":        {&LocalDrop{tree.Stop{Path: "shop/none"}}, tree.ErrUnknown},
	} {
		if _, err := l.short.Step(c.in, tree.Stamp{Index: l.index + 1}); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
	if _, err := l.short.Step(l.newAddInput("shop", "a"), tree.Stamp{Index: l.index + 1}); err == nil {
		t.Error("the id of a retired child was taken again")
	}
}

// newTreeForAdds returns an in-process tree that has not started, and a function that adds a permanent worker to it.
func newTreeForAdds(t *testing.T, text string) (*Tree, func(parent string, c tree.ChildSpec) error) {
	t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		t.Fatal(err)
	}
	core, err := NewTree(spec)
	if err != nil {
		t.Fatal(err)
	}
	makeLocal(core)
	return core, func(parent string, c tree.ChildSpec) error {
		c.RestartType, c.Program = tree.Permanent, LocalProgram
		_, err := core.Step(&LocalAdd{tree.Start{Path: parent}, &c}, tree.Stamp{Index: core.at.Index + 1})
		return err
	}
}

func TestAddStopsAtTheLimitOfChildren(t *testing.T) {
	_, add := newTreeForAdds(t, fmt.Sprint("shop\n  many replicas=", tree.MaxChildren-3))
	for _, id := range []string{"a", "b"} {
		if err := add("shop", tree.ChildSpec{ID: id}); err != nil {
			t.Fatalf("%s is within the limit: %v", id, err)
		}
	}
	if err := add("shop", tree.ChildSpec{ID: "c"}); err == nil || !strings.Contains(err.Error(), fmt.Sprint(tree.MaxChildren)) {
		t.Errorf("one child too many: got %v, want an error that names the limit", err)
	}
}

// The depth of a child is checked even if an equal child was accepted higher up.
func TestAddStopsAtTheLimitOfDepth(t *testing.T) {
	text := "shop"
	for depth := 1; depth <= tree.MaxDepth; depth++ {
		text += "\n" + strings.Repeat(" ", depth) + "s supervisor"
	}
	for replicas, deepestParent := range []int{tree.MaxDepth - 1, tree.MaxDepth - 2} { // instances are one level deeper
		_, add := newTreeForAdds(t, text)
		child, parent := tree.ChildSpec{ID: "a", Replicas: replicas}, "shop"+strings.Repeat("/s", deepestParent)
		if err := add(parent, child); err != nil {
			t.Errorf("%d replicas at the limit: %v", replicas, err)
		}
		if err := add(parent+"/s", child); err == nil {
			t.Errorf("%d replicas were added beyond the limit", replicas)
		}
	}
}

// A program that keeps adding and removing failing children must not keep them all in memory.
func TestDroppedChildLeavesNoRetry(t *testing.T) {
	l := newLibraryTrees(t)
	add := l.newAddInput("shop", "c")
	add.Child.MaxRestarts, add.Child.OnExhausted = new(0), &tree.Exhausted{RetryAfter: time.Second, RetryMax: time.Minute}
	l.step(add)
	l.report("shop/c", tree.EventCrashed)
	if waiting := l.short.Retrying(); len(waiting) != 1 {
		t.Fatalf("waiting for a retry: %+v, want shop/c", waiting)
	}
	l.step(LocalRetire{tree.Stop{Path: "shop/c"}})
	l.report("shop/c", tree.EventExited)
	l.step(&LocalDrop{tree.Stop{Path: "shop/c"}})
	if kept := len(l.short.retries.retrying); kept != 0 {
		t.Errorf("the tree still has %d retries", kept)
	}
}

func TestAddedChildHasOnlyItsOwnHistory(t *testing.T) {
	l := newLibraryTrees(t)
	l.step(LocalRetire{tree.Stop{Path: "shop/z"}})
	l.report("shop/z", tree.EventExited)
	l.step(&LocalDrop{tree.Stop{Path: "shop/z"}})
	l.step(l.newAddInput("shop", "c"))
	l.report("shop/c", tree.EventCrashed)
	if ds := l.short.History("shop/c"); len(ds) != 2 {
		t.Errorf("the history is %+v, want a start and a restart", ds)
	}
}

// A program may add any number of workers over time, so the tree must not keep a spec for each of them.
func TestAddedWorkersShareASpecUnlessTheyHaveSettings(t *testing.T) {
	core, add := newTreeForAdds(t, "shop")
	for _, c := range []tree.ChildSpec{{ID: "a"}, {ID: "b"}, {ID: "c", OnExhausted: &tree.Exhausted{}}} {
		if err := add("shop", c); err != nil {
			t.Fatal(err)
		}
	}
	if core.nodes.byPath["shop/a"].spec != core.nodes.byPath["shop/b"].spec {
		t.Error("two workers without settings have separate specs")
	}
	if core.nodes.byPath["shop/c"].spec.OnExhausted == nil {
		t.Error("a worker has lost its OnExhausted")
	}
}
