package mux

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"math"

	"github.com/selfware/selfware/internal/base/keys"
)

// Keys are a node's part of its cluster's keys.
type Keys struct {
	// Node is the node's own key. If it is nil, a temporary key is used.
	Node *keys.NodeKey
	// Certificate is the certificate for Node, signed by the CA, in DER. If it is empty, a self-signed
	// certificate is used.
	Certificate []byte
	// CA holds the certificates of the cluster's CA, in DER. Once there is one, the cluster has keys:
	// all connections are encrypted, and the token is enough only for joining.
	CA [][]byte
	// Token is the current cluster key. If it is empty, Identity.Key is used.
	Token []byte
}

// Known looks up a node in the replicated state. It returns the node's public key (SPKI, DER; empty if
// it has none), and whether the node has left the cluster. Many goroutines call it at once.
type Known func(id string) (public []byte, left, found bool)

var (
	errLeft      = errors.New("it has left the cluster")
	errTokenOnly = errors.New("it has only the cluster's join token, which allows nothing but joining")
)

// SetKeys replaces the keys. Open connections stay as they are.
func (t *TLS) SetKeys(k Keys) error {
	cfg, err := newTLSConfig(k)
	if err != nil {
		return fmt.Errorf("cannot use the keys of the cluster port: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.keys, t.cfg = k, cfg
	return nil
}

// SetKnown sets the function that looks up nodes in the state. It is used once the cluster has keys.
func (t *TLS) SetKnown(f Known) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known = f
}

// Keys returns the keys that were last passed to SetKeys.
func (t *TLS) Keys() Keys {
	k, _ := t.currentKeys()
	return k
}

// currentKeys returns the keys and the lookup function, or zero values if t is nil.
func (t *TLS) currentKeys() (Keys, Known) {
	if t == nil {
		return Keys{}, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.keys, t.known
}

func (t *TLS) clusterHasKeys() bool {
	k, _ := t.currentKeys()
	return len(k.CA) > 0
}

// clusterKey returns the current cluster key, with which the MACs are computed.
func (t *TLS) clusterKey(self Identity) []byte {
	if k, _ := t.currentKeys(); len(k.Token) > 0 {
		return k.Token
	}
	return self.Key
}

// checkKeyInState reports whether the state has this public key for the node. It returns an error if the
// node has another key or has left. For a node that has left, has may still be true.
func (t *TLS) checkKeyInState(id string, public []byte) (has bool, err error) {
	k, known := t.currentKeys()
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

// authenticatePeer checks the node at the other end, which claims this id and has presented these
// certificates. byKey is true if it has proved that it holds the node's key, so that its MAC does not
// matter. Otherwise it must prove that it has the token.
func (t *TLS) authenticatePeer(id string, certs []*x509.Certificate) (byKey bool, err error) {
	k, _ := t.currentKeys()
	if len(k.CA) == 0 {
		return false, nil
	}
	if has, err := t.checkKeyInState(id, publicKey(certs)); has || err != nil {
		return has, err
	}
	// This node's replica may be behind, or there is none.
	signed, err := keys.NodeOf(certs, k.CA)
	if err != nil {
		return false, nil
	}
	if signed != id {
		return false, fmt.Errorf("%w: it says it is %s, but has the certificate of %s", ErrWrongNode, id, signed)
	}
	return true, nil
}

// authorizeDialer checks a node that has dialed this one. A node that has left may still open a session,
// so that the leader can notify it. A node that has only the token may connect only to join.
func (t *TLS) authorizeDialer(h hello, certs []*x509.Certificate) (byKey bool, err error) {
	byKey, err = t.authenticatePeer(h.node, certs)
	if errors.Is(err, errLeft) && h.purpose == Session {
		err = nil
	}
	if err == nil && !byKey && t.clusterHasKeys() && h.purpose != Session && h.purpose != Join {
		err = fmt.Errorf("%s is %w to %s: %w", h.purpose, ErrNoService, h.node, errTokenOnly)
	}
	if err == nil && keys.IsWorker(h.node) && !(byKey && h.purpose.workerMayDial()) {
		err = fmt.Errorf("%s is %w to the worker node %s", h.purpose, ErrNoService, h.node)
	}
	return byKey, err
}

// authorizeListener checks the node that answers a dialer.
func (t *TLS) authorizeListener(id string, p Purpose, certs []*x509.Certificate) (byKey bool, err error) {
	byKey, err = t.authenticatePeer(id, certs)
	if err == nil && !byKey && t.clusterHasKeys() && p != Join {
		err = fmt.Errorf("%w: %s is there, and %w", ErrWrongNode, id, errTokenOnly)
	}
	if err == nil && keys.IsWorker(id) && !p.workerMayServe() {
		err = fmt.Errorf("%w: %s is there, a worker node", ErrWrongNode, id)
	}
	return byKey, err
}

// trackDialedConn tracks a connection that a dialer has opened. It closes the connection if the node has
// left meanwhile.
func (t *TLS) trackDialedConn(c *Conn) error {
	if t == nil {
		return nil
	}
	_ = t.dialled.add(c, math.MaxInt, math.MaxInt) // there is no limit
	_, err := t.checkKeyInState(c.peer, c.key)
	if err != nil {
		c.Close()
	}
	return err
}

// publicKey returns the public key of the first certificate (SPKI, DER), or nil if there is none.
func publicKey(certs []*x509.Certificate) []byte {
	if len(certs) == 0 {
		return nil
	}
	return certs[0].RawSubjectPublicKeyInfo
}
