package gossip

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"
	"github.com/hashicorp/memberlist"

	"github.com/selfware/selfware/internal/base/lineage"
)

// Meta describes a node to all others. Encoded, it has at most 512 bytes.
type Meta struct {
	NodeID      string `cbor:"1,keyasint"`           // durable id of the node; filled from Config if empty
	BootID      string `cbor:"2,keyasint"`           // id of the process start; filled from Config if empty
	BootSeq     uint64 `cbor:"3,keyasint"`           // greater for each later start; filled from Config if 0
	Name        string `cbor:"4,keyasint,omitempty"` // for people
	ClusterAddr string `cbor:"5,keyasint,omitempty"` // host:port of raft and sessions (7401)
	APIAddr     string `cbor:"6,keyasint,omitempty"` // host:port of the HTTP API (7402)
	Version     string `cbor:"7,keyasint,omitempty"` // of the program
	Leaving     bool   `cbor:"8,keyasint,omitempty"` // set by Leave
	// Lineage distinguishes a copy of a data dir from the original. Only its first few starts are sent,
	// and no starts if there is no room.
	Lineage lineage.Lineage `cbor:"9,keyasint,omitzero"`
}

// sentBoots is how many starts of a lineage are sent. The second start distinguishes copies.
const sentBoots = 3

// mayShareDataDir reports whether two starts of a node can have happened one after the other on the same
// data dir.
func mayShareDataDir(a, b Meta) bool {
	return !a.Lineage.Lacks(b.BootSeq, b.BootID) || !b.Lineage.Lacks(a.BootSeq, a.BootID)
}

// encode returns m as canonical CBOR. Its size is checked with Leaving set, so that every node is
// able to leave.
func (m Meta) encode() ([]byte, error) {
	m.Lineage = m.Lineage.Short(sentBoots)
	leaving := m
	leaving.Leaving = true
	b, err := encMode.Marshal(leaving)
	if err == nil && len(b) > memberlist.MetaMaxSize {
		m.Lineage, leaving.Lineage = lineage.Lineage{}, lineage.Lineage{}
		b, err = encMode.Marshal(leaving)
	}
	if err != nil || len(b) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("cannot gossip about node %s: its description takes %d bytes of %d (shorten its name or addresses)",
			m.NodeID, len(b), memberlist.MetaMaxSize)
	}
	return encMode.Marshal(m)
}

// decodeMeta decodes the Meta of another node, and checks that it matches the node's gossip name.
func decodeMeta(name string, b []byte) (Meta, error) {
	var m Meta
	if len(b) > memberlist.MetaMaxSize {
		return m, fmt.Errorf("cannot accept node %q: its description takes %d bytes of %d", name, len(b), memberlist.MetaMaxSize)
	}
	if err := decMode.Unmarshal(b, &m); err != nil {
		return m, fmt.Errorf("cannot accept node %q: its description is unreadable: %v", name, err)
	}
	if m.NodeID == "" || gossipName(m.NodeID, m.BootID) != name {
		return m, fmt.Errorf("cannot accept node %q: it describes itself as %q", name, gossipName(m.NodeID, m.BootID))
	}
	return m, nil
}

// gossipName is the name that memberlist knows a node by. It is new for each start of the process,
// for three reasons:
//
//   - A restart is always noticed. If a name comes back within a second, memberlist reports nothing,
//     although the process has lost its state.
//   - A new address takes effect at once. With the old name, memberlist would wait until the old address
//     is dead.
//   - Suspicion of the old process cannot affect the new process.
func gossipName(nodeID, bootID string) string { return nodeID + "." + bootID }

var encMode, decMode = newCBORModes()

// newCBORModes returns a deterministic encoder, and a decoder with low limits because its input comes
// from other nodes.
func newCBORModes() (cbor.EncMode, cbor.DecMode) {
	enc, err := cbor.CoreDetEncOptions().EncMode()
	if err != nil {
		panic(err) // constant options
	}
	dec, err := cbor.DecOptions{MaxNestedLevels: 4, MaxArrayElements: 16, MaxMapPairs: 64}.DecMode()
	if err != nil {
		panic(err) // constant options
	}
	return enc, dec
}
