package node

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestDoctorFindsFaultsOfContainerNetwork(t *testing.T) {
	routes := []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24"), netip.MustParsePrefix("10.209.0.0/16")}
	for _, tc := range []struct {
		status       nodenet.Status
		hasWireGuard bool
		want         string // "" for no finding
	}{
		{nodenet.Status{}, true, ""},
		{nodenet.Status{Range: netip.MustParsePrefix("10.192.0.0/12")}, true, ""},
		{nodenet.Status{}, false, "install the package wireguard-go"},
		{nodenet.Status{Range: netip.MustParsePrefix("10.208.0.0/12")}, true, "overlaps the machine's route to 10.209.0.0/16"},
		{nodenet.Status{HasPeers: true, Unreachable: []netmap.Peer{{Endpoint: "[::1]:7403"}}}, true, "ufw allow 7403/udp"},
	} {
		got := containerNetworkFindings(tc.status, tc.hasWireGuard, routes)
		if !strings.Contains(fmt.Sprint(got), tc.want) || len(got) != min(1, len(tc.want)) {
			t.Errorf("%+v: got %v, want %q", tc.status, got, tc.want)
		}
	}
}

func TestLackOfWireGuardIsNoFaultWithoutPeers(t *testing.T) {
	status := nodenet.Status{MeshFault: "no WireGuard", NoWireGuard: true, Stranded: []string{"shop/db"}}
	if got := status.Faults(); got.Mesh != "" || len(got.Stranded) > 0 {
		t.Errorf("without peers: %+v", got)
	}
	status.HasPeers = true
	if got := status.Faults(); got.Mesh == "" || len(got.Stranded) == 0 {
		t.Errorf("with peers: %+v", got)
	}
}
