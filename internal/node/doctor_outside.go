package node

import (
	"net/netip"
	"slices"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/network/nodenet"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/server/outside"
	"github.com/selfware/selfware/internal/wire/link"
)

// examineOutside returns a report with only the findings about traffic from and to the internet.
func (n *Node) examineOutside() doctor.Report {
	m := outside.Machine{HasOnlyIPv6: nodenet.HasOnlyIPv6()}
	m.Bind, _ = netip.ParseAddr(n.settings.Bind)
	ips, _ := OwnAddresses() // without addresses, there is no finding about them
	for _, ip := range ips {
		address, _ := netip.AddrFromSlice(ip)
		m.Addresses = append(m.Addresses, address.Unmap())
	}
	m.HasPublishedPorts = n.ports != nil && slices.ContainsFunc(n.ports.Addresses(), func(a link.Address) bool { return a.Publish != 0 })
	m.CanRunImages = n.runner != nil && n.runner.Check(runner.Spec{Container: new(oci.Container)}) == nil
	r := doctor.Machine{}.Begin()
	r.Node, r.Version, r.Findings, r.Ended = n.self.Name, n.self.Version, m.Examine(), r.Began
	return r
}
