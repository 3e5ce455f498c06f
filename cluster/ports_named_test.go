package cluster

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// namedRig is a leader with one node, and a named pool t/a that has a port.
type namedRig struct {
	*statetest.State
	leader *leader
}

func newNamedRig(t testing.TB, names int) namedRig {
	r := namedRig{statetest.New(t), &leader{contacts: map[string]*contact{"n": {admitted: true, session: new(session)}}}}
	spec := tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{{
		ID: "a", RestartType: tree.Permanent, Pool: &tree.Pool{Named: true, Max: names + 10, RestartPolicy: tree.DefaultRestartPolicy()},
		Program: &tree.Program{Argv: []string{"a"}, Ports: []tree.Port{{Name: "p", At: 80}}},
	}}}
	all := fsm.Names{Path: "t/a"}
	for i := range names {
		all.Add = append(all.Add, fmt.Sprint("shop-", i))
	}
	r.send(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}},
		fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n", Name: "n", Boot: "b", BootSeq: 1}}})
	r.send(fsm.Command{Type: fsm.TypeApplyTree, Tree: &spec}, fsm.Command{Type: fsm.TypeNames, Names: &all})
	return r
}

// send applies commands, and returns what the node receives about ports.
func (r namedRig) send(cmds ...fsm.Command) *link.PortsDown {
	r.Apply(cmds...)
	paths, nodes := r.M.TakeChanged()
	r.M.View(func(v fsm.View) { r.leader.sendPorts(v, paths, nodes) })
	return r.leader.contacts["n"].session.takeOutbox().ports
}

var (
	addAcme    = fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "t/a", Add: []string{"acme"}}}
	removeAcme = fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "t/a", Remove: []string{"acme"}}}
)

func TestNodesReceiveOnlyTheNamesThatChange(t *testing.T) {
	r := newNamedRig(t, 3)
	onlyAcme := func(d *link.PortsDown) *link.NamedInstance {
		t.Helper()
		if d == nil || d.Addresses != nil || d.Routes != nil || !slices.Equal(slices.Collect(maps.Keys(d.Named.ByPath)), []string{"t/a/acme"}) {
			t.Fatalf("the node receives %+v", d)
		}
		return d.Named.ByPath["t/a/acme"]
	}
	if got := onlyAcme(r.send(addAcme)); !got.Wanted || len(got.Route) != 0 {
		t.Errorf("added: %+v", got)
	}
	place := tree.Assign{Path: "t/a/acme", Node: "n"}
	r.M.View(func(v fsm.View) {
		acme, _ := v.Tree("t").Find(place.Path)
		place.Epoch = acme.Epoch()
	})
	if got := onlyAcme(r.send(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{place}})); len(got.Route) != 1 || got.Route[0].Path != place.Path {
		t.Errorf("placed: %+v", got)
	}
	if got := onlyAcme(r.send(removeAcme)); got != nil {
		t.Errorf("removed, and still stopping: %+v", got)
	}
	r.M.View(func(v fsm.View) { r.leader.sendInitialPorts(v, r.leader.contacts["n"]) })
	if d := r.leader.contacts["n"].session.takeOutbox().ports; !d.Named.IsComplete || len(d.Named.ByPath) != 3 || !d.Addresses.List[0].IsOfPool() {
		t.Errorf("a new session begins with %+v", d)
	}
	r.send(fsm.Command{Type: fsm.TypeDeleteTree, Name: "t"})
	for path, instance := range r.leader.ports.named.instances {
		if instance.Wanted {
			t.Errorf("%s accepts connections after the tree was deleted", path)
		}
	}
}

// BenchmarkNamesWithPorts adds and removes one name, in the state and in the leader's messages.
func BenchmarkNamesWithPorts(b *testing.B) {
	for _, size := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			r := newNamedRig(b, size)
			for b.Loop() {
				r.send(addAcme)
				r.send(removeAcme)
			}
		})
	}
}
