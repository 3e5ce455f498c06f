package core

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/tree"
)

// stepByRebuilding is like Step, but adds and drops a child by rebuilding all nodes from a new spec, as a cluster
// does. It is the reference for the edits in place. The tree must have its whole spec, and no compact histories.
func (t *Tree) stepByRebuilding(in tree.Input, at tree.Stamp) ([]tree.Decision, error) {
	t.at, t.epoch, t.journal.out = at, at.Epoch(), nil
	switch in := in.(type) {
	case *LocalAdd:
		s, err := t.nodes.findBelowRunningSupervisors(in.Path)
		if err != nil {
			return nil, err
		}
		if s.down != "" {
			return nil, refusalError("supervisor-down", text(s.path), text(s.down))
		}
		spec := withChildren(t.nodes.spec, s.path, func(old []tree.ChildSpec) []tree.ChildSpec {
			return slices.Concat(old, []tree.ChildSpec{*in.Child})
		})
		if err := spec.Validate(); err != nil {
			return nil, err
		}
		t.rebuildNodes(spec, tree.Shape{}, operatorCause(in.By), nil).startAddedAndChanged(false)
	case *LocalDrop:
		n := t.nodes.byPath[in.Path]
		spec := withChildren(t.nodes.spec, n.parent.path, func(old []tree.ChildSpec) []tree.ChildSpec {
			return slices.Concat(old[:n.pos], old[n.pos+1:])
		})
		t.rebuildNodes(spec, tree.Shape{}, operatorCause(in.By), nil)
	default:
		return t.Step(in, at)
	}
	t.releaseOrders()
	return t.journal.out, nil
}

// withChildren returns a copy of spec in which the supervisor at path has the children that replace returns.
// replace must not modify its argument.
func withChildren(spec tree.Spec, path string, replace func([]tree.ChildSpec) []tree.ChildSpec) tree.Spec {
	children := &spec.Children
	for _, id := range strings.Split(path, "/")[1:] {
		siblings := slices.Clone(*children)
		*children = siblings
		children = &siblings[slices.IndexFunc(siblings, func(c tree.ChildSpec) bool { return c.ID == id })].Children
	}
	*children = replace(*children)
	return spec
}

// nodeFacts is what must be equal for a node in two trees that had the same inputs.
type nodeFacts struct {
	tree.Status
	unsettled, ending, notUp int
	startedIn                tree.Epoch
	released, halted         bool
	siblings                 string
}

// listNodeFacts returns the facts about all nodes, sorted by compareStartOrder.
func (t *Tree) listNodeFacts() (all []nodeFacts) {
	for _, n := range slices.SortedFunc(maps.Values(t.nodes.byPath), compareStartOrder) {
		siblings := strings.Join(t.Siblings(n.path), " ")
		all = append(all, nodeFacts{t.statusWithReason(n, ""), n.unsettled, n.ending, n.notUp, n.startedIn, n.life.Released, n.life.Halted, siblings})
	}
	return all
}

// compareWithRebuilt returns an error if t, which is edited in place, differs from a tree that is rebuilt.
func (t *Tree) compareWithRebuilt(rebuilt *Tree) error {
	retiredUnsettled := 0
	for _, n := range rebuilt.nodes.root.workersInSubtree() {
		retiredUnsettled += boolToInt(n.retired) * n.unsettled
	}
	switch got, want := t.listNodeFacts(), rebuilt.listNodeFacts(); {
	case !reflect.DeepEqual(got, want):
		return fmt.Errorf("the nodes are\n%+v, not\n%+v", got, want)
	case t.nodes.size != rebuilt.nodes.size || len(t.retries.retrying) != len(rebuilt.retries.retrying):
		return fmt.Errorf("%d of %d nodes are retrying, not %d of %d", len(t.retries.retrying), t.nodes.size, len(rebuilt.retries.retrying), rebuilt.nodes.size)
	case t.retiredUnsettled != retiredUnsettled:
		return fmt.Errorf("%d retired workers are unsettled, not %d", t.retiredUnsettled, retiredUnsettled)
	case !reflect.ValueOf(*gap).IsZero():
		return fmt.Errorf("the gap was changed: %+v", *gap)
	}
	return nil
}

// editSource draws the inputs for a tree, most of which are edits.
type editSource struct{ *rand.Rand }

func pickOne[T any](r editSource, all ...T) T { return all[r.IntN(len(all))] }

func (r editSource) drawSupervisor() *tree.SupervisorSpec {
	return &tree.SupervisorSpec{
		Strategy:      pickOne(r, tree.OneForOne, tree.OneForAll, tree.RestForOne),
		RestartPolicy: tree.RestartPolicy{MaxRestarts: 1, MaxSeconds: 100, Scope: pickOne(r, tree.ScopeChild, tree.ScopeSupervisor)},
		AutoShutdown:  pickOne(r, tree.AutoNever, tree.AutoAll, tree.AutoAll),
	}
}

