//go:build mirrorlab

package tunnel

import (
	"net/netip"

	"github.com/selfware/selfware/internal/mirror/record"
)

// Check returns nil, because direct connections need nothing.
func Check() error { return nil }

// AddressOf returns the address of a host's machine.
func AddressOf(host record.Host) netip.Addr {
	endpoint, _ := netip.ParseAddrPort(host.Endpoint) // DRBD refuses an invalid address
	return endpoint.Addr()
}

// Apply does nothing.
func Apply(Key, record.Host, []record.Host) error { return nil }

// Remove does nothing.
func Remove() error { return nil }
