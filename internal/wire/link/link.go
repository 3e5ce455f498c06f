package link

import (
	"time"

	"github.com/selfware/selfware/internal/base/lineage"
	"github.com/selfware/selfware/tree"
)

// Limits of a session.
const (
	// MaxFrame is the maximum size of one encoded Up or Down.
	MaxFrame = 64 << 20
	// MaxEvents is the maximum number of events in one Up. Further events go into the next Up.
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
	Profile string `cbor:"profile" json:"profile"` // profile of its timeouts; the leader sees patient as cloud
	Version string `cbor:"version" json:"version"`
}

// Life is a run of a child that a node has.
type Life struct {
	tree.Ref
	PID int  `cbor:"pid"`
	Up  bool `cbor:"up"`
	// NotReady is why a life that is up fails its readiness check. The process table sets it for a new
	// agent. A Hello leaves it empty, because the leader receives readiness in events.
	NotReady string `cbor:"not_ready,omitempty"`
}

// Hello begins a session.
type Hello struct {
	Node  Node   `cbor:"node"`
	Lives []Life `cbor:"lives"`
	// Held lists the digests of the orders that the node already has, which need not be sent again.
	Held []uint64 `cbor:"held,omitempty"`
	// Level is the newest level of the replicated state that the node's build knows (fsm.MaxLevel).
	Level int `cbor:"level,omitempty"`
	// Hold asks the leader to stay below this level until an operator allows it.
	Hold int `cbor:"hold,omitempty"`
	// Lineage distinguishes a copy of the node's data dir from the original.
	Lineage lineage.Lineage `cbor:"lineage,omitzero"`
	// Reported lists earlier starts of the node (Node.Boot) whose agent shut down cleanly, after the
	// leader had acknowledged every restart that the agent made while it was disconnected.
	Reported []string `cbor:"reported,omitempty"`
	// Key is the node's public key. Ephemeral is a public key whose private key exists only in the
	// memory of this start of the node.
	Key       []byte `cbor:"key,omitempty"`
	Ephemeral []byte `cbor:"ephemeral,omitempty"`
}

// Keys is the part of the cluster's keys that a node receives (package keys). It has everything that the
// node needs to communicate with other nodes, and nothing that decrypts a secret. A worker node gets
// neither Tokens nor API.
type Keys struct {
	Version uint64 `cbor:"version" json:"version"`
	// Tokens are the join tokens, the current token first. Gossip may still use the older tokens.
	Tokens []string `cbor:"tokens" json:"tokens"`
	// CA has the certificates of the cluster's CA, the newest first. Cert is the node's certificate for
	// the cluster port, and API is its certificate for the API. All are in DER.
	CA   [][]byte `cbor:"ca" json:"ca"`
	Cert []byte   `cbor:"cert" json:"cert"`
	API  []byte   `cbor:"api" json:"api"`
}

// Up is one message from an agent to the leader. Hello is set in the first message of a session.
type Up struct {
	Hello *Hello `cbor:"hello,omitempty"`
	// Seq is the number of the last event in Events. An agent numbers its events from 1, in the order in
	// which they happened.
	Seq    uint64            `cbor:"seq"`
	Events []tree.ChildEvent `cbor:"events,omitempty"`
	// Obeyed is true if the agent has carried out a Full Down, and has now sent all events from before
	// it. The local restart limits that the agent received earlier no longer apply.
	Obeyed bool `cbor:"obeyed,omitempty"`
	// Ports is nil if there is no news about ports.
	Ports *PortsUp `cbor:"ports,omitempty"`
	// Pong answers Down.Ping.
	Pong uint64 `cbor:"pong,omitempty"`
	// Applied is the last log entry that the node's replica has applied, 0 if it has no replica.
	Applied uint64 `cbor:"applied,omitempty"`
	// Campaigns is true if the node's raft configuration lists the node as a voter. That configuration
	// may be out of date.
	Campaigns bool `cbor:"campaigns,omitempty"`
	// Stops is true if the node is shutting down and is stopping its children. Nothing more may start
	// there, and each child may start elsewhere as soon as it has exited. Bye follows.
	Stops bool `cbor:"stops,omitempty"`
	// Bye is true if the agent is exiting on purpose, and its children have exited.
	Bye bool `cbor:"bye,omitempty"`
	// Holds, with Bye, is true if some child could not be stopped and may still be running.
	Holds bool `cbor:"holds,omitempty"`
	// Returns, with Bye, is true in an upgrade: another agent follows at once, and the children keep
	// running in the meantime.
	Returns bool `cbor:"returns,omitempty"`
	// Renew asks to renew the lease. It is the agent's clock when it sent the message, in nanoseconds
	// since its machine booted. The leader only sends the value back, in Down.Grant.
	Renew int64 `cbor:"renew,omitempty"`
	// Sum is the hash of the node's replica at the last checksum entry.
	Sum *Sum `cbor:"sum,omitempty"`
	// Health is the health of the node. It is sent once in each session, and when it has changed.
	Health *Health `cbor:"health,omitempty"`
	// Replica compares the node's replica with the majority. It is sent when it has changed.
	Replica *Replica `cbor:"replica,omitempty"`
	// Keys is the version of the cluster's keys that the node uses. 0 asks for the keys.
	Keys uint64 `cbor:"keys,omitempty"`
	// Envelope is the state key, for a leader that has started since the keys were locked.
	Envelope []byte `cbor:"envelope,omitempty"`
}