// drawChild returns a child that may be invalid, or whose id may be taken.
func (r editSource) drawChild() *tree.ChildSpec {
	c := &tree.ChildSpec{ID: fmt.Sprint("c", r.IntN(12)), RestartType: pickOne(r, tree.Permanent, tree.Transient, tree.Temporary), Program: LocalProgram}
	switch r.IntN(14) {
	case 0, 1:
		c.Program, c.Supervisor = nil, r.drawSupervisor()
		c.Children = []tree.ChildSpec{{ID: "x", RestartType: tree.Permanent, Program: LocalProgram}}
	case 2:
		c.Replicas = 2
	case 3:
		c.Significant = true
	case 4:
		c.OnExhausted = &tree.Exhausted{RetryAfter: 5}
	case 5:
		c.MaxRestarts = new(0)
	case 6:
		c.ID += "?"
	}
	return c
}

func (r editSource) drawInput(t *Tree) tree.Input {
	var all []*node
	t.nodes.root.walk(func(n *node) { all = append(all, n) })
	n := pickOne(r, all...)
	event := tree.ChildEvent{Path: n.path, Epoch: n.life.Epoch, Type: tree.EventExited, Reason: pickOne(r, tree.ExitNormal, tree.ExitError), Ordered: true}
	isRemovable := n.parent != nil && n.instanceParentPath() == ""
	switch what := r.IntN(16); {
	case t.nodes.root.down != "":
		return tree.Start{Path: t.Name()}
	case isRemovable && (n.retired && n.ending == 0 || n.life.Phase == tree.PhaseFinished && what < 8):
		return &LocalDrop{tree.Stop{Path: n.path}}
	case n.life.orderedAction() == tree.Halt:
		return event
	case n.life.orderedAction() == tree.Run && n.life.Phase == tree.PhaseStarting:
		event.Type = tree.EventStarted
		return event
	case what < 6:
		for n.isWorker() || n.spec != nil && n.spec.Many() {
			n = n.parent
		}
		return &LocalAdd{tree.Start{Path: n.path}, r.drawChild()}
	case what < 9 && isRemovable:
		return LocalRetire{tree.Stop{Path: n.path}}
	case what < 12:
		return event
	}
	return pickOne[tree.Input](r, tree.Restart{Path: n.path, Group: true}, tree.Pause{Path: n.path}, tree.Resume{Path: n.path},
		tree.Resume{Path: n.path}, tree.Start{Path: n.path}, tree.Stop{Path: n.path}, tree.Reset{Path: n.path})
}

// TestEditsInPlaceEqualRebuilding gives both ways the same long series of inputs, and compares every decision.
func TestEditsInPlaceEqualRebuilding(t *testing.T) {
	gaps, reused := reach.NewCounter(t, "steps with gaps"), reach.NewCounter(t, "free slots")
	r := editSource{seed.Rand(t)}
	for series := range 30 {
		root := r.drawSupervisor()
		spec := tree.Spec{Name: "t", Strategy: root.Strategy, RestartPolicy: root.RestartPolicy, AutoShutdown: root.AutoShutdown}
		ours, _ := NewTree(spec)
		rebuilt, _ := NewTree(spec)
		makeLocal(ours, rebuilt)
		ours.journal.compactHistories = make([]compactHistory, 1)
		for i := range 400 {
			in, at := r.drawInput(rebuilt), tree.Stamp{Index: uint64(i + 1), Time: time.Duration(i)}
			got, err := ours.Step(in, at)
			want, wantErr := rebuilt.stepByRebuilding(in, at)
			if !slices.Equal(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
				t.Fatalf("series %d, step %d, %T%+v:\n%v, %v, not\n%v, %v", series, i, in, in, got, err, want, wantErr)
			}
			if err := ours.compareWithRebuilt(rebuilt); err != nil {
				t.Fatalf("series %d, step %d, %T%+v: %v", series, i, in, in, err)
			}
			for _, n := range rebuilt.nodes.root.workersInSubtree() { // the library sets this without an input
				n.owesRun = n.spec.RestartType == tree.Temporary && !n.life.Released && series%2 == 0
				ours.nodes.byPath[n.path].owesRun = n.owesRun
			}
			gaps.Add(ours.nodes.root.gaps)
			reused.Add(len(ours.library.freeSlots))
		}
		if got, want := ours.Children(), rebuilt.Children(); !reflect.DeepEqual(got, want) {
			t.Fatalf("series %d: the children are\n%+v, not\n%+v", series, got, want)
		}
		for path := range rebuilt.nodes.byPath {
			if got, want := ours.History(path), rebuilt.History(path); !slices.Equal(got, want) {
				t.Fatalf("series %d: the history of %s is\n%+v, not\n%+v", series, path, got, want)
			}
		}
	}
}
