package netmap

// Faults is what a node reports about its containers' network for the list of problems. Nodes of different versions exchange
// it, so the field names must not change.
type Faults struct {
	// Machine says why containers may not reach the outside.
	Machine string `json:",omitempty"`
	// Mesh says why containers cannot reach other nodes directly. NoWireGuard is true if the reason is a lack of WireGuard.
	Mesh        string `json:",omitempty"`
	NoWireGuard bool   `json:",omitempty"`
	// Unreachable has the peers from which no packet arrives.
	Unreachable []UnreachablePeer `json:",omitempty"`
	// Stranded has the paths of the containers whose addresses are not in the node's block.
	Stranded []string `json:",omitempty"`
}

// UnreachablePeer is the id of a node, and the UDP port of its WireGuard.
type UnreachablePeer struct {
	ID   string
	Port uint16
}
