package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func addressIDs(addresses []tree.Address) (ids []string) {
	for _, a := range addresses {
		ids = append(ids, a.ID())
	}
	return ids
}

// TestAddressesDuringRollout checks that the previous addresses are known for as long as a revert could
// restore them, and that a worker has its previous program until it is updated.
func TestAddressesDuringRollout(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a port=80\n  b port=81", "start", "settle")
	p.expect("[shop/a:p80 shop/b:p81] []", addressIDs(p.tree.Addresses()), addressIDs(p.tree.FormerAddresses()))
	p.edit("shop update=1:10s\n  a port=90\n  b port=91")
	p.expect("[shop/a:p90 shop/b:p91] [shop/a:p80 shop/b:p81]", addressIDs(p.tree.Addresses()), addressIDs(p.tree.FormerAddresses()))
	p.expect("90 81", p.tree.Program("shop/a").Ports[0].At, p.tree.Program("shop/b").Ports[0].At)
	p.expect("<nil> <nil>", p.tree.Program("shop"), p.tree.Program("shop/x"))
	p.play("revert")
	p.expect("[shop/a:p80 shop/b:p81] []", addressIDs(p.tree.Addresses()), addressIDs(p.tree.FormerAddresses()))
}

// TestBackends follows two workers from before their start until they have stopped.
func TestBackends(t *testing.T) {
	p := newPlayer(t, "shop rest_for_one\n  db exclusive\n  web")
	backends := func(path, want string) {
		t.Helper()
		all, wanted := p.tree.Backends(path)
		p.expect(want, all, wanted)
	}
	backends("shop/x", "[] false")
	backends("shop", "[] false")
	p.play("start")
	backends("shop/web", "[] true")
	p.play("place shop/web n2") // it waits for db
	backends("shop/web", "[{shop/web n2 0 0.0}] true")
	p.play("settle")
	backends("shop", "[{shop/db n1 1 1.0} {shop/web n2 0 0.0}] true") // only an exclusive worker has a fencing token
	p.play("restart shop/web")
	backends("shop/web", "[{shop/web n2 0 0.0}] true")
	p.play("settle", "stop shop")
	backends("shop/web", "[{shop/web n2 0 0.0}] false")
	backends("shop/db", "[{shop/db n1 1 1.0}] true") // it serves until web has stopped
	backends("shop", "[{shop/db n1 1 1.0} {shop/web n2 0 0.0}] true")
	p.play("settle")
	backends("shop", "[] false")
}

func TestCloseListenAppliesOnlyToATreeWithAFixedPort(t *testing.T) {
	for listen, want := range map[int]string{0: "false false", 3000: "true true"} {
		p := newPlayerAt(t, release.Level, "shop\n  a", "start")
		spec, _ := parseSpec("shop\n  a port=80")
		spec.Children[0].Program.Ports[0].Listen = listen
		p.must(tree.Edit{Spec: spec, By: "ann"})
		p.expect("false", p.tree.ClosesListen())
		before := p.tree.Digest(jsonHasher{t})
		p.tree.CloseListen()
		p.expect(want, p.tree.ClosesListen(), p.tree.Digest(jsonHasher{t}) != before)
	}
}

func TestFixedPortsStayClosedAfterAnApplyWithoutThem(t *testing.T) {
	p := newPlayerAt(t, release.Level, "shop\n  a", "start")
	p.tree.closesListen = true
	p.tree.CloseListen()
	p.expect("true", p.tree.ClosesListen())
}