// Order is a tree.Order for an agent. An agent does not know cluster time, so Delay is the time that
// remained of the back-off when the leader sent the order.
type Order struct {
	tree.Order
	Delay time.Duration `cbor:"delay,omitempty"`
	// Digest identifies this exact order in Hello.Held. If it is 0, the order must be sent in each
	// session.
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
	// Full is true if Orders, together with Kept, is the complete list for the node and replaces all
	// earlier orders.
	Full   bool       `cbor:"full,omitempty"`
	Orders []Order    `cbor:"orders,omitempty"`
	Drop   []tree.Ref `cbor:"drop,omitempty"` // orders that are withdrawn
	// Kept, with Full, lists the digests in Hello.Held whose orders are still valid. Orders leaves them
	// out.
	Kept []uint64 `cbor:"kept,omitempty"`
	// Secrets holds each secret that Orders refers to, once.
	Secrets []Secret `cbor:"secrets,omitempty"`
	// Ports is nil if there is no news about ports.
	Ports *PortsDown `cbor:"ports,omitempty"`
	// Ack says that the events up to this Seq are committed.
	Ack  uint64 `cbor:"ack,omitempty"`
	Ping uint64 `cbor:"ping,omitempty"`
	// Grant answers Up.Renew with the same value, and the lease counts from that time. The leader sends
	// it only if it has verified, after receiving Renew, that it is still the leader.
	Grant int64 `cbor:"grant,omitempty"`
	// Redirect is true if the sender is not the leader. Leader is then the leader's address, if it is
	// known.
	Redirect bool   `cbor:"redirect,omitempty"`
	Leader   string `cbor:"leader,omitempty"`
	// Refused ends the session, and is the reason why the node may not join. Left is true if the node
	// has left the cluster for good, and must stop. Copy is true if its data dir is a copy of the data
	// dir of another running node.
	Refused string `cbor:"refused,omitempty"`
	Left    bool   `cbor:"left,omitempty"`
	Copy    bool   `cbor:"copy,omitempty"`
	// Keys are new keys for the node. Gone lists the ids of the nodes that have left the cluster; it is
	// sent to nodes without a replica.
	Keys *Keys    `cbor:"keys,omitempty"`
	Gone []string `cbor:"gone,omitempty"`
	// Servers is sent to worker nodes. It has the cluster addresses of the nodes that may lead, by id.
	Servers map[string]string `cbor:"servers,omitempty"`
}

// Link is the agent's side of a session with the leader. Recv blocks. After an error the agent dials
// again.
type Link interface {
	Send(Up) error
	Recv() (Down, error)
	Close() error
}

// Health is the result of a node's checks of its own memory, disk and clock. The zero value is healthy.
type Health struct {
	Level HealthLevel `cbor:"level" json:"level"`
	// Reason says what is wrong. It is empty if the node is healthy.
	Reason string `cbor:"reason" json:"reason"`
}

// HealthLevel is the health of a node.
type HealthLevel uint8

// A degraded node gets new children only if no other node fits. An unhealthy node has an open circuit,
// which keeps new children off it.
const (
	HealthWell HealthLevel = iota
	HealthDegraded
	HealthUnhealthy
)

var healthNames = [...]string{"healthy", "degraded", "unhealthy"}

func (l HealthLevel) String() string { return healthNames[min(int(l), len(healthNames)-1)] }

// Sum is the hash of a replica's state after a checksum entry in the log.
type Sum struct {
	Index uint64 `cbor:"1,keyasint"`
	Hash  string `cbor:"2,keyasint"` // SHA-256, hex
	// Form names the encoding that was hashed. Hashes with different forms cannot be compared,
	// because versions may encode the same state differently.
	Form string `cbor:"3,keyasint"`
}

// Replica says whether the state of a node's replica matches the majority. The zero value means that it
// has never differed.
type Replica struct {
	// Odd is true if the replica differs now. It is not used until it has a new copy of the state.
	Odd bool `cbor:"odd,omitempty"`
	// Says describes for people when and where the replica last differed.
	Says string `cbor:"says,omitempty"`
}
