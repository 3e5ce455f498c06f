package control

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestOnlyKeptContainersOfLostNodeAreUsed(t *testing.T) {
	db := netmap.Instance{Path: "shop/db", Addr: netip.MustParseAddr("10.208.4.2"), Running: true, Ready: true}
	web := netmap.Instance{Path: "shop/web", Addr: db.Addr.Next(), Running: true, Ready: true}
	c := new(Controller)
	c.known.Network = netmap.News{
		Mesh:      &netmap.Mesh{Blocks: map[string]netip.Prefix{"n2": netip.MustParsePrefix("10.208.4.0/22")}},
		Neighbors: map[string]*netmap.Neighbor{"n2": {Instances: []netmap.Instance{db, web}}},
	}
	c.known.Absent = &link.Absent{Lost: []string{"n2"}, Kept: []link.Backend{{Path: db.Path, Node: "n2"}}}
	db.Ready = false
	news, ended := c.usableNetwork()
	if _, used := news.Reachable(); !slices.Equal(used, []netmap.Instance{db}) || !slices.Equal(ended, []netip.Addr{web.Addr}) {
		t.Errorf("the node uses %v, and resets the connections with %v", used, ended)
	}

	c.network.unreachable = []string{"n2"}
	news, _ = c.usableNetwork()
	if peers, _ := news.Reachable(); len(peers) > 0 {
		t.Errorf("a node that does not answer is still a peer: %v", peers)
	}

	c.known.Absent = new(link.Absent)
	news, _ = c.usableNetwork()
	if _, used := news.Reachable(); len(used) != 2 || !used[0].Ready {
		t.Errorf("after the return, the node uses %v", used)
	}
}

func TestUnreachableNodeStaysAPeer(t *testing.T) {
	web := netmap.Instance{Path: "shop/web", Addr: netip.MustParseAddr("10.208.4.2"), Running: true, Ready: true}
	c := new(Controller)
	c.known.Network = netmap.News{
		Mesh:      &netmap.Mesh{Blocks: map[string]netip.Prefix{"n2": netip.MustParsePrefix("10.208.4.0/22")}},
		Neighbors: map[string]*netmap.Neighbor{"n2": {Instances: []netmap.Instance{web}}},
	}
	c.known.Absent = &link.Absent{Suspect: []string{"n2"}}
	for _, unreachable := range [][]string{nil, {"n2"}, nil} {
		c.network.unreachable, web.Unreachable = unreachable, unreachable != nil
		news, ended := c.usableNetwork()
		if peers, used := news.Reachable(); len(peers) != 1 || !slices.Equal(used, []netmap.Instance{web}) || ended != nil {
			t.Errorf("while %v do not answer, the node uses %v of %v, and resets the connections with %v", unreachable, used, peers, ended)
		}
	}
}
