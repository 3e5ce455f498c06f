package relay

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestSocketsForContainersOnTheMachine(t *testing.T) {
	list := []link.Address{
		{Path: "shop/front", At: 8080, Publish: 80},
		{Path: "shop/web", IP: "127.1.0.1", At: 80, Inside: 80},
		{Path: "shop/admin", IP: "127.1.0.2", At: 9000, Inside: 80},
	}
	services := &Services{ByPath: map[string]netip.Addr{"shop/admin": netip.MustParseAddr("198.18.0.2")}}
	for name, tc := range map[string]struct {
		bind     string
		services *Services
		list     []link.Address
		want     []string // each socket, with its group
	}{
		"at overlaps with publish": {"0.0.0.0", nil, list[:2], []string{"127.0.0.1:8080 ", "0.0.0.0:80 c", "127.1.0.1:80 c"}},
		"a service address overlaps with publish": {
			"0.0.0.0", services, []link.Address{list[0], list[2]}, []string{"127.0.0.1:8080 ", "0.0.0.0:80 c", "127.1.0.2:9000 ", "198.18.0.2:80 c"},
		},
		"the node has no containers": {"0.0.0.0", nil, []link.Address{list[0], list[2]}, []string{"127.0.0.1:8080 ", "0.0.0.0:80 ", "127.1.0.2:9000 "}},
		"the node publishes on one address": {
			"192.0.2.1", services, list, []string{"127.0.0.1:8080 ", "192.0.2.1:80 ", "127.1.0.1:80 ", "127.1.0.2:9000 ", "198.18.0.2:80 "},
		},
	} {
		r := &relay{node: &Node{Cluster: "c", Bind: netip.MustParseAddr(tc.bind)}, services: tc.services}
		r.containers.view = &netmap.RelayView{MachineTrees: []string{"shop"}}
		var got []string
		for _, a := range tc.list {
			for _, f := range r.frontendsOf(&address{Address: a}, r.sharedPorts(tc.list)) {
				if !f.optional {
					got = append(got, fmt.Sprint(f.addr, " ", f.group))
				}
			}
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestPortOfAContainerTakesNothingFromTheMachine(t *testing.T) {
	a := link.Address{Path: "shop/web", Inside: 7402}
	r := &relay{node: &Node{Cluster: "c"}, services: &Services{ByPath: map[string]netip.Addr{"shop/web": netip.MustParseAddr("198.18.0.2")}}}
	r.containers = containerService{view: &netmap.RelayView{MachineTrees: []string{"other"}}, routerGroup: RouterGroup + "a"}
	all := r.frontendsOf(&address{Address: a}, nil)
	if len(all) != 1 || !all[0].isInRouter() || all[0].addr.String() != "198.18.0.2:7402" {
		t.Errorf("the sockets are %+v", all)
	}
}
