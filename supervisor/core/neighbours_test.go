package core

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestDepend: what is said of one dependency leaves the others as they were told, and an edit
// forgets those that the tree does not come after any more.
func TestDepend(t *testing.T) {
	r := started(t, "web after=net,db\n  api")
	net, db := tree.Dependency{Path: "net", Begun: 1, Up: true}, tree.Dependency{Path: "db", Begun: 2, Up: true}
	r.must(tree.Depend{On: []tree.Dependency{net}})
	if got := r.tree.Dependencies(); !slices.Equal(got, []tree.Dependency{net}) {
		t.Errorf("told of one: %+v", got)
	}
	r.must(tree.Depend{On: []tree.Dependency{db}})
	if got := r.tree.Dependencies(); !slices.Equal(got, []tree.Dependency{net, db}) || len(r.tree.WaitsFor()) > 0 {
		t.Errorf("told of the other: %+v", got)
	}
	if _, err := r.tree.Step(tree.Depend{On: []tree.Dependency{{Path: "net", Begun: 1}}}, tree.Stamp{Index: r.index + 1}); err != nil || !slices.Contains(r.tree.Changed(), "web") {
		t.Errorf("the tree waits, and Changed does not name it (%v)", err)
	}
	spec, err := parseSpec("web after=db\n  api")
	if err != nil {
		t.Fatal(err)
	}
	r = started(t, "web after=net,db\n  api")
	r.must(tree.Depend{On: []tree.Dependency{net, db}})
	r.must(tree.Edit{Spec: spec})
	if got := r.tree.Dependencies(); !slices.Equal(got, []tree.Dependency{db}) {
		t.Errorf("after the edit: %+v", got)
	}
}

// TestManyDependencies: as many as the limit says, and no more.
func TestManyDependencies(t *testing.T) {
	s := good()
	for i := range tree.MaxAfter {
		s.After = append(s.After, fmt.Sprint("other", i))
	}
	if err := s.Validate(); err != nil {
		t.Error(err)
	}
	s.After = append(s.After, "one-more")
	if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "the limit is 64") {
		t.Errorf("one more: %v", err)
	}
}

// TestEnding: a tree has lives that end from the order to stop on until they have.
func TestEnding(t *testing.T) {
	r := started(t, "shop\n  a")
	if r.tree.Ending() {
		t.Error("nothing has been stopped")
	}
	r.must(tree.Stop{Path: "shop"})
	if !r.tree.Ending() {
		t.Error("a has yet to end")
	}
	r.obey([]string{"n1"})
	if r.tree.Ending() {
		t.Error("a has ended")
	}
}

// TestReserved: restarts are reserved for a lost node until it is back; none are if nothing was
// delegated to it.
func TestReserved(t *testing.T) {
	r := started(t, "shop\n  a\n  once temporary")
	r.must(tree.NodeLost{Node: "n1", Apart: true})
	if !r.tree.Lent("n1") || r.tree.Lent("n2") {
		t.Errorf("n1: %v, n2: %v", r.tree.Lent("n1"), r.tree.Lent("n2"))
	}
	if r.must(tree.Returned{Node: "n1"}); r.tree.Lent("n1") {
		t.Error("n1 is back")
	}
	r = started(t, "shop one_for_all\n  a")
	if r.must(tree.NodeLost{Node: "n1", Apart: true}); r.tree.Lent("n1") {
		t.Error("nothing of a group is lent")
	}
	r = started(t, "shop\n  a\n  b")
	r.must(tree.NodeLost{Node: "n1", Apart: true})
	r.must(tree.Edit{Spec: good()})
	if a := r.tree.nodes.byPath["shop/b"]; a != nil || !r.tree.Lent("n1") {
		t.Errorf("b: %v; a was lent something", a)
	}
	r.must(tree.Edit{Spec: tree.Spec{Name: "shop", Strategy: tree.OneForOne, RestartPolicy: good().RestartPolicy}})
	if r.tree.Lent("n1") {
		t.Error("who was lent something has left")
	}
}

// TestPID: a life has the process that its node told of, from its start until it has ended;
// one that its node began again has none that we know of.
func TestPID(t *testing.T) {
	r := started(t, "shop\n  a")
	a, _ := r.tree.Child("shop/a")
	tell := func(ev tree.ChildEvent, want int) {
		t.Helper()
		ev.Path, ev.Epoch = "shop/a", a.Epoch
		r.must(ev)
		if now, _ := r.tree.Child("shop/a"); now.PID != want {
			t.Errorf("after %+v: pid %d", ev, now.PID)
		}
	}
	tell(tree.ChildEvent{Type: tree.EventRestarted, Restarts: 1}, 0)
	tell(tree.ChildEvent{Type: tree.EventSpawned, Restarts: 1, PID: 8}, 8)
	tell(tree.ChildEvent{Type: tree.EventStarted, Restarts: 1, PID: 9}, 9)
	r.must(tree.Stop{Path: "shop/a"})
	if now, _ := r.tree.Child("shop/a"); now.PID != 9 {
		t.Errorf("it has yet to end: pid %d", now.PID)
	}
	tell(tree.ChildEvent{Type: tree.EventExited, Restarts: 1}, 0)
}

// TestLeased: a node holds exclusive lives from the order to start until they have ended.
func TestLeased(t *testing.T) {
	r := started(t, "shop\n  a\n  sole exclusive")
	if !r.tree.Leased("n1") || r.tree.Leased("n2") {
		t.Error("n1 has an exclusive life, and n2 none")
	}
	r.must(tree.Stop{Path: "shop/sole"})
	if r.obey([]string{"n1"}); r.tree.Leased("n1") {
		t.Error("it has ended")
	}
}

