package fsm

import (
	"bytes"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file stores the keys of the cluster; secret.go stores the secrets of its programs. Both are
// encrypted with the state key (package keys). The state holds the state key only in envelopes, one for
// each node, which only that node can open. So a snapshot or a copy of the log reveals nothing.

// Sealed is a value that is encrypted with a state key.
type Sealed struct {
	Name string `cbor:"1,keyasint"`
	// Version is the log index of its last change. Key is the version of the state key.
	Version uint64 `cbor:"2,keyasint"`
	Key     uint64 `cbor:"3,keyasint"`
	Data    []byte `cbor:"4,keyasint"`
}

// Keys are the keys of the cluster.
type Keys struct {
	// Version grows with each change, and is 0 if there are no keys yet. State is the version of the
	// state key.
	Version uint64 `cbor:"1,keyasint,omitempty"`
	State   uint64 `cbor:"6,keyasint,omitempty"`
	// CA has the certificates of the cluster's CA in DER, the newest first.
	CA [][]byte `cbor:"2,keyasint,omitempty"`
	// Sealed has the private key of the CA, the join token, and earlier state keys.
	Sealed []Sealed `cbor:"3,keyasint,omitempty"`
	// Recovery is the public key of the recovery code. Envelope is the state key, encrypted to that
	// public key.
	Recovery []byte `cbor:"4,keyasint,omitempty"`
	Envelope []byte `cbor:"5,keyasint,omitempty"`
	// Locked is true if the envelopes of nodes are encrypted to keys that are stored on no disk.
	Locked bool `cbor:"7,keyasint,omitempty"`
}

// Recipient returns the public key to which the node's envelope must be encrypted.
func (k *Keys) Recipient(n *Node) []byte {
	if k.Locked {
		return n.Ephemeral
	}
	return n.Key
}

// Has reports whether k.Sealed contains a value with this name.
func (k *Keys) Has(name string) bool {
	return slices.ContainsFunc(k.Sealed, func(s Sealed) bool { return s.Name == name })
}

// Envelope is the state key, encrypted for a node.
type Envelope struct {
	Node string `cbor:"1,keyasint"` // id
	// Key and Ephemeral are the node's public keys. Data is encrypted to the key that Keys.Recipient
	// selects.
	Key       []byte `cbor:"2,keyasint"`
	Ephemeral []byte `cbor:"4,keyasint,omitempty"`
	Data      []byte `cbor:"3,keyasint"`
}

// KeysChange replaces the keys, or adds envelopes for the current state key. It takes effect only if the
// keys still have the version From.
type KeysChange struct {
	From      uint64     `cbor:"1,keyasint"`
	Next      *Keys      `cbor:"2,keyasint,omitempty"`
	Envelopes []Envelope `cbor:"3,keyasint,omitempty"`
}

// Keys returns the keys of the cluster. The caller must not change them.
func (v View) Keys() *Keys { return &v.s.keys }

func (s *state) changeKeys(c *KeysChange, by string) Result {
	if c.From != s.keys.Version || c.Next != nil && c.Next.Version <= c.From {
		return Result{Err: tree.ErrStale}
	}
	if c.Next != nil {
		what := "keys.recovery"
		if c.Next.State != s.keys.State {
			what = "keys.new"
			s.dropEnvelopes()
			s.access.WorkerTokens = nil
		}
		switch {
		case c.Next.Locked && !s.keys.Locked:
			what = "keys.lock"
		case s.keys.Locked && !c.Next.Locked:
			what = "keys.lock.off"
		}
		s.keys = *c.Next
		if by != "" {
			s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage(what, plainText(by)))})
		}
	}
	for _, e := range c.Envelopes {
		s.addEnvelope(e)
	}
	return Result{}
}

// addEnvelope stores a node's envelope, unless the node has restarted in the meantime and lost the key
// that opens it.
func (s *state) addEnvelope(e Envelope) {
	n := s.nodes[e.Node]
	if n == nil || n.State == NodeGone || s.keys.Locked && !bytes.Equal(e.Ephemeral, n.Ephemeral) {
		return
	}
	next := *n
	next.Envelope = e.Data
	if len(n.Key) == 0 { // the node joined before the cluster had keys
		next.Key, next.Ephemeral = e.Key, e.Ephemeral
	}
	s.putNode(&next)
}

// LockedOut reports whether a node cannot decrypt the keys because they are locked.
func (v View) LockedOut(id string) bool {
	n := v.s.nodes[id]
	return v.s.keys.Locked && n != nil && len(n.Envelope) == 0
}

// dropEnvelopes removes the envelopes of all nodes, which hold the previous state key.
func (s *state) dropEnvelopes() {
	for _, n := range s.nodes { // order-free: each is changed alone
		next := *n
		next.Envelope = nil
		s.putNode(&next)
	}
}
