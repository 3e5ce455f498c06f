package netmap

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

// newSeparatedDirectory returns a node with one container for each path. The container with index i has 10.208.0.i.
func newSeparatedDirectory(paths ...string) *Directory {
	worker := func(id string, networks ...string) tree.ChildSpec {
		return tree.ChildSpec{ID: id, Networks: networks, Program: &tree.Program{Container: new(tree.Container)}}
	}
	shop := tree.Spec{
		Name: "shop", Networks: map[string]tree.Network{"front": {}, "back": {Internal: true}, "alone": {Isolated: true}},
		Children: []tree.ChildSpec{
			worker("db", "back"), worker("admin"), worker("proxy", "front"), worker("app", "back", "front"), worker("tenant", "alone"),
		},
	}
	shop.Children[0].Program.Ports = []tree.Port{{Name: "sql"}, {Name: "stats"}}
	shop.Children[1].Program.Uses = map[string]string{"DB": "shop/db"}
	d := &Directory{Networks: Networks{"shop": {netreach.MembershipsOf(&shop)}}, Services: map[string]netip.Addr{"shop/db": addr("198.18.0.1")}}
	for i, path := range paths {
		own := netip.AddrFrom4([4]byte{10, 208, 0, byte(i)})
		d.Local = append(d.Local, Container{Path: path, Addr: own, Hosts: map[string]string{"sql": "shop/db", "mail": "blog/mail"}})
	}
	return d
}

func TestNetworksDecideOnDeclaredPorts(t *testing.T) {
	for _, c := range []struct {
		client string
		to     tree.Address
		want   bool
	}{
		{"shop/app/1", tree.Address{Path: "shop/db", Name: "sql"}, true},
		{"shop/proxy", tree.Address{Path: "shop/db", Name: "sql"}, false},
		{"shop/proxy", tree.Address{Path: "shop/db", Name: "sql", Publish: 5432}, false},
		{"shop/removed", tree.Address{Path: "shop/admin"}, false},
		{"shop/admin", tree.Address{Path: "shop/db", Name: "sql"}, true},
		{"shop/admin", tree.Address{Path: "shop/db", Name: "stats"}, false},
		{"shop/tenant/acme", tree.Address{Path: "shop/tenant/acme", Pool: "shop/tenant"}, true},
		{"shop/tenant/acme", tree.Address{Path: "shop/tenant/other", Pool: "shop/tenant"}, false},
		{"shop/app/1", tree.Address{Path: "blog/web", Publish: 80}, true},
		{"shop/db", tree.Address{Path: "blog/web", Publish: 80}, false},
		{"shop/db", tree.Address{Path: "blog/mail"}, true},
		{"blog/web", tree.Address{Path: "shop/db", Name: "sql"}, true}, // it is in its hosts
	} {
		d := newSeparatedDirectory(c.client)
		if got := d.MayConnect(d.Local[0].Addr, &c.to, netip.AddrPort{}); got != c.want {
			t.Errorf("P42: from %s to %+v: got %v", c.client, c.to, got)
		}
	}
}

func TestNetworksHideNames(t *testing.T) {
	d := newSeparatedDirectory("shop/db", "shop/app", "shop/proxy")
	names, db := NewNames(d), d.Local[0].Addr
	for i, c := range d.Local {
		want := i < 2
		for _, name := range []string{"db", "tasks.db", "sql"} {
			if _, got := names.LookUp(c.Addr, name); got != want {
				t.Errorf("P42: %s knows %s: got %v", c.Path, name, got)
			}
		}
		if name, _ := names.NameOf(c.Addr, db); (name != "") != want {
			t.Errorf("P42: %s gets %q for the address of db", c.Path, name)
		}
		if got := names.MayForward(c.Addr); got != (c.Addr != db) {
			t.Errorf("P42: the queries of %s are forwarded: got %v", c.Path, got)
		}
	}
}

func TestClassesAgreeWithNetworks(t *testing.T) {
	d := newSeparatedDirectory("shop/db", "shop/app/1", "shop/app/2", "shop/proxy", "shop/admin", "shop/tenant/a", "shop/tenant/b")
	paths := map[netip.Addr]string{addr("10.208.1.1"): "blog/web"}
	for _, c := range d.Local {
		paths[c.Addr] = c.Path
	}
	s := d.Networks.Separate(paths)
	for _, a := range d.Local {
		for _, b := range d.Local {
			isLinked := slices.Contains(s.Links, [2]uint32{s.Classes[a.Addr], s.Classes[b.Addr]})
			if a.Path != b.Path && isLinked == d.Networks.Hides(a.Path, b.Path) {
				t.Errorf("P42: the classes of %s and %s are linked: got %v", a.Path, b.Path, isLinked)
			}
		}
	}
	if len(s.Classes) != len(d.Local) || s.Classes[d.Local[5].Addr] != s.Classes[d.Local[6].Addr] || !slices.Equal(s.Internal, []netip.Addr{d.Local[0].Addr}) {
		t.Errorf("want no class for blog, one class for the tenants, and only db as internal; got %+v", s)
	}
}

