package link

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
)

// NamedInstance is an instance of a named pool that has ports. A value is never modified once it is shared.
type NamedInstance struct {
	// Wanted and WasReady are as in Address. Route has the runs of this instance.
	Wanted   bool      `cbor:"wanted,omitempty"`
	WasReady bool      `cbor:"was_ready,omitempty"`
	Route    []Backend `cbor:"route,omitempty"`
	// Addr is where the containers of one node reach the instance. That node's agent sets it for its relay.
	Addr netip.Addr `cbor:"addr,omitzero"`
}

// Equal reports whether two values say the same. Either may be nil.
func (i *NamedInstance) Equal(other *NamedInstance) bool {
	if i == nil || other == nil {
		return i == other
	}
	return i.Wanted == other.Wanted && i.WasReady == other.WasReady && i.Addr == other.Addr && slices.Equal(i.Route, other.Route)
}

// NamedInstances is either all named instances with ports, or the changes to them. They are not in Addresses, because that
// list is always sent whole.
type NamedInstances struct {
	// IsComplete is true if ByPath replaces all earlier entries. Otherwise a nil entry removes an instance.
	IsComplete bool                      `cbor:"complete,omitempty"`
	ByPath     map[string]*NamedInstance `cbor:"by_path,omitempty"`
	// Index is the log index at which an instance was last added or began to accept clients. A change without such an instance leaves it 0.
	// The node returns it in PortsUp.NamedIndex once its relay has the addresses.
	Index uint64 `cbor:"index,omitempty"`
	// LastAddr is the last NamedInstance.Addr that the agent has given out. The relay remembers it for the next agent.
	LastAddr netip.Addr `cbor:"last_addr,omitzero"`
}

// Merge merges a later message into n.
func (n *NamedInstances) Merge(later NamedInstances) {
	n.LastAddr, n.Index = cmp.Or(later.LastAddr, n.LastAddr), cmp.Or(later.Index, n.Index)
	if later.IsComplete {
		n.IsComplete, n.ByPath = true, maps.Clone(later.ByPath)
		return
	}
	for path, instance := range later.ByPath { // order-free: a copy
		switch {
		case instance == nil && n.IsComplete:
			delete(n.ByPath, path)
		case n.ByPath == nil:
			n.ByPath = map[string]*NamedInstance{path: instance}
		default:
			n.ByPath[path] = instance
		}
	}
}
