package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func withPorts(name string, replicas int, ports ...tree.Port) Command {
	s := treeOf(name, "a")
	for i := range ports {
		ports[i].Name = fmt.Sprint("p", i)
	}
	s.Children[0].Replicas, s.Children[0].Program.Ports = replicas, ports
	return applyTree(s)
}

func TestNumberHasOneOwner(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), withPorts("shop", 2, tree.Port{At: 1000, Each: true, Publish: 80, Listen: 3000}))
	h = h.restored()
	for _, p := range []tree.Port{{At: 1001}, {At: 81}, {At: 3000}, {At: 1, Publish: 1000}, {At: 1, Listen: 80}, {At: 1000, Protocol: tree.ProtocolBoth}} {
		if err := h.refused(tree.ErrRefused, withPorts("other", 0, p)); !strings.Contains(err.Error(), "it belongs to shop/a/") {
			t.Error(err)
		}
	}
	for _, p := range []tree.Port{{At: 1002, Publish: 1002}, {At: 1000, IP: "127.0.1.2"}, {At: 1000, Protocol: tree.ProtocolUDP}, {At: 1, Listen: 3000}} {
		h.must(withPorts("other", 0, p))
	}
	batch := func(shop, other int) Command {
		return Command{Type: TypeBatch, Batch: []Command{withPorts("shop", 0, tree.Port{At: shop}), withPorts("other", 0, tree.Port{At: other})}}
	}
	h.refused(tree.ErrRefused, batch(7, 7))
	h.must(batch(1, 1000))
}

func TestLimitsOfPorts(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	var ports []tree.Port
	for i := range tree.MaxPorts + 1 {
		ports = append(ports, tree.Port{At: 1 + i})
	}
	for _, wrong := range [][]tree.Port{ports, {{}}, {{At: 1, Hold: tree.MaxHold + 1}}, {{At: 1, IP: "10.0.0.1"}}, {{At: tree.MaxPort, Each: true}}} {
		h.refused(tree.ErrRefused, withPorts("few", 2, wrong...))
	}
	h.must(withPorts("few", 0, ports[1:]...))
	h.refused(tree.ErrRefused, withPorts("many", tree.MaxAddresses-tree.MaxPorts+1, tree.Port{At: 1000, Each: true}))
	h.must(withPorts("many", tree.MaxAddresses-tree.MaxPorts, tree.Port{At: 1000, Each: true}))
}

func TestChildWaitsForWhatItUses(t *testing.T) {
	h := newHarness(t, "n1")
	s := treeOf("web", "w")
	s.Children[0].Program.Uses = map[string]string{"DB": "db/a"}
	if h.must(raiseTo(1), applyTree(s)); len(h.pending()) > 0 {
		t.Fatal(h.pending())
	}
	if h.must(withPorts("db", 0, tree.Port{At: 2}, tree.Port{At: 1})); !slices.Equal(h.pending()[0].Uses, []string{"db/a:p0"}) {
		t.Fatal(h.pending())
	}
}

func TestChildThatStaysRemembersItsNode(t *testing.T) {
	for _, fault := range []Command{lost("n1", 1), left("n1"), drain("n1", true), verb("move", "db/a", "")} {
		h := newHarness(t, "n1", "n2")
		s := treeOf("db", "a")
		s.Children[0].Stays = true
		h.must(raiseTo(1), applyTree(s))
		h.placeAll("n1")
		h.must(fault, event(h.ref("db/a"), tree.EventExited))
		if r := h.pending()[0]; !r.Stays || r.Last != "n1" || r.Only != "" {
			t.Errorf("%+v", r)
		}
		if h.must(verb("move", "db/a", "n2")); h.pending()[0].Only != "n2" {
			t.Errorf("%+v", h.pending())
		}
	}
}

func TestWorkerNodeSaysOnlyWhatIsTaken(t *testing.T) {
	got := withPortLabels(map[string]string{"zone": "dmz", "taken:t/a:p": "once"}, map[string]string{"zone": "core", "taken:t/b:p": "now"})
	if fmt.Sprint(got) != "map[taken:t/b:p:now zone:dmz]" {
		t.Error(got)
	}
}

func TestFixedPortsCloseAtFirstApplyAfterUpgrade(t *testing.T) {
	h := newHarness(t, "n1")
	want := func(when, name string, isClosed bool) {
		t.Helper()
		h.m.View(func(v View) {
			if got := v.Tree(name).ClosesListen(); got != isClosed {
				t.Errorf("%s, the ports of %s are closed: %v", when, name, got)
			}
		})
	}
	shop := func(at int) Command { return withPorts("shop", 0, tree.Port{At: at, Listen: 3000}) }
	h.must(raiseTo(closedListenLevel-1), shop(1), shop(2))
	want("before the upgrade", "shop", false)
	h.must(raiseTo(closedListenLevel), withPorts("new", 0, tree.Port{At: 3, Listen: 3001}))
	want("after its first apply", "new", true)
	h.must(Command{Type: TypeVerb, Verb: &Verb{Verb: VerbRollout + string(tree.RolloutRevert), Path: "shop", Version: 1}})
	want("after the upgrade and a rollback", "shop", false)
	h.must(Command{Type: TypeBatch, Batch: []Command{shop(1)}})
	h = h.restored()
	want("after an apply without changes", "shop", true)
}
