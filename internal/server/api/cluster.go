package api

import (
	"context"
	"net"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// Cluster is the part of package cluster that the API uses; *cluster.Node implements it.
type Cluster interface {
	// Machine returns this node's replica. Watch returns a channel that is closed when the replica next
	// changes.
	Machine() *fsm.Machine
	Watch() <-chan struct{}
	// Leader returns the leader, as far as this node knows. Leads is true if this node leads
	// and serves requests.
	Leader() (id, addr string)
	Leads() bool
	Term() uint64
	// Now returns the cluster time on the leader, and the time of the last log entry on other nodes.
	Now() time.Duration
	// Ages returns the time since the last log entry, and since the last contact with a leader.
	Ages() (entry, leader time.Duration)
	// Left returns a channel that is closed when this node has been removed from the cluster.
	Left() <-chan struct{}

	// Members returns the nodes that gossip knows.
	Members() []gossip.Member
	// Unheard returns the ids of the nodes that this node, as leader, has no contact with.
	Unheard() []string
	// WentBack returns the ids of the lost nodes whose data dirs have gone back in time.
	WentBack() []string
	// Differed describes, by node id, the last time that a replica differed from the majority.
	Differed() map[string]string
	// NoMajority returns an error while no decisions are made because the replicas differ.
	NoMajority() error

	Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error)
	Verify(ctx context.Context) error
	Transfer(ctx context.Context, to string) error
	Leave(ctx context.Context, node, request string) error
	// LeaveAndLose is like Leave, but also gives up the volumes in lose.
	LeaveAndLose(ctx context.Context, node, request string, lose []string) error
	SaveSnapshot(ctx context.Context) ([]byte, error)
	RestoreSnapshot(ctx context.Context, data []byte) error

	// HTTP returns the listener for requests that other nodes forward, and DialHTTP connects to that
	// listener on another node. Both ends have proven that they belong to this cluster.
	HTTP() net.Listener
	DialHTTP(ctx context.Context, node, addr string) (net.Conn, error)

	Secrets
	Keys
	Levels
	Workers
}

// Secrets is the part of Cluster that encrypts and decrypts values.
type Secrets interface {
	// SetSecret encrypts the new value of a secret and submits it with a command. SetSecrets does that for several
	// secrets in one command.
	SetSecret(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error)
	SetSecrets(ctx context.Context, cmd fsm.Command, values map[string][]byte) (fsm.Result, error)
	// EncryptValues replaces the values that a tree file asks to encrypt.
	EncryptValues(ctx context.Context, file *tree.Spec) ([]fsm.SecretChange, error)
	// RestoreWithSecrets restores the state of another cluster together with its encrypted values.
	RestoreWithSecrets(ctx context.Context, state []byte, secrets map[string][]byte) error

	// SealValue encrypts a value for a command that stores it. OpenValue decrypts such a value, or a secret.
	SealValue(name string, value []byte) (fsm.Sealed, error)
	OpenValue(fsm.Sealed) ([]byte, error)

	// SetNotify encrypts and stores the URL for notifications, and SetHeartbeat the URL for the heartbeat.
	// NotifyURL decrypts either URL.
	SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error)
	SetHeartbeat(ctx context.Context, cmd fsm.Command, url string) (fsm.Result, error)
	NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error)
}
