package relay

import (
	"net/netip"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// This file has what agent and relay say to each other, on a link.Stream. After an upgrade they are of different
// versions, so the names of fields stay.

// Request begins a connection to Config.Control. If it is empty, Reports and Updates follow. Otherwise the
// answer is a Usage for each ID.
type Request struct {
	// Usage asks for all addresses. Check asks for one, and whether it serves.
	Usage bool
	Check string
}

// Usage is how an address is doing on one node.
type Usage struct {
	Open, Held int
	// Listens is where the relay takes its connections of TCP from inside the cluster; empty if it does not.
	Listens string
	// Serves: a connection would find a program that is ready.
	Serves bool
}

// Node is what a relay must know of its node.
type Node struct {
	Cluster, ID string
	// Bind is the address for the gate and for published ports. If it is on loopback, the relays of a cluster
	// share the addresses of their machine.
	Bind netip.Addr
	// Gate is the port that the gate should have. Reserved are those of the node itself.
	Gate     int
	Reserved []int
	// Hold is for ports that have none.
	Hold time.Duration
	// Key is that of the node, as PEM. The others are as in mux.Keys.
	Key, Certificate, Token []byte
	CA                      [][]byte
}

// Run is a process on this node that has ports.
type Run struct {
	tree.Ref
	// Fence is its token if it is exclusive.
	Fence fence.Token
	// Ports all have Listen.
	Ports []tree.Port
	// Checked: it takes connections only while it is Up. Others do as soon as they listen.
	Checked, Up bool
	// Shut: it is about to stop.
	Shut bool
}

// Listens returns where its program listens.
func (r *Run) Listens() (all []sockets.Port) {
	for _, p := range r.Ports {
		for _, network := range p.Protocol.Networks() {
			all = append(all, sockets.Port{Network: network, Number: p.Listen})
		}
	}
	return all
}

// Update is what an agent tells its relay. Each part that is there replaces the former one. The first has Node.
type Update struct {
	Node  *Node
	Ports link.PortsDown
	Runs  *Runs
	// Lease is until when exclusive runs may be heard. It never goes back.
	Lease time.Duration
	// Retire: take no more connections, and end with the last one.
	Retire bool
}

// Runs are all of a node.
type Runs struct{ List []Run }

const heartbeatStep = 2 * time.Second

// Report is what a relay tells its agent: at once, and whenever something of it has changed.
type Report struct {
	// Heartbeat comes instead of all else, when nothing has changed for heartbeatStep.
	Heartbeat bool
	// Known, in the first one, is what earlier agents have told.
	Known *link.PortsDown
	// Lease and Retired are as they were told.
	Lease   time.Duration
	Retired bool
	// Sum is that of the addresses that it serves.
	Sum string
	// Gate is the port on which other relays reach it.
	Gate int
	// Follow are the IDs of the addresses that clients have used.
	Follow []string
	Faults []Fault
	// Drained are the runs that are shut, and may be stopped now.
	Drained []tree.Ref
}

// Fault is an address on which the relay cannot listen.
type Fault struct {
	ID        string
	Published bool
	Why       string
}
