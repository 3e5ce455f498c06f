package mux

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
)

// Purpose says what a connection is for.
type Purpose byte

// The purposes. Their numbers are part of the protocol and never change.
const (
	Raft    Purpose = iota + 1 // raft between voters
	Session                    // the stream between a node and the leader
	HTTP                       // requests forwarded between nodes
	Join                       // a new node that wants to join, or a probe of the port
	API                        // an API client that a worker node forwards without authenticating it
	Relay                      // between relays, on a port of their own
	Store                      // HTTP to the store that has a node's shipped files and volumes
	Mirror                     // HTTP from a node with mirrored volumes to the leader
)

var purposeNames = [...]string{Raft: "raft", Session: "session", HTTP: "http", Join: "join", API: "api", Relay: "relay", Store: "store", Mirror: "mirror"}

// workerMayDial and workerMayServe report whether a worker node may open, or accept, a connection for p.
func (p Purpose) workerMayDial() bool {
	return p != Raft && p != HTTP && p.validate() == nil
}

func (p Purpose) workerMayServe() bool { return p == HTTP || p == Join || p == Relay || p == Store }

func (p Purpose) String() string {
	if p.validate() != nil {
		return fmt.Sprintf("purpose(%d)", byte(p))
	}
	return purposeNames[p]
}

func (p Purpose) validate() error {
	if p < Raft || p > Mirror {
		return fmt.Errorf("unknown purpose %d", byte(p))
	}
	return nil
}

// Identity identifies a node and proves that it belongs to the cluster.
type Identity struct {
	ClusterID string // 1 to 64 printable ASCII characters
	NodeID    string // likewise; a joining node uses its own fresh id
	Key       []byte // the cluster key, 32 bytes
	Start     Start  // of this process; zero if it is not a node
}

// Validate reports what is wrong with the identity, without showing the key.
func (id Identity) Validate() error {
	err := errors.Join(checkID("cluster id", id.ClusterID), checkID("node id", id.NodeID))
	if len(id.Key) != keySize {
		err = errors.Join(err, fmt.Errorf("cluster key must have %d bytes, not %d", keySize, len(id.Key)))
	}
	return err
}

// String names the identity and hides the key.
func (id Identity) String() string { return id.NodeID + " of cluster " + id.ClusterID }

// LogValue keeps the key out of logs.
func (id Identity) LogValue() slog.Value { return slog.StringValue(id.String()) }

// NewKey makes a random cluster key.
func NewKey() []byte {
	key := make([]byte, keySize)
	rand.Read(key) // never fails: crypto/rand exits the process instead
	return key
}
