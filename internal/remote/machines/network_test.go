package machines

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestChooseAddresses(t *testing.T) {
	const public = "eth0 203.0.113.N/24,"
	// N is the number of the machine. SSH arrives at the first address. want is "BIND ADVERTISE" of machine 2, or an error.
	for _, c := range []struct{ name, addresses, route, translated, existing, network, blocked, want string }{
		{name: "bridges", addresses: public + "docker0 172.17.0.1/16,br-12ab 172.18.0.N/16", want: "(203.0.113.2 )"},
		{name: "anchor only", addresses: public + "eth0 10.19.0.N/16", want: "(203.0.113.2 )"},
		{name: "anchor and network", addresses: public + "eth0 10.19.0.N/16,eth1 10.114.0.N/20", want: "(10.114.0.2 )"},
		{name: "routed", addresses: public + "eth1 10.0.N.5/32", route: "10.0.0.0/16 via 10.0.0.1 dev eth1", want: "(10.0.2.5 )"},
		{name: "overlay", addresses: public + "tailscale0 100.10N.0.1/32", want: "(100.102.0.1 )"},
		{name: "overlay and network", addresses: public + "tailscale0 100.10N.0.1/32,eth1 192.168.0.N/24", want: "(192.168.0.2 )"},
		{name: "equal addresses", addresses: "eth0 10.0.2.15/24,eth1 10.9.0.N/24", want: "(10.9.0.2 )"},
		{name: "only equal addresses", addresses: "eth0 10.0.2.15/24", want: "other machines cannot use"},
		{name: "zones", addresses: "eth0 172.31.N.9/24,docker0 172.17.0.1/16", translated: "203.0.113.N", want: "(172.31.2.9 )"},
		{name: "single addresses", addresses: "eth0 10.128.0.N/32", translated: "203.0.113.N", want: "(10.128.0.2 )"},
		{name: "another zone", addresses: "eth0 172.31.N.9/24", translated: "203.0.113.N", existing: "172.31.9.9", want: "(172.31.2.9 )"},
		{name: "translated cluster", addresses: "eth0 172.31.N.9/24", translated: "203.0.113.N", existing: "203.0.113.9", want: "(172.31.2.9 203.0.113.2)"},
		{name: "unrouted", addresses: "eth0 2001:db8:N::1/64,eth0 100.65.0.N/32", want: "(2001:db8:2::1 )"},
		{name: "Tailscale is named", addresses: public + "tailscale0 100.10N.0.1/32", want: "100.64.0.0/10. That is Tailscale"},
		{name: "one of two works", addresses: "eth0 10.1.0.N/24,eth1 10.2.0.N/24", blocked: "10.1.0.1", want: "(10.2.0.2 )"},
		{name: "translated", blocked: "172.31.1.9", addresses: "eth0 172.31.N.9/24", translated: "203.0.113.N", want: "(172.31.2.9 203.0.113.2)"},
		{name: "IPv6", addresses: "eth0 2001:db8:N::1/64", want: "(2001:db8:2::1 )"},
		{name: "mixed", addresses: "eth0 2001:db8:N::1/64", existing: "203.0.113.9", want: "cannot mix"},
		{name: "ambiguous", addresses: "eth0 10.1.0.N/24,eth1 10.2.0.N/24", want: "several private networks"},
		{name: "chosen", addresses: "eth0 10.1.0.N/24,eth1 10.2.0.N/24", network: "10.2.0.0/16", want: "(10.2.0.2 )"},
		{name: "chosen but absent", addresses: "eth0 10.1.0.N/24", network: "10.2.0.0/16", want: "no address in"},
		{name: "as the cluster", addresses: "eth0 10.1.0.N/24,eth1 10.2.0.N/24", existing: "10.2.0.9", want: "(10.2.0.2 )"},
		{name: "public cluster", addresses: public + "eth1 10.2.0.N/24", existing: "203.0.113.9", want: "(203.0.113.2 )"},
		{name: "not attached", addresses: "eth0 203.0.113.N/24", existing: "10.2.0.9", want: "not in the private network"},
		{name: "loopback cluster", addresses: "eth0 10.1.0.N/24", existing: "127.0.0.1", want: "loopback"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var added []*machine
			for _, number := range []string{"1", "2"} {
				m := &machine{host: parseHosts("h" + number)[0], facts: map[string][]string{"route": {c.route}}}
				for address := range strings.SplitSeq(strings.ReplaceAll(c.addresses, "N", number), ",") {
					m.facts["address"] = append(m.facts["address"], "2: "+strings.Replace(address, " ", " inet ", 1))
				}
				m.sshLocal = m.listAddresses()[0].Addr()
				m.sshPublic, _ = netip.ParseAddr(strings.ReplaceAll(c.translated, "N", number))
				added = append(added, m)
			}
			p := &addPlan{machines: added}
			if c.existing != "" {
				p.seed = new(machine)
				p.state.Nodes = []apitype.NodeStatus{{Address: c.existing + ":7401"}}
			}
			network, _ := netip.ParsePrefix(c.network)
			withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
				f.blocked = []string{c.blocked}
				err := f.operator.chooseNetwork(t.Context(), p, network)
				got := fmt.Sprintf("(%s %s) %v", added[1].node.Bind, added[1].node.Advertise, p.networkNotes)
				if err != nil {
					got = err.Error()
				}
				wantText(t, got, c.want)
			})
		})
	}
}

func TestNetworkChangesOnlyAFirstNodeThatIsAlone(t *testing.T) {
	for _, c := range []struct {
		first, second, want string
		trees               int
	}{
		{"h1", "h1 h2", "10.0.0.1 10.0.0.1", 0},
		{"h1", "h2", "10.0.0.1 10.0.0.1", 0},
		{"h1", "h1", "0.0.0.0 10.0.0.1", 1}, // its published ports stay public
		{"h1", "h2", "203.0.113.1", 1},
		{"h1 h2", "h1 h3", "203.0.113.1", 0},
	} {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			_, err := f.operator.Add(t.Context(), Cluster{}, AddOptions{Hosts: parseHosts(c.first), Network: netip.MustParsePrefix("203.0.113.0/24")})
			wantSuccess(t, err)
			f.trees = make([]apitype.TreeStatus, c.trees)
			for range 2 {
				f.changes = nil
				options := AddOptions{Hosts: parseHosts(c.second), Network: netip.MustParsePrefix("10.0.0.0/24")}
				_, err = f.operator.Add(t.Context(), Cluster{ID: "c-1", Hosts: parseHosts(c.first)}, options)
				wantSuccess(t, err)
				wantText(t, f.machines[0].node.Bind+" "+f.machines[0].node.Advertise, c.want)
			}
			f.wantChanges("")
		})
	}
}
