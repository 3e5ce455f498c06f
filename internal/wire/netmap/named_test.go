package netmap

import (
	"net/netip"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestNoNameLeadsToAContainerOfANamedPool(t *testing.T) {
	client := Container{Path: "saas/front", Addr: addr("10.208.0.2")}
	acme := Instance{Path: "saas/tenants/acme", OfMany: true, Addr: addr("10.208.4.2"), Running: true}
	names := NewNames(&Directory{NamedPools: []string{"saas/tenants"}, Local: []Container{client}, Remote: []Instance{acme}})
	for _, name := range []string{"tenants", "tasks.tenants", "tenants-acme"} {
		if addrs, _ := names.LookUp(client.Addr, name); addrs != nil {
			t.Errorf("%s leads to %v", name, addrs)
		}
	}
}

func TestOtherTreeNeedsUsesForANamedPool(t *testing.T) {
	pool := tree.Address{Path: "saas/tenants", Pool: "saas/tenants", At: 8080, Inside: 80}
	acme := pool.OfInstance("saas/tenants/acme")
	for value, want := range map[string]bool{"tenants.saas.internal:80": true, "tenants.saas.internal:81": false, "rooms.saas.internal:80": false} {
		client := Container{Path: "front/nginx", Addr: addr("10.208.0.2"), Access: &Access{Addresses: []string{value}}}
		if got := (&Directory{Local: []Container{client}}).MayConnect(client.Addr, &acme, netip.AddrPort{}); got != want {
			t.Errorf("with %s: got %v", value, got)
		}
	}
}

func TestPathOfNamedHost(t *testing.T) {
	for host, want := range map[string]string{"ACME.tenants.saas.internal": "saas/tenants/acme", "tenants/acme.saas.internal": "", "acme.tenants.saas": ""} {
		if got, ok := PathOfNamedHost(host); ok != (want != "") || ok && got != want {
			t.Errorf("%s: got %q, %v", host, got, ok)
		}
	}
}
