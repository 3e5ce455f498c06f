package supervisor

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
