package netmap

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

var addr, prefix = netip.MustParseAddr, netip.MustParsePrefix

func TestParseRange(t *testing.T) {
	for text, want := range map[string]string{
		"10.208.0.0/12": "", "192.168.16.0/20": "", "10.0.0.0/8": "",
		"10.208.0.0": "not a range", "fd00::/16": "not a range", "10.0.0.0/21": "from /8 to /20", "0.0.0.0/0": "from /8 to /20",
		"10.209.0.0/12": "write 10.208.0.0/12", "198.0.0.0/8": "reserved", "127.16.0.0/12": "reserved",
	} {
		if _, err := ParseRange(text); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestRangeAvoidsRoutes(t *testing.T) {
	for route, want := range map[string]string{"192.168.1.0/24": "10.208.0.0/12", "10.210.3.4/32": "10.192.0.0/12", "10.0.0.0/8": "172.28.0.0/14"} {
		if got := ChooseRange([]netip.Prefix{prefix(route)}); got.String() != want {
			t.Errorf("beside %s the range is %s, want %s", route, got, want)
		}
	}
}

func TestAddressesOfABlock(t *testing.T) {
	whole := prefix("10.208.0.0/12")
	last := BlockAt(whole, CountBlocks(whole)-1)
	got := fmt.Sprint(last, RouterOf(last), ContainerAt(last, MaxContainers), ContainerAt(last, MaxContainers-1))
	if want := "10.223.252.0/22 10.223.252.1 10.223.252.2 10.223.255.254"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAddressThatAContainerSees(t *testing.T) {
	own := addr("10.208.0.2")
	for client, want := range map[netip.Addr]netip.Addr{
		addr("192.0.2.7"): addr("192.0.2.7"), addr("10.208.4.2"): addr("10.208.4.2"), addr("2001:db8::1"): IPv6Client,
		own: Gateway, addr("127.0.0.1"): Gateway, addr("::1"): Gateway, addr("198.18.0.9"): Gateway, {}: Gateway,
	} {
		if got := SourceFor(client, own); got != want {
			t.Errorf("%s appears as %s, want %s", client, got, want)
		}
	}
}

func exampleDirectory() *Directory {
	d := &Directory{Range: prefix("10.208.0.0/12"), Services: make(map[string]netip.Addr)}
	for i, path := range []string{"shop/a/db", "shop/b/db", "shop/b/api", "shop/Web", "shop/queue", "shop/queue/2", "blog/cache"} {
		d.Services[path] = addToAddress(addr("198.18.0.1"), i)
	}
	d.Local = []Container{
		{Path: "shop/b/api", Addr: addr("10.208.0.2"), Running: true, Hosts: map[string]string{"me": "shop/b/api", "far": "blog/cache", "mail": "192.0.2.7"}},
		{Path: "shop/Web/1", OfMany: true, Addr: addr("10.208.0.3"), Running: true},
		{Path: "shop/Web/3", OfMany: true, Addr: addr("10.208.0.4")},
	}
	d.Remote = []Instance{
		{Path: "shop/Web/2", OfMany: true, Addr: addr("10.208.4.2"), Running: true, Ready: true},
		{Path: "shop/queue/2", OfMany: true, Addr: addr("10.208.4.3"), Running: true},
		{Path: "blog/cache", Addr: addr("10.208.4.4"), Running: true},
	}
	return d
}

func TestNames(t *testing.T) {
	const api, web = "10.208.0.2", "10.208.0.3"
	names := NewNames(exampleDirectory())
	for _, c := range []struct{ client, name, want string }{
		{api, "api", "[10.208.0.2]"}, {api, "ME", "[10.208.0.2]"}, {web, "api", "[198.18.0.3]"}, {web, "web-1", "[10.208.0.3]"}, {web, "web", "[198.18.0.4]"},
		{api, "db", "[198.18.0.2]"}, {web, "db", "[198.18.0.1]"}, {api, "web-2", "[10.208.4.2]"}, {api, "web-3", "[10.208.0.4]"},
		{api, "queue-2", "[198.18.0.6]"}, {api, "tasks.web", "[10.208.0.3 10.208.4.2]"}, {api, "tasks.db", "[]"},
		{api, "far", "[198.18.0.7]"}, {api, "mail", "[192.0.2.7]"},
		{web, "far", ""}, {api, "cache", ""}, {api, "example.com", ""}, {"10.208.0.9", "api", ""},
	} {
		got := ""
		if addrs, isOurs := names.LookUp(addr(c.client), c.name); isOurs {
			got = fmt.Sprint(addrs)
		}
		if got != c.want {
			t.Errorf("%s asks for %s: got %q, want %q", c.client, c.name, got, c.want)
		}
	}
	for of, want := range map[string]string{"10.208.4.2": "Web-2 true", "198.18.0.2": "db true", "10.208.4.4": " true", "192.0.2.7": " false"} {
		if name, isOurs := names.NameOf(addr(api), addr(of)); fmt.Sprint(name, " ", isOurs) != want {
			t.Errorf("%s has the name %q, %v; want %q", of, name, isOurs, want)
		}
	}
}

func TestUndeclaredPortsPreferAReadyInstance(t *testing.T) {
	d := exampleDirectory()
	web := d.Services["shop/Web"]
	if got := d.Targets(); got[web] != addr("10.208.4.2") || got[d.Services["shop/queue/2"]] != addr("10.208.4.3") || got[d.Services["shop/a/db"]].IsValid() {
		t.Errorf("the targets are %v", got)
	}
	d.Local[1].Ready = true
	if got := d.Targets()[web]; got != addr("10.208.0.3") {
		t.Errorf("beside a ready instance on this node, the target is %s", got)
	}
}

func TestNamesPreferAReachableInstance(t *testing.T) {
	d := exampleDirectory()
	web, first, second := d.Services["shop/Web"], d.Remote[0].Addr, addr("10.208.8.2")
	d.Remote[0].Unreachable = true
	d.Remote = append(d.Remote, Instance{Path: "shop/Web/4", OfMany: true, Addr: second, Running: true})
	if got := d.Targets()[web]; got != first {
		t.Errorf("while no other instance is ready, the target is %s", got)
	}
	d.Remote[len(d.Remote)-1].Ready = true
	if got := d.Targets()[web]; got != second {
		t.Errorf("beside a ready instance that is reachable, the target is %s", got)
	}
	if got, _ := NewNames(d).LookUp(addr("10.208.0.2"), "tasks.web"); len(got) != 3 || got[2] != first {
		t.Errorf("tasks.web has the addresses %v", got)
	}
}

func TestOnlyLiveNodesAreReachableInTheirOwnBlocks(t *testing.T) {
	claimed := &Neighbor{Instances: []Instance{{Path: "shop/db", Addr: addr("10.208.4.2")}, {Path: "shop/web", Addr: addr("10.208.0.2")}}}
	var known News
	known.Merge(News{Neighbors: map[string]*Neighbor{"alive": claimed, "lost": claimed}})
	known.Merge(News{Mesh: &Mesh{Block: prefix("10.208.0.0/22"), Blocks: map[string]netip.Prefix{"alive": prefix("10.208.4.0/22"), "unrelated": prefix("10.208.8.0/22")}}})
	peers, instances := known.Reachable()
	if len(peers) != 1 || peers[0].ID != "alive" || len(instances) != 1 || instances[0].Path != "shop/db" {
		t.Errorf("got %+v and %+v", peers, instances)
	}
}
