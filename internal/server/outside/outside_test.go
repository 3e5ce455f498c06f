package outside

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/tree"
)

func newMachine(bind, other string, hasOnlyIPv6 bool) Machine {
	addresses := []netip.Addr{netip.MustParseAddr(bind), netip.MustParseAddr(other)}
	return Machine{Bind: addresses[0], Addresses: addresses, HasOnlyIPv6: hasOnlyIPv6, CanRunImages: true}
}

func TestExamineFindsOnlyRealObstacles(t *testing.T) {
	inUse := newMachine("10.0.0.1", "203.0.113.1", false)
	inUse.HasPublishedPorts = true
	for name, test := range map[string]struct {
		machine Machine
		want    string
	}{
		"dev on a rented machine": {newMachine("127.0.0.2", "203.0.113.1", false), ""},
		"all addresses":           {newMachine("0.0.0.0", "203.0.113.1", false), ""},
		"public address":          {newMachine("203.0.113.1", "10.0.0.1", false), ""},
		"LAN with IPv6":           {newMachine("192.168.1.2", "2001:db8::1", false), ""},
		"LAN with Docker":         {newMachine("192.168.1.2", "172.17.0.1", false), ""},
		"LAN with Tailscale":      {newMachine("192.168.1.2", "100.100.1.1", false), ""},
		"LAN with containers":     {newMachine("192.168.1.2", "198.19.255.253", false), ""},
		"IPv6 without images":     {Machine{HasOnlyIPv6: true}, ""},
		"private network":         {inUse, "watch publish"},
		"nothing is published":    {newMachine("100.100.1.1", "203.0.113.1", false), "note publish"},
		"only IPv6":               {newMachine("2001:db8::1", "fd00::1", true), "watch IPv4"},
		"IPv6 and private IPv4":   {newMachine("10.0.0.1", "2001:db8::1", true), "note publish watch IPv4"},
	} {
		var got []string
		for _, f := range test.machine.Examine() {
			got = append(got, string(f.Level), f.Check)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %v, want %q", name, got, test.want)
		}
	}
}

// mixedCluster has two nodes with both obstacles, a node that hangs and a lost node.
type mixedCluster struct{}

func (mixedCluster) Nodes(context.Context) ([]apitype.NodeStatus, error) {
	return []apitype.NodeStatus{{Name: "n1", Status: "alive"}, {Name: "hangs", Status: "alive"}, {Name: "n3", Status: "alive"}, {Name: "n4", Status: "lost"}}, nil
}

func (mixedCluster) ExamineOutside(ctx context.Context, node string) (doctor.Report, error) {
	if node == "hangs" {
		<-ctx.Done()
		return doctor.Report{}, ctx.Err()
	}
	m := newMachine("10.0.0.1", "2001:db8::1", true)
	m.HasPublishedPorts = node == "n1"
	return doctor.Report{Findings: m.Examine()}, nil
}

func TestCheckTreesWarnsOnlyAboutAffectedChildren(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := func(cluster Cluster, p tree.Program) []Warning {
			return CheckTrees(t.Context(), cluster, []tree.Spec{{Name: "shop", Children: []tree.ChildSpec{{ID: "web", Program: &p}}}})
		}
		for want, program := range map[string]tree.Program{
			"shop/web on n1 and n3: published ports": {Ports: []tree.Port{{Publish: 8080}}},
			"shop/web on n1 and n3: containers":      {Container: &tree.Container{}},
		} {
			if got := check(mixedCluster{}, program); len(got) != 1 || !strings.HasPrefix(got[0].Text, want) || got[0].Remedy == "" {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		if got := check(nil, tree.Program{Ports: []tree.Port{{At: 8080}}, Container: &tree.Container{HostNetwork: true}}); got != nil {
			t.Errorf("got %q for a child that needs no check", got)
		}
	})
}
