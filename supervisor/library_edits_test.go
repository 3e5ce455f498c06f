package supervisor

import (
	"errors"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// libraryTrees gives the same inputs to two in-process trees, of which only the first has compact histories.
type libraryTrees struct {
	t            *testing.T
	short, whole *Tree
	index        uint64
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
	l.short.host, l.whole.host = LocalNode, LocalNode
	l.short.compactHistories = make([]compactHistory, l.short.size)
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
	life := l.short.byPath[path].life
	l.step(tree.ChildEvent{Path: path, Epoch: life.Epoch, Type: event, Ordered: life.Halted})
}

func (l *libraryTrees) newAddInput(parent, id string) *addInput {
	child := tree.ChildSpec{ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"v1"}}}
	return &addInput{tree.Start{Path: parent}, &child}
}

func (l *libraryTrees) expectWorkers(want string) {
	l.t.Helper()
	var workers []string
	for _, n := range l.short.allWorkers() {
		workers = append(workers, strings.TrimPrefix(n.path, "shop/")+"="+string(n.life.Phase))
	}
	if got := strings.Join(workers, " "); got != want {
		l.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAddedChildStartsLastInItsSupervisor(t *testing.T) {
	l := newLibraryTrees(t)
	before := l.short.spec
	l.step(l.newAddInput("shop/s", "c"))
	l.step(l.newAddInput("shop", "d"))
	l.expectWorkers("a=starting s/b=starting s/c=starting z=running d=starting")
	if children := before.Children[1].Children; len(children) != 1 {
		t.Errorf("the previous spec was modified: %+v", children)
	}
}

func TestRetiredChildStaysStoppedUntilItIsDropped(t *testing.T) {
	l := newLibraryTrees(t)
	l.step(retireInput{tree.Stop{Path: "shop/s"}})
	l.report("shop/s/b", tree.EventExited)
	l.step(tree.Start{Path: "shop"})
	l.expectWorkers("a=starting s/b=stopped z=running")
	l.step(&dropInput{tree.Stop{Path: "shop/s"}})
	l.expectWorkers("a=starting z=running")
	l.step(l.newAddInput("shop", "s"))
	l.expectWorkers("a=starting z=running s=starting")
	if got, want := len(l.short.compactHistories), l.short.size+len(l.short.library.freeSlots); got != want {
		t.Errorf("%d histories are kept, want %d", got, want)
	}
}

func TestRefusedLibraryEdits(t *testing.T) {
	l := newLibraryTrees(t)
	l.step(tree.Stop{Path: "shop/s"})
	l.step(retireInput{tree.Stop{Path: "shop/a"}})
	for name, c := range map[string]struct {
		in   tree.Input
		want error
	}{
		"add to an unknown supervisor": {l.newAddInput("shop/none", "c"), tree.ErrUnknown},
		"add to a stopped supervisor":  {l.newAddInput("shop/s", "c"), tree.ErrRefused},
		"start a retired child":        {tree.Start{Path: "shop/a"}, tree.ErrRefused},
		"retire twice":                 {retireInput{tree.Stop{Path: "shop/a"}}, tree.ErrRefused},
		"drop an unknown child":        {&dropInput{tree.Stop{Path: "shop/none"}}, tree.ErrUnknown},
	} {
		if _, err := l.short.Step(c.in, tree.Stamp{Index: l.index + 1}); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
	if _, err := l.short.Step(l.newAddInput("shop", "a"), tree.Stamp{Index: l.index + 1}); err == nil {
		t.Error("the id of a retired child was taken again")
	}
}
