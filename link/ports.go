package link

import "github.com/selfware/selfware/tree"

// Address is an address of the cluster. Unless it is Wanted, nothing is to run behind it.
type Address struct {
	tree.Address
	Wanted bool `cbor:"wanted,omitempty"`
}

// Addresses are all of a cluster. Equal lists have the same Sum; that of an empty one is empty.
type Addresses struct {
	Sum  string    `cbor:"sum,omitempty"`
	List []Address `cbor:"list,omitempty"`
}

// Backend is a run behind an address. Gate is the host:port of its node's relay; empty if the leader has not
// heard it yet.
type Backend struct {
	tree.Backend
	Gate string `cbor:"gate,omitempty"`
}

// Absent has the ids of the nodes that are lost, and of those that have left for good.
type Absent struct {
	Lost []string `cbor:"lost,omitempty"`
	Gone []string `cbor:"gone,omitempty"`
}

// PortsDown is what the leader tells a node about ports. Each part that is there replaces the former one.
type PortsDown struct {
	Addresses *Addresses `cbor:"addresses,omitempty"`
	// Routes has what is behind the addresses that the node follows, by their IDs.
	Routes map[string][]Backend `cbor:"routes,omitempty"`
	Absent *Absent              `cbor:"absent,omitempty"`
}

// Merge adds a later message.
func (d *PortsDown) Merge(later PortsDown) {
	if later.Addresses != nil {
		d.Addresses = later.Addresses
	}
	if later.Absent != nil {
		d.Absent = later.Absent
	}
	for id, route := range later.Routes {
		if d.Routes == nil {
			d.Routes = make(map[string][]Backend)
		}
		d.Routes[id] = route
	}
}

// PortsUp is what a node tells the leader about ports: with its Hello, and when it has changed.
type PortsUp struct {
	// Seq grows within a session, so that one which is repeated does not undo a later one.
	Seq uint64 `cbor:"seq,omitempty"`
	// Sum is that of the addresses which it knows.
	Sum string `cbor:"sum,omitempty"`
	// Gate is the host:port of its relay.
	Gate string `cbor:"gate,omitempty"`
	// Follow are the IDs of the addresses whose routes it wants.
	Follow []string `cbor:"follow,omitempty"`
}
