package fsm

import (
	"bytes"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file keeps the keys of the cluster; secret.go has the secrets of its programs. All are encrypted
// (package keys): the state has the key to them only in envelopes, one for each node, which nobody but
// that node can open. So a snapshot or a copy of the log gives nothing away.

// Sealed is something that is encrypted with a state key.
type Sealed struct {
	Name string `cbor:"1,keyasint"`
	// Version is the log index of its last change. Key is the version of the state key.
	Version uint64 `cbor:"2,keyasint"`
	Key     uint64 `cbor:"3,keyasint"`
	Data    []byte `cbor:"4,keyasint"`
}

// Keys are the keys of the cluster.
type Keys struct {
	// Version grows with each change; 0: there are none yet. State is the version of the state key.
	Version uint64 `cbor:"1,keyasint,omitempty"`
	State   uint64 `cbor:"6,keyasint,omitempty"`
	// CA has the certificates of the cluster's CA in DER, the newest first.
	CA [][]byte `cbor:"2,keyasint,omitempty"`
	// Sealed has the private key of the CA, the join token, and earlier state keys.
	Sealed []Sealed `cbor:"3,keyasint,omitempty"`
	// Recovery is the public half of the recovery code, and Envelope the state key for it.
	Recovery []byte `cbor:"4,keyasint,omitempty"`
	Envelope []byte `cbor:"5,keyasint,omitempty"`
	// Locked: the envelopes of nodes are for keys that are on no disk.
	Locked bool `cbor:"7,keyasint,omitempty"`
}

// Recipient returns the public key of a node that its envelope must be for.
func (k *Keys) Recipient(n *Node) []byte {
	if k.Locked {
		return n.Ephemeral
	}
	return n.Key
}

// Has tells whether something of this name is among what is encrypted.
func (k *Keys) Has(name string) bool {
	return slices.ContainsFunc(k.Sealed, func(s Sealed) bool { return s.Name == name })
}

// Envelope is the state key, encrypted for a node.
type Envelope struct {
	Node string `cbor:"1,keyasint"` // id
	// Key and Ephemeral are those of the node. Data is for one of them; see Keys.Recipient.
	Key       []byte `cbor:"2,keyasint"`
	Ephemeral []byte `cbor:"4,keyasint,omitempty"`
	Data      []byte `cbor:"3,keyasint"`
}

// KeysChange replaces the keys, if they still have the version that it was made from, or adds
// envelopes for the present state key.
type KeysChange struct {
	From      uint64     `cbor:"1,keyasint"`
	Next      *Keys      `cbor:"2,keyasint,omitempty"`
	Envelopes []Envelope `cbor:"3,keyasint,omitempty"`
}

// Keys returns the keys of the cluster. Do not change them.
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
			s.record(Record{Kind: KindNode, Sentence: s.keep(say(what, outside(by)))})
		}
	}
	for _, e := range c.Envelopes {
		s.addEnvelope(e)
	}
	return Result{}
}

// addEnvelope gives a node its envelope, unless the node has lost the key for it by a restart meanwhile.
func (s *state) addEnvelope(e Envelope) {
	n := s.nodes[e.Node]
	if n == nil || n.State == NodeGone || s.keys.Locked && !bytes.Equal(e.Ephemeral, n.Ephemeral) {
		return
	}
	next := *n
	if next.Envelope = e.Data; len(n.Key) == 0 { // its record is from a level that had no place for keys
		next.Key, next.Ephemeral = e.Key, e.Ephemeral
	}
	s.putNode(&next)
}

// LockedOut tells whether a node cannot open the keys because they are locked.
func (v View) LockedOut(id string) bool {
	n := v.s.nodes[id]
	return v.s.keys.Locked && n != nil && len(n.Envelope) == 0
}

// dropEnvelopes removes those of a former state key.
func (s *state) dropEnvelopes() {
	for _, n := range s.nodes { // order-free: each is changed alone
		next := *n
		next.Envelope = nil
		s.putNode(&next)
	}
}
