package link

import (
	"time"

	"github.com/selfware/selfware/link/lineage"
	"github.com/selfware/selfware/tree"
)

// Limits of a session.
const (
	// MaxFrame bounds one encoded Up or Down.
	MaxFrame = 64 << 20
	// MaxEvents is how many events one Up may have. The next one has more.
	MaxEvents = 4096
)

// Node describes a node, at the beginning of its session.
type Node struct {
	ID   string `cbor:"id" json:"id"`
	Name string `cbor:"name" json:"name"`
	// Boot names this start of the agent. BootSeq is greater for each later start.
	Boot    string            `cbor:"boot" json:"boot"`
	BootSeq uint64            `cbor:"boot_seq" json:"boot_seq"`
	Address string            `cbor:"address" json:"address"` // cluster address, host:port
	API     string            `cbor:"api" json:"api"`         // API address, host:port
	Gossip  string            `cbor:"gossip" json:"gossip"`
	Labels  map[string]string `cbor:"labels" json:"labels,omitempty"`
	// CPU in thousandths of a core, Memory in bytes.
	CPU     int64  `cbor:"cpu" json:"cpu"`
	Memory  int64  `cbor:"memory" json:"memory"`
	Profile string `cbor:"profile" json:"profile"` // of its times; the same on all nodes
	Version string `cbor:"version" json:"version"`
}

// Life is a run of a child that a node has.
type Life struct {
	tree.Ref
	PID int  `cbor:"pid"`
	Up  bool `cbor:"up"`
}

// Hello begins a session.
type Hello struct {
	Node  Node   `cbor:"node"`
	Lives []Life `cbor:"lives"`
	// Held are the digests of orders that the node has and need not get again.
	Held []uint64 `cbor:"held,omitempty"`
	// Level is the newest level of the replicated state that the node's build knows (fsm.MaxLevel).
	Level int `cbor:"level,omitempty"`
	// Hold asks the leader to stay below this level until an operator allows it.
	Hold int `cbor:"hold,omitempty"`
	// Lineage tells a copy of the node's data dir from the original.
	Lineage lineage.Lineage `cbor:"lineage,omitzero"`
	// Reported lists earlier starts of the node (Node.Boot) whose agent ended in order, after the leader
	// had acknowledged every restart that the agent made while it was disconnected.
	Reported []string `cbor:"reported,omitempty"`
	// Key is the node's public key. Ephemeral is one whose private half is only in the memory of this start.
	Key       []byte `cbor:"key,omitempty"`
	Ephemeral []byte `cbor:"ephemeral,omitempty"`
}

// Keys is what a node gets of the cluster's keys (package keys). It has all that the node needs to
// speak with others, and nothing that opens a secret. A worker node gets neither Tokens nor API.
type Keys struct {
	Version uint64 `cbor:"version" json:"version"`
	// Tokens are join tokens. The first is the present one. Gossip may still use the others.
	Tokens []string `cbor:"tokens" json:"tokens"`
	// CA has the certificates of the cluster's CA, the newest first. Cert is the node's own for the
	// cluster port, and API that for its API. All are in DER.
	CA   [][]byte `cbor:"ca" json:"ca"`
	Cert []byte   `cbor:"cert" json:"cert"`
	API  []byte   `cbor:"api" json:"api"`
}

