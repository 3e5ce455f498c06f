package api_test

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
)

func TestRangeOfContainersIsCheckedAndChanged(t *testing.T) {
	w := newWorld(t, 5)
	c, ctx := w.nodes[1].client(t), t.Context()
	expect := func(want string) {
		t.Helper()
		network := must(c.Network(ctx))(t)
		if got := fmt.Sprint(network.Range, " ", network.MaxNodes, " ", network.Nodes[:2]); got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	expect(" 0 [{n1 } {n2 }]")
	must(c.SetNetworkRange(ctx, "10.8.0.0/16"))(t)
	w.must(fsm.Command{Type: fsm.TypeNetwork, Network: &fsm.NetworkChange{Node: w.nodes[1].self.ID}})
	for cidr, why := range map[string]string{
		"10.9.0.0":      "is not a range of IPv4 addresses",
		"198.18.0.0/16": "which is reserved",
		"10.9.0.0/20":   "it has room for 4 nodes, and the cluster has 5",
		"10.0.0.0/8":    "it overlaps the current range",
	} {
		_, err := c.SetNetworkRange(ctx, cidr)
		wantWords(t, fmt.Sprint(err), why)
	}
	expect("10.8.0.0/16 64 [{n1 } {n2 10.8.0.0/22}]")
	must(c.SetNetworkRange(ctx, "10.8.0.0/15"))(t)
	expect("10.8.0.0/15 128 [{n1 } {n2 10.8.0.0/22}]")
	must(c.SetNetworkRange(ctx, "172.28.0.0/14"))(t)
	expect("172.28.0.0/14 256 [{n1 } {n2 }]")
}
