package mux

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"math"

	"github.com/selfware/selfware/keys"
)

// Keys are what a node has of its cluster's keys.
type Keys struct {
	// Node is the node's own key. Nil: it shows none.
	Node *keys.NodeKey
	// Certificate is that of Node, signed by the CA, in DER. Empty: Node signs it.
	Certificate []byte
	// CA has the certificates of the cluster's CA, in DER. Once there is one, the cluster has keys:
	// nothing is sent in clear, and the token is good for joining alone.
	CA [][]byte
	// Token is the present cluster key. Empty: that of Identity.
	Token []byte
}

// Known says what the state knows of a node: its public key (SPKI, DER; empty: none), and whether it has
// left the cluster. Many goroutines call it at once.
type Known func(id string) (public []byte, left, found bool)

var (
	errLeft   = errors.New("it has left the cluster")
	errMember = errors.New("only the cluster's token vouches for it, which is good for joining alone")
)

// SetKeys replaces the keys. Open connections stay as they are.
func (t *TLS) SetKeys(k Keys) error {
	cfg, err := newConfig(k)
	if err != nil {
		return fmt.Errorf("cannot use the keys of the cluster port: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.keys, t.cfg = k, cfg
	return nil
}

// SetKnown has the state asked for nodes. It is used once the cluster has keys.
func (t *TLS) SetKnown(f Known) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known = f
}

// Keys returns what SetKeys was given last.
func (t *TLS) Keys() Keys {
	k, _ := t.now()
	return k
}

// now returns the present keys; none if t is nil.
func (t *TLS) now() (Keys, Known) {
	if t == nil {
		return Keys{}, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.keys, t.known
}

// inForce tells whether the cluster has keys.
func (t *TLS) inForce() bool {
	k, _ := t.now()
	return len(k.CA) > 0
}

// token returns the present cluster key.
func (t *TLS) token(self Identity) []byte {
	if k, _ := t.now(); len(k.Token) > 0 {
		return k.Token
	}
	return self.Key
}

// ask asks the state whether a node has this public key. It is an error if the node has left, or has
// another key; has may be true with it.
func (t *TLS) ask(id string, public []byte) (has bool, err error) {
	k, known := t.now()
	if len(k.CA) == 0 || known == nil {
		return false, nil
	}
	want, left, found := known(id)
	has = found && len(want) > 0 && bytes.Equal(want, public)
	switch {
	case found && len(want) > 0 && !has:
		err = fmt.Errorf("%w: it says it is %s, but has another key", ErrWrongNode, id)
	case found && left:
		err = fmt.Errorf("%s: %w", id, errLeft)
	}
	return has, err
}

// judge says who vouches for the node at the other end, which claims this id and has shown these
// certificates. byKey: it has the node's key, so its MAC does not matter. Else the token must vouch for it.
func (t *TLS) judge(id string, shown []*x509.Certificate) (byKey bool, err error) {
	k, _ := t.now()
	if len(k.CA) == 0 {
		return false, nil
	}
	if has, err := t.ask(id, publicKey(shown)); has || err != nil {
		return has, err
	}
	// This node's replica may be behind, or there is none.
	signed, err := keys.NodeOf(shown, k.CA)
	if err != nil {
		return false, nil
	}
	if signed != id {
		return false, fmt.Errorf("%w: it says it is %s, but has the certificate of %s", ErrWrongNode, id, signed)
	}
	return true, nil
}

// admit judges a node that has dialled. A node that has left may open a session, since the leader tells
// it there; one that joins has nothing but the token.
func (t *TLS) admit(h hello, shown []*x509.Certificate) (byKey bool, err error) {
	byKey, err = t.judge(h.node, shown)
	if errors.Is(err, errLeft) && h.purpose == Session {
		err = nil
	}
	if err == nil && !byKey && t.inForce() && h.purpose != Session && h.purpose != Join {
		err = fmt.Errorf("%s is %w to %s: %w", h.purpose, ErrNoService, h.node, errMember)
	}
	if err == nil && keys.IsWorker(h.node) && !(byKey && h.purpose.workerDials()) {
		err = fmt.Errorf("%s is %w to the worker node %s", h.purpose, ErrNoService, h.node)
	}
	return byKey, err
}

// accept judges the node that answers a dialer.
func (t *TLS) accept(id string, p Purpose, shown []*x509.Certificate) (byKey bool, err error) {
	byKey, err = t.judge(id, shown)
	if err == nil && !byKey && t.inForce() && p != Join {
		err = fmt.Errorf("%w: %s is there, and %w", ErrWrongNode, id, errMember)
	}
	if err == nil && keys.IsWorker(id) && !p.workerServes() {
		err = fmt.Errorf("%w: %s is there, a worker node", ErrWrongNode, id)
	}
	return byKey, err
}

// hold holds a connection that a dialer has opened, unless the node has left meanwhile.
func (t *TLS) hold(c *Conn) error {
	if t == nil {
		return nil
	}
	_ = t.dialled.add(c, math.MaxInt, math.MaxInt) // there is no limit
	_, err := t.ask(c.peer, c.key)
	if err != nil {
		c.Close()
	}
	return err
}

// publicKey returns that of the first certificate (SPKI, DER).
func publicKey(shown []*x509.Certificate) []byte {
	if len(shown) == 0 {
		return nil
	}
	return shown[0].RawSubjectPublicKeyInfo
}
