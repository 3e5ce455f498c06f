package control

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// TestNoAddressGoesToASecondName replaces the agent after every few names. All agents have the same seed, whose first address is
// near the end of the range.
func TestNoAddressGoesToASecondName(t *testing.T) {
	var c *Controller
	var inRelay link.PortsDown
	owners := make(map[netip.Addr]string)
	tell := func(news link.NamedInstances) {
		c.Learn(&link.Down{Ports: &link.PortsDown{Named: news}})
		inRelay.Merge(c.nextUpdate(c.sessions[1]).Ports)
		for path, instance := range inRelay.Named.ByPath {
			if other := owners[instance.Addr]; other != "" && other != path || !netmap.NamedRange.Contains(instance.Addr) {
				t.Fatalf("%s has the address %v of %q", path, instance.Addr, other)
			}
			owners[instance.Addr] = path
		}
	}
	const rooms = 600
	for i := range rooms {
		if i%7 == 0 {
			c = New(Config{Machine: containerMachine{}, Seed: 1<<32 - 300})
			c.sessions[1] = new(session)
			c.restoreFromReport(relay.Report{Known: &inRelay})
			tell(link.NamedInstances{IsComplete: true, ByPath: map[string]*link.NamedInstance{"t/a/stays": {}}})
		}
		room := fmt.Sprint("t/a/room-", i)
		tell(link.NamedInstances{ByPath: map[string]*link.NamedInstance{room: {}}})
		tell(link.NamedInstances{ByPath: map[string]*link.NamedInstance{room: nil}})
	}
	if len(owners) != rooms+1 || len(c.named.byPath) != 1 || len(c.named.inUse) != 1 {
		t.Errorf("%d addresses were given out, and the book has %v", len(owners), c.named.byPath)
	}
}