// newPoolsDirectory returns a node with one container for each path, in a tree with named pools. The container with index i has
// 10.208.0.i.
func newPoolsDirectory(hasLevel9Rules bool, paths ...string) *Directory {
	pool := func(id, use string, networks ...string) tree.ChildSpec {
		p := &tree.Program{Container: new(tree.Container), Ports: []tree.Port{{Name: "main"}}, Uses: map[string]string{"OTHER": use}}
		return tree.ChildSpec{ID: id, Networks: networks, Pool: &tree.Pool{Named: true}, Program: p}
	}
	saas := tree.Spec{
		Name: "saas", HasLevel9Rules: hasLevel9Rules, Networks: map[string]tree.Network{"back": {Internal: true}, "peers": {AcrossNames: true}},
		Children: []tree.ChildSpec{
			{ID: "front", Program: &tree.Program{Container: new(tree.Container)}},
			pool("app", "saas/db", "back", "default"), pool("db", "blog/mail", "back"),
			pool("room", "blog/mail", "default", "peers"), pool("shard", "saas/shard"), pool("report", "saas/db"),
		},
	}
	d := &Directory{Networks: Networks{"saas": {netreach.MembershipsOf(&saas)}}}
	for i, path := range paths {
		d.Local = append(d.Local, Container{Path: "saas/" + path, Addr: netip.AddrFrom4([4]byte{10, 208, byte(i >> 8), byte(i)})})
	}
	return d
}

func TestNamedInstancesAreApart(t *testing.T) {
	for _, c := range []struct {
		client, server   string
		declared, direct bool // through the relay, and at the container's address
	}{
		{"front", "app/acme", true, true},
		{"app/acme", "front", true, true},
		{"app/acme", "app/bolt", false, false},
		{"app/acme", "db/acme", true, false},
		{"app/acme", "db/bolt", false, false},
		{"db/acme", "app/bolt", false, false},
		{"report/acme", "db/acme", true, false},
		{"report/acme", "db/bolt", false, false},
		{"room/acme", "room/bolt", true, true},
		{"room/acme", "app/bolt", false, false},
		{"app/acme", "room/bolt", false, false},
		{"shard/acme", "shard/bolt", true, false},
		{"shard/acme", "db/acme", false, false},
	} {
		d := newPoolsDirectory(true, c.client, c.server)
		client, server := d.Local[0], d.Local[1]
		port := tree.Address{Path: server.Path, Name: "main"}
		if c.server != "front" {
			port.Pool = path.Dir(server.Path)
		}
		s := d.Networks.Separate(map[netip.Addr]string{client.Addr: client.Path, server.Addr: server.Path})
		direct := slices.Contains(s.Links, [2]uint32{s.Classes[client.Addr], s.Classes[server.Addr]})
		if declared := d.MayConnect(client.Addr, &port, netip.AddrPort{}); declared != c.declared || direct != c.direct {
			t.Errorf("P44: from %s to %s: a declared port is open: %v, the address is open: %v", c.client, c.server, declared, direct)
		}
	}
	if newPoolsDirectory(false).Networks.Hides("saas/app/acme", "saas/app/bolt") {
		t.Error("a tree has changed before its first apply at level 9")
	}
}

func TestRouterHasOneClassForAllNames(t *testing.T) {
	var instances []string
	for i := range 1000 {
		instances = append(instances, fmt.Sprint("app/name-", i), fmt.Sprint("db/name-", i))
	}
	d, paths := newPoolsDirectory(true, append(instances, "front")...), make(map[netip.Addr]string)
	for _, c := range d.Local {
		paths[c.Addr] = c.Path
	}
	if s := d.Networks.Separate(paths); len(s.Links) != 3 {
		t.Errorf("want links only for front, to itself and to and from app; got %d", len(s.Links))
	}
}

func TestOtherClassesKeepTheirLinksWhenAContainerStops(t *testing.T) {
	d, paths := newSeparatedDirectory("shop/db", "shop/admin", "shop/proxy", "shop/app/1"), make(map[netip.Addr]string)
	for _, c := range d.Local {
		paths[c.Addr] = c.Path
	}
	before := d.Networks.Separate(paths)
	delete(paths, d.Local[0].Addr)
	after := d.Networks.Separate(paths)
	for addr, class := range after.Classes {
		if class != before.Classes[addr] {
			t.Errorf("the class of %s changes from %d to %d", paths[addr], before.Classes[addr], class)
		}
	}
	for _, link := range after.Links {
		if !slices.Contains(before.Links, link) {
			t.Errorf("the router gets the new link %v", link)
		}
	}
}
