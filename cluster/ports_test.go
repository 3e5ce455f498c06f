package cluster

import (
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// TestWhoHearsOfPorts: all hear of addresses and lost nodes, followers of routes, and nobody of a restart in place.
func TestWhoHearsOfPorts(t *testing.T) {
	s := statetest.New(t)
	l := &leader{contacts: map[string]*contact{
		"follows": {admitted: true, session: new(session), ports: portSubscription{follow: map[string]bool{"t/a:p": true}}},
		"other":   {admitted: true, session: new(session)},
	}}
	apply := func(cmds ...fsm.Command) (follows, other *link.PortsDown) {
		s.Apply(cmds...)
		paths, nodes := s.M.TakeChanged()
		s.M.View(func(v fsm.View) { l.sendPorts(v, paths, nodes) })
		return l.contacts["follows"].session.takeOutbox().ports, l.contacts["other"].session.takeOutbox().ports
	}
	up := fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n", Name: "n", Boot: "b", BootSeq: 1}}}
	if d, _ := apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 1}}, up); d != nil {
		t.Fatalf("without ports: %+v", d)
	}
	spec := tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{
		{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"a"}, Ports: []tree.Port{{Name: "p", At: 80}}}},
	}}
	if _, d := apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: &spec}); !d.Addresses.List[0].Wanted || d.Routes != nil {
		t.Fatalf("applied: %+v", d)
	}
	var epoch tree.Epoch
	s.M.View(func(v fsm.View) { epoch = v.Pending(1)[0].Epoch })
	if d, other := apply(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: "t/a", Epoch: epoch, Node: "n"}}}); other != nil || d.Routes["t/a:p"][0].Node != "n" {
		t.Fatalf("placed: %+v, %+v", d, other)
	}
	if d, _ := apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "t/a", Epoch: epoch, Type: tree.EventCrashed}}}); d != nil {
		t.Fatalf("restarted: %+v", d)
	}
	if d, other := apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n", Boot: "b"}}); len(d.Routes) != 1 || d.Routes["t/a:p"] != nil || len(other.Absent.Lost) != 1 {
		t.Fatalf("lost: %+v, %+v", d, other)
	}
	if _, d := apply(fsm.Command{Type: fsm.TypeDeleteTree, Name: "t"}); d.Addresses.Sum != "" {
		t.Fatalf("deleted: %+v", d)
	}
}

// TestRepeatedFollowIsIgnored: else the node keeps a route of which it hears no more changes.
func TestRepeatedFollowIsIgnored(t *testing.T) {
	l, c := new(leader), new(contact)
	older := &link.PortsUp{Seq: 1, Follow: []string{"t/a:p"}}
	for _, up := range []*link.PortsUp{older, {Seq: 2, Follow: []string{"t/a:p", "t/b:p"}}, older} {
		l.onPortsReport("n", c, up)
	}
	if !c.ports.follow["t/b:p"] {
		t.Fatalf("it follows %v", c.ports.follow)
	}
}

// TestDrainedNodesAreAnnounced: nodes learn which of them are drained, and for which ports that matters.
func TestDrainedNodesAreAnnounced(t *testing.T) {
	for _, c := range []struct {
		edition int
		key     *bool
		want    bool
	}{{0, nil, false}, {0, new(true), true}, {tree.EditionServices, nil, true}, {tree.EditionServices, new(false), false}} {
		s, l := statetest.New(t), new(leader)
		spec := tree.Spec{Name: "t", Edition: c.edition, UnhealthyWhenDrained: c.key, Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{
			{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"a"}, Ports: []tree.Port{{Name: "p", At: 80, Publish: 81}, {Name: "q", At: 82}}}},
		}}
		s.Apply(
			fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 2}},
			fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n", Name: "n", Boot: "b", BootSeq: 1}}},
			fsm.Command{Type: fsm.TypeApplyTree, Tree: &spec},
			fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n", On: true}},
		)
		s.M.View(func(v fsm.View) { l.sendPorts(v, nil, true) })
		list := l.ports.addresses.List
		if list[0].UnhealthyWhenDrained != c.want || list[1].UnhealthyWhenDrained || len(l.ports.absent.Draining) != 1 {
			t.Errorf("%+v: %+v, %+v", c, list, l.ports.absent)
		}
		if (list[1].DefaultDrain == servicesDrain) != (c.edition == tree.EditionServices) {
			t.Errorf("in edition %d, the default of drain is %v", c.edition, list[1].DefaultDrain)
		}
	}
}

func TestNodesLearnThatAnApplyClosesPortsToContainers(t *testing.T) {
	s, l := statetest.New(t), new(leader)
	apply := func() fsm.Command {
		return fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{
			{ID: "a", RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"a"}, Ports: []tree.Port{{Name: "p", At: 80}}}},
		}}}
	}
	addressesAfter := func(cmds ...fsm.Command) link.Addresses {
		s.Apply(cmds...)
		paths, nodes := s.M.TakeChanged()
		s.M.View(func(v fsm.View) { l.sendPorts(v, paths, nodes) })
		return l.ports.addresses
	}
	before := addressesAfter(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 8}}, apply(), fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 9}})
	after := addressesAfter(apply())
	if before.List[0].IsClosedToContainers || !after.List[0].IsClosedToContainers || before.Sum == after.Sum {
		t.Errorf("the addresses are %+v after the upgrade, and %+v after an apply of the same file", before, after)
	}
}

func TestEachNodeChildHasRouteWhileNodeIsDrained(t *testing.T) {
	s, l := statetest.New(t), new(leader)
	spec := tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Children: []tree.ChildSpec{
		{ID: "a", RestartType: tree.Permanent, EachNode: true, Program: &tree.Program{Argv: []string{"a"}, Ports: []tree.Port{{Name: "p", At: 80, Publish: 81}}}},
	}}
	routeAfter := func(cmds ...fsm.Command) []link.Backend {
		s.Apply(cmds...)
		paths, nodes := s.M.TakeChanged()
		s.M.View(func(v fsm.View) { l.sendPorts(v, paths, nodes) })
		return l.ports.routes["t/a:p"]
	}
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 2}})
	for _, name := range []string{"n1", "n2", "n3"} {
		s.Node(name, nil)
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: &spec})
	for _, name := range []string{"n1", "n2"} { // the instance on n3 does not serve
		var c tree.Status
		s.M.View(func(v fsm.View) { c, _ = v.Tree("t").Child("t/a/" + name) })
		s.Apply(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: c.Path, Epoch: c.Epoch, Node: name}}})
		if route := routeAfter(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: c.Path, Epoch: c.Epoch, Type: tree.EventStarted}}}); route != nil {
			t.Fatalf("without a drain, the route is %v", route)
		}
	}
	if route := routeAfter(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}}); len(route) != 1 || route[0].Node != "n2" {
		t.Fatalf("the route is %v", route)
	}
}
