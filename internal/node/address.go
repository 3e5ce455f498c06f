package node

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"
)

// addressCheckInterval is how often the node checks whether its advertised address is still valid.
const addressCheckInterval = 10 * time.Second

// watchAddress returns an error when the advertised address no longer belongs to this node in two checks
// in a row. That happens if the name in Advertise resolves to another address, or if the address that
// was found at the start is gone from the machine. The keeper then starts another agent, which uses the
// new address. On an embedded node, which has no keeper, watchAddress never fails.
func (n *Node) watchAddress(ctx context.Context) error {
	host, _, _ := net.SplitHostPort(n.self.Address)
	tick := time.NewTicker(addressCheckInterval)
	defer tick.Stop()
	for gone := 0; gone < 2; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		if n.keeper == nil || n.settings.isStillReachableAt(host) {
			gone = 0
		} else {
			gone++
		}
	}
	return fmt.Errorf("other nodes can no longer reach this node at %s: restarting with its new address", host)
}

// isStillReachableAt reports whether other nodes can still reach this node at host. If that cannot be
// determined, it returns true.
func (s Settings) isStillReachableAt(host string) bool {
	ip := net.ParseIP(host)
	if now, err := s.advertisedIP(); err != nil || now == host {
		return true
	}
	if s.Advertise != "" {
		ips, err := net.LookupIP(s.Advertise)
		return err != nil || slices.ContainsFunc(ips, ip.Equal)
	}
	ips, err := OwnAddresses()
	return err != nil || slices.ContainsFunc(ips, ip.Equal)
}
