package control

import (
	"net/netip"
	"testing"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// containerMachine can run containers. It panics if a port of the machine is reserved.
type containerMachine struct{ bareMachine }

func (containerMachine) NetworkOf(ref tree.Ref) string { return "network of " + ref.Path }
func (containerMachine) Serves(tree.Ref) bool          { return true }

var (
	databasePorts = &link.PortsDown{Addresses: &link.Addresses{Sum: "sum", List: []link.Address{
		{Path: "shop/db", Name: "sql", At: 15432, Inside: 5432},
	}}}
	containerOrders = []link.Order{{Program: &tree.Program{Container: new(tree.Container)}}}
)

func TestContainersGetServiceAddresses(t *testing.T) {
	c := New(Config{Machine: containerMachine{}})
	c.sessions[1] = &session{current: true, report: relay.Report{Sum: "sum"}}
	if c.Learn(&link.Down{Ports: databasePorts}); c.Services() != nil {
		t.Fatalf("a node without containers has the services %v", c.Services())
	}
	c.Learn(&link.Down{Orders: containerOrders})
	ip := c.Services()["shop/db"]
	if sent := c.nextUpdate(c.sessions[1]).Services; !netmap.ServiceRange.Contains(ip) || sent == nil || sent.ByPath["shop/db"] != ip {
		t.Fatalf("the database has the address %v, and the relay gets %v", ip, sent)
	}
	if c.MayStart(containerOrders[0].Program) || !c.MayStart(new(tree.Program)) {
		t.Error("exactly the containers must wait until the relay serves them")
	}
	c.sessions[1].report.ServesContainers = true
	if !c.MayStart(containerOrders[0].Program) {
		t.Error("a container waits although the relay serves it")
	}
	for container, want := range map[*tree.Container]string{nil: "127.0.0.1:15432", {HostNetwork: true}: "127.0.0.1:15432", {}: ip.String() + ":5432"} {
		values, err := c.Variables(tree.Ref{}, &tree.Program{Container: container, Uses: map[string]string{"DB": "shop/db"}})
		if err != nil || values["DB"] != want {
			t.Errorf("the container %+v gets %q, %v; want %q", container, values["DB"], err, want)
		}
	}
}

func TestNewAgentKeepsTheServiceAddressesOfTheRelay(t *testing.T) {
	known := netip.MustParseAddr("198.18.0.1") // not the address from the hash, as after a collision
	for name, first := range map[string]*link.Down{"relay first": {}, "leader first": {Ports: databasePorts, Orders: containerOrders}} {
		c := New(Config{Machine: containerMachine{}})
		c.Learn(first)
		c.restoreFromReport(relay.Report{Known: databasePorts, KnownServices: &relay.Services{ByPath: netns.Services{"shop/db": known}}})
		c.Learn(&link.Down{Ports: databasePorts, Orders: containerOrders})
		if got := c.Services()["shop/db"]; got != known {
			t.Errorf("%s: the database has the address %v, want %v", name, got, known)
		}
	}
}

func TestContainerListensInItsOwnNetwork(t *testing.T) {
	ref := tree.Ref{Path: "shop/db", Epoch: 1}
	program := &tree.Program{Container: new(tree.Container), Ports: []tree.Port{databasePorts.Addresses.List[0].Port}}
	want := sockets.Port{Network: "tcp", Number: 5432, Netns: "network of shop/db"}
	values, listens, memo, err := New(Config{Machine: containerMachine{}}).Open(ref, program, fence.Token{})
	if err != nil || values[tree.EnvPort] != "5432" || len(listens) != 1 || listens[0] != want {
		t.Fatalf("got %v, %+v, %v; want %+v", values, listens, err, want)
	}
	next := New(Config{Machine: containerMachine{}})
	next.Adopt(memo, false)
	if got := next.runs[ref.Path].Listens(); len(got) != 1 || got[0] != want {
		t.Errorf("the next agent has %+v, want %+v", got, want)
	}
}