// Up is one message from an agent to the leader. Hello is set on the first one.
type Up struct {
	Hello *Hello `cbor:"hello,omitempty"`
	// Seq is the number of the last of Events. The events of an agent have numbers from 1 on, in
	// the order in which they happened.
	Seq    uint64            `cbor:"seq"`
	Events []tree.ChildEvent `cbor:"events,omitempty"`
	// Obeyed: the agent has followed a Full Down, and has now sent all events from before it. So
	// local budgets that it got earlier do not count any more.
	Obeyed bool `cbor:"obeyed,omitempty"`
	// Ports is nil if there is nothing new to say about them.
	Ports *PortsUp `cbor:"ports,omitempty"`
	// Pong answers Down.Ping.
	Pong uint64 `cbor:"pong,omitempty"`
	// Applied is the last log entry that the node's replica has applied, 0 if it has no replica.
	Applied uint64 `cbor:"applied,omitempty"`
	// Campaigns: the raft of the node believes that the node is a voter. That may be wrong.
	Campaigns bool `cbor:"campaigns,omitempty"`
	// Stops: the node stops, and its children are ending now. So nothing more is to start there, and
	// each child may start elsewhere as soon as it has ended. Bye follows.
	Stops bool `cbor:"stops,omitempty"`
	// Bye: the agent ends on purpose, and its children have ended.
	Bye bool `cbor:"bye,omitempty"`
	// Holds, with Bye: some child could not be stopped, and may still run.
	Holds bool `cbor:"holds,omitempty"`
	// Returns, with Bye: another agent follows at once, and the children go on meanwhile. That is
	// an upgrade.
	Returns bool `cbor:"returns,omitempty"`
	// Renew asks for the lease. It is the agent's clock when it sent this, in nanoseconds since its
	// machine booted. The leader only sends it back, in Down.Grant.
	Renew int64 `cbor:"renew,omitempty"`
	// Sum is the hash of the node's replica at the last checksum entry.
	Sum *Sum `cbor:"sum,omitempty"`
	// Health is the health of the node. It is sent once in each session, and when it has changed.
	Health *Health `cbor:"health,omitempty"`
	// Replica compares the node's replica with the majority. It is sent when it has changed.
	Replica *Replica `cbor:"replica,omitempty"`
	// Keys is the version of the cluster's keys that the node uses; 0: it wants them.
	Keys uint64 `cbor:"keys,omitempty"`
	// Envelope is the state key, for a leader that has started since the keys were locked.
	Envelope []byte `cbor:"envelope,omitempty"`
}

// Order is a tree.Order for an agent. An agent does not know cluster time, so Delay is the rest of
// the back-off when the leader sent the order.
type Order struct {
	tree.Order
	Delay time.Duration `cbor:"delay,omitempty"`
	// Digest names this very order in Hello.Held; 0: it must be sent in each session.
	Digest uint64 `cbor:"digest,omitempty"`
}

// Secret is the value of a secret.
type Secret struct {
	Name  string `cbor:"name"`
	Value []byte `cbor:"value"`
}

// Down is one message from the leader to an agent.
type Down struct {
	Term  uint64 `cbor:"term"`
	Index uint64 `cbor:"index"`
	// Full: Orders has all orders of the node, and replaces earlier ones.
	Full   bool       `cbor:"full,omitempty"`
	Orders []Order    `cbor:"orders,omitempty"`
	Drop   []tree.Ref `cbor:"drop,omitempty"` // orders that do not hold any more
	// Kept, with Full, are those of Hello.Held that still hold. Orders leaves them out.
	Kept []uint64 `cbor:"kept,omitempty"`
	// Secrets are those that Orders name, each once.
	Secrets []Secret `cbor:"secrets,omitempty"`
	// Ports is nil if there is nothing new to say about them.
	Ports *PortsDown `cbor:"ports,omitempty"`
	// Ack: events up to this Seq are committed.
	Ack  uint64 `cbor:"ack,omitempty"`
	Ping uint64 `cbor:"ping,omitempty"`
	// Grant answers Up.Renew, with the same value: the lease counts from that time. After it had
	// received Renew, the leader has verified that it still leads.
	Grant int64 `cbor:"grant,omitempty"`
	// Redirect: this node is not the leader. Leader is the address of the leader, if it is known.
	Redirect bool   `cbor:"redirect,omitempty"`
	Leader   string `cbor:"leader,omitempty"`
	// Refused ends the session. It is the reason why the node may not join. Left: the node has left
	// the cluster for good, and must stop. Copy: its data dir is a copy of another node's, which runs.
	Refused string `cbor:"refused,omitempty"`
	Left    bool   `cbor:"left,omitempty"`
	Copy    bool   `cbor:"copy,omitempty"`
	// Keys are new keys for the node. Gone are the ids of nodes that have left the cluster, for a node
	// without a replica.
	Keys *Keys    `cbor:"keys,omitempty"`
	Gone []string `cbor:"gone,omitempty"`
	// Servers are the cluster addresses of the nodes that may lead, by id, for a worker node.
	Servers map[string]string `cbor:"servers,omitempty"`
}

// Link is a session with the leader, for the agent. Recv blocks. After an error the agent dials
// again.
type Link interface {
	Send(Up) error
	Recv() (Down, error)
	Close() error
}
