package control

import (
	"net/netip"
	"testing"

	"github.com/selfware/selfware/internal/container/netmap"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

func TestAdoptedContainersAreRestrictedByTheirOrders(t *testing.T) {
	c := New(Config{Machine: containerMachine{}})
	user := netmap.Instance{Path: "blog/user", Addr: netip.MustParseAddr("10.208.0.2")}
	other := netmap.Instance{Path: "blog/other", Addr: netip.MustParseAddr("10.208.0.3")}
	c.network.local = []netmap.Container{{Instance: user}, {Instance: other}}
	c.Learn(&link.Down{Ports: databasePorts, Orders: containerOrders})
	order := func(i netmap.Instance, uses map[string]string) {
		program := &tree.Program{Container: new(tree.Container), Uses: uses}
		c.Learn(&link.Down{Orders: []link.Order{{Order: tree.Order{Ref: tree.Ref{Path: i.Path}, Program: program}}}})
	}
	reaches := func(i netmap.Instance) bool {
		d := netmap.Directory{Local: c.containersWithAccess()}
		return d.MayConnect(i.Addr, &databasePorts.Addresses.List[0].Address, netip.AddrPortFrom(c.Services()["shop/db"], 5432))
	}
	if !reaches(user) {
		t.Error("a container is cut off before its order has arrived")
	}
	order(user, map[string]string{"DB": "shop/db:renamed"})
	order(other, nil)
	if !reaches(user) || reaches(other) {
		t.Errorf("the container with uses reaches the port: %v; the container without: %v", reaches(user), reaches(other))
	}
	order(user, nil)
	if !reaches(user) {
		t.Error("the order of the next revision cuts the running container off")
	}
}
