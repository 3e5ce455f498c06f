//go:build linux

package nodenet

import (
	"net/netip"
	"testing"

	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree/netreach"
)

func TestSeparationFollowsNetworksAndContainers(t *testing.T) {
	withNetworkOfDB := func(name string) netmap.Networks {
		return netmap.Networks{"shop": {netreach.Memberships{"shop/app": {Shared: []string{"front", "own"}}, "shop/db": {Shared: []string{name}}}}}
	}
	app, db := netip.MustParseAddr("10.208.0.1"), netip.MustParseAddr("10.208.0.2")
	both := map[netip.Addr]string{app: "shop/app", db: "shop/db"}
	var cache separationCache
	first := cache.update(withNetworkOfDB("front"), both)
	if again := cache.update(withNetworkOfDB("front"), both); len(first.Links) != 4 || &again.Links[0] != &first.Links[0] {
		t.Errorf("want four links that are computed once; got %v, and then %v", first.Links, again.Links)
	}
	if links := cache.update(withNetworkOfDB("back"), both).Links; len(links) != 2 {
		t.Errorf("on separate networks, the links are %v", links)
	}
	if classes := cache.update(withNetworkOfDB("back"), map[netip.Addr]string{app: "shop/app"}).Classes; len(classes) != 1 {
		t.Errorf("without db, the classes are %v", classes)
	}
}
