package ssh

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"time"
)

// Resolve returns the addresses of the host, which may be an alias in ssh's configuration. It returns nil if this
// machine cannot resolve the name, as may happen behind a jump host.
func (h Host) Resolve(ctx context.Context) []netip.Addr {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	name := h.name
	config, _ := h.newProcess(ctx, []string{"-G"}).Output() // without it, the name is used as it is
	for line := range strings.Lines(string(config)) {
		if value, ok := strings.CutPrefix(line, "hostname "); ok {
			name = strings.TrimSpace(value)
		}
	}
	addresses, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", name)
	for i, address := range addresses {
		addresses[i] = address.Unmap()
	}
	return addresses
}