// TestChangedAfterRestore: all of it, who is about to leave included.
func TestChangedAfterRestore(t *testing.T) {
	r := started(t, "shop\n  a\n  b")
	r.must(tree.Edit{Spec: good()})
	tree, err := FromState(r.tree.State())
	if err != nil {
		t.Fatal(err)
	}
	changed := tree.Changed()
	slices.Sort(changed)
	if want := []string{"shop", "shop/a", "shop/b", "shop/s", "shop/s/b"}; !slices.Equal(changed, want) {
		t.Errorf("%v", changed)
	}
}

// TestReasons: an operator's reason has a limit, wherever one may be given.
func TestReasons(t *testing.T) {
	r := started(t, "shop\n  a")
	most := strings.Repeat("x", tree.MaxWhy)
	r.must(tree.Reset{Path: "shop", Why: most})
	if _, err := r.step(tree.Reset{Path: "shop", Why: most + "x"}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("a reset: %v", err)
	}
	if _, err := r.step(tree.Pause{Path: "shop", Why: most + "x"}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("a pause: %v", err)
	}
	r.must(tree.Pause{Path: "shop", Why: most})
	if _, err := r.step(tree.Resume{Path: "shop", Why: most + "x"}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("a resume: %v", err)
	}
}

// TestChildrenBeingUpdated: the status names the children that are being updated. An unknown
// command is refused.
func TestChildrenBeingUpdated(t *testing.T) {
	r := started(t, "shop update=1:10s\n  a\n  b")
	if _, under := r.tree.Rollout(); under {
		t.Error("nothing is updated")
	}
	spec, err := parseSpec("shop update=1:10s\n  a run=v2\n  b run=v2")
	if err != nil {
		t.Fatal(err)
	}
	r.must(tree.Edit{Spec: spec})
	if s, under := r.tree.Rollout(); !under || !slices.Equal(s.Trying, []string{"shop/a"}) {
		t.Errorf("%+v, %v", s, under)
	}
	if _, err := r.step(tree.Rollout{Path: "shop", Verb: "faster"}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("an unknown verb: %v", err)
	}
}

// TestSure: a node may answer an end that it has told the log of only where the log would
// surely restart the child in place.
func TestSure(t *testing.T) {
	for _, tt := range []struct {
		b     tree.LocalBudget
		count int
		want  bool
	}{
		{tree.LocalBudget{Left: 2}, 0, true},
		{tree.LocalBudget{Left: 2}, 1, true},
		{tree.LocalBudget{Left: 2}, 2, false},
		{tree.LocalBudget{Left: 9, MoveAfter: 3}, 1, true},
		{tree.LocalBudget{Left: 9, MoveAfter: 3}, 2, false}, // the third in a row moves it
		{tree.LocalBudget{Left: 9, MoveAfter: 3, Crashes: 1}, 0, true},
		{tree.LocalBudget{Left: 9, MoveAfter: 3, Crashes: 1}, 1, false},
		{tree.LocalBudget{Left: 9, MoveAfter: 1}, 0, false},
	} {
		if got := tt.b.Sure(tt.count); got != tt.want {
			t.Errorf("%+v after %d: %v", tt.b, tt.count, got)
		}
	}
}

// TestTooManyNodes: an edit, or a node that joins, is refused if the instances on each node
// would be too many; nothing has changed then.
func TestTooManyNodes(t *testing.T) {
	members := make([]tree.Member, tree.MaxChildren)
	for i := range members {
		members[i].ID = fmt.Sprint(i)
		members[i].Name = members[i].ID
	}
	r := started(t, "shop\n  agent each_node needs=ssd")
	spec := r.tree.Spec()
	if _, err := r.tree.Step(tree.Edit{Spec: spec, Members: members}, tree.Stamp{Index: r.index + 1}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("an edit: %v", err)
	}
	if _, err := r.tree.Step(tree.Nodes{Members: members}, tree.Stamp{Index: r.index + 1}); !errors.Is(err, tree.ErrRefused) {
		t.Errorf("the nodes: %v", err)
	}
	if _, err := NewTreeOn(spec, members); err == nil {
		t.Error("a new tree")
	}
	if _, err := NewTreeOn(spec, members[:tree.MaxChildren-1]); err != nil {
		t.Errorf("as many as there may be: %v", err)
	}
}

// TestEditWithoutMembers: an edit that says nothing of the nodes leaves them as they are.
func TestEditWithoutMembers(t *testing.T) {
	r := started(t, "shop\n  agent each_node")
	before := len(r.tree.Children())
	if ds, err := r.tree.Step(tree.Edit{Spec: r.tree.Spec()}, tree.Stamp{Index: r.index + 1, Time: time.Second}); err != nil || len(ds) > 0 || len(r.tree.Children()) != before {
		t.Errorf("%v, %v", ds, err)
	}
}

// TestHeldUpAt checks which paths wait for the trees that come after shop/s.
func TestHeldUpAt(t *testing.T) {
	p := newPlayer(t, "shop\n  s supervisor\n    a\n  b", "start", "followed shop/s")
	p.expect("[shop/s/a shop/s] [shop/s]", p.tree.HeldUpAt("shop/s/a"), p.tree.HeldUpAt("shop/s"))
	p.expect("[] []", p.tree.HeldUpAt("shop/b"), p.tree.HeldUpAt("shop/x"))
	p.play("followed shop/s clear", "settle")
	p.expect("[]", p.tree.HeldUpAt("shop/s/a"))
	p.play("restart shop/s")
	p.expect("[shop/s/a shop/s]", p.tree.HeldUpAt("shop/s/a"))
}
