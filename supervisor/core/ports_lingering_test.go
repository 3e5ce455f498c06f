package core

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func describeAddresses(all []tree.Address) string {
	var parts []string
	for _, a := range all {
		parts = append(parts, fmt.Sprintf("%s %d %d %s", a.ID(), a.At, a.Publish, a.Protocol.Networks()[0]))
	}
	return strings.Join(parts, ", ")
}

// TestAddressesLingerUntilTheirWorkersAreUpdated follows an update, and a rollback.
func TestAddressesLingerUntilTheirWorkersAreUpdated(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a port=80\n  b port=81", "start", "settle")
	p.expect("", describeAddresses(p.tree.LingeringAddresses()))
	p.edit("shop update=1:10s\n  a port=90\n  b port=91")
	p.expect("shop/b:p81 81 0 tcp", describeAddresses(p.tree.LingeringAddresses()))
	p.play("revert")
	p.expect("", describeAddresses(p.tree.LingeringAddresses()))
}

// TestLingeringPartsOfAnAddress checks what stays open of a port after each kind of change.
func TestLingeringPartsOfAnAddress(t *testing.T) {
	old := tree.Port{Name: "p", At: 8080, Publish: 80, Protocol: tree.ProtocolBoth}
	for want, change := range map[string]func(*tree.Port){
		"":                    func(p *tree.Port) { p.Hold, p.Listen = 1, 3000 },
		"w:p 8080 0 tcp":      func(p *tree.Port) { p.Name = "renamed" },
		"w:p@old 8080 80 udp": func(p *tree.Port) { p.Protocol = "" },
		"w:p@old 8080 0 tcp, w:p@old@old 8080 0 udp": func(p *tree.Port) { p.At = 8081 },
		"w:p@old 0 80 tcp, w:p@old@old 0 80 udp":     func(p *tree.Port) { p.Publish = 0 },
		"w:p@old 0 80 tcp, w:p@old@old 8080 80 udp":  func(p *tree.Port) { p.At, p.Publish, p.Listen, p.Protocol = 1, 2, 8080, "" },
	} {
		next := old
		change(&next)
		set := newAddressSet([]tree.Address{{Path: "w", Port: next}})
		set.addLingering(tree.Address{Path: "w", Port: old})
		if got := describeAddresses(set.lingering); got != want {
			t.Errorf("%+v: got %q, want %q", next, got, want)
		}
	}
}

// editPorts starts the update of a tree whose child web gets other ports. The child a is updated first, so all of web
// waits for its turn.
func editPorts(t *testing.T, web string, before, after tree.Port) player {
	t.Helper()
	p := newPlayerAt(t, 2, "shop\n  a", "boot")
	for _, step := range []struct {
		text string
		port tree.Port
	}{{"shop\n  a\n  ", before}, {"shop update=1:10s\n  a run=v2\n  ", after}} {
		p.play("settle")
		spec := newPlayer(t, step.text+web).tree.Spec()
		spec.Children[1].Program.Ports = []tree.Port{step.port}
		p.must(tree.Edit{Spec: spec})
	}
	return p
}

func TestLingeringAddressesOfInstances(t *testing.T) {
	for want, before := range map[string]tree.Port{
		"shop/web:old 80 0 tcp":                                  {Name: "old", At: 80},
		"shop/web/1:old 80 0 tcp, shop/web/2:old 81 0 tcp":       {Name: "old", At: 80, Each: true},
		"shop/web/1:old 80 8000 tcp, shop/web/2:old 81 8001 tcp": {Name: "old", At: 80, Publish: 8000, Each: true},
	} {
		p := editPorts(t, "web replicas=2", before, tree.Port{Name: "new", At: 90})
		p.expect(want, describeAddresses(p.tree.LingeringAddresses()))
	}
}

func TestPortWithoutAtGetsNoNumberFromItsInstance(t *testing.T) {
	instance := &node{path: "shop/web/3", spec: new(tree.ChildSpec)}
	if a := instance.addressOf(tree.Port{Inside: 80, Each: true}); a.At != 0 {
		t.Errorf("the address is %+v", a)
	}
}

// TestRenumberedPortLingersForTheWholeUpdate checks the time after its worker has been updated. A port that is no
// longer published is closed to the outside then.
func TestRenumberedPortLingersForTheWholeUpdate(t *testing.T) {
	for want, after := range map[string]tree.Port{
		"shop/web:p@old 80 8000 tcp": {Name: "p", At: 90, Publish: 9000},
		"shop/web:p@old 80 0 tcp":    {Name: "p", At: 90},
		"":                           {Name: "p", At: 90, Protocol: tree.ProtocolUDP}, // not the same port any more
	} {
		p := editPorts(t, "web", tree.Port{Name: "p", At: 80, Publish: 8000}, after)
		p.play("stopped shop/a", "up shop/a", "at 10s", "advance")
		p.expect(want, describeAddresses(p.tree.LingeringAddresses()))
	}
}

func TestNothingLingersWithoutRollout(t *testing.T) {
	p := newPlayer(t, "shop\n  a port=80", "boot", "rest shop/a")
	p.edit("shop\n  a port=90")
	p.expect("", describeAddresses(p.tree.LingeringAddresses()))
}

// TestLingeringAddressesShareNoNumber also checks that a lingering address does not reserve the port that its program
// listens on.
func TestLingeringAddressesShareNoNumber(t *testing.T) {
	set := newAddressSet(nil)
	set.addLingering(tree.Address{Path: "a", Name: "p", At: 80, Listen: 3000})
	set.addLingering(tree.Address{Path: "b", Name: "p", At: 80, Publish: 8000})
	if got, want := describeAddresses(set.lingering), "a:p 80 0 tcp, b:p 0 8000 tcp"; got != want || set.lingering[0].Listen != 0 {
		t.Errorf("got %+v, want %s", set.lingering, want)
	}
}
