package netmap

import (
	"net/netip"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestPortsThatAContainerReaches(t *testing.T) {
	client := Container{
		Path: "blog/web", Addr: addr("10.208.0.2"),
		Hosts: map[string]string{"cache": "shop/cache", "by-address": "198.18.0.3"},
		Access: NewAccess("blog/web", map[string]string{"DB": "shop/db:sql", "OWN": "blog/removed"},
			tree.Variables{"DB": "198.18.0.1:5432", "OWN": "198.18.0.4:80"}),
	}
	d := &Directory{Local: []Container{client}}
	for _, tc := range []struct {
		what, path, to string
		publish        int
		want           bool
	}{
		{"its own tree", "blog/db", "198.18.0.9:80", 0, true},
		{"a tree with a longer name", "blogs/db", "198.18.0.9:80", 0, false},
		{"a published port", "shop/web", "198.18.0.9:80", 8080, true},
		{"the port in uses", "shop/db", "198.18.0.1:5432", 0, true},
		{"another port of that child", "shop/db", "198.18.0.1:9187", 0, false},
		{"a child in hosts", "shop/cache", "198.18.0.2:6379", 0, true},
		{"an IP address in hosts", "shop/admin", "198.18.0.3:80", 0, false},
		{"an address that its own tree has had", "shop/new", "198.18.0.4:80", 0, false},
	} {
		a, to := &tree.Address{Path: tc.path, Publish: tc.publish}, netip.MustParseAddrPort(tc.to)
		if got := d.MayConnect(client.Addr, a, to); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.what, got, tc.want)
		}
		if got := d.MayConnect(addr("10.208.0.9"), a, to); got != (tc.publish != 0) {
			t.Errorf("%s, for an unknown client: got %v", tc.what, got)
		}
	}
}
