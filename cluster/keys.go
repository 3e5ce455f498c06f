package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/decide/unseal"
	"github.com/selfware/selfware/internal/wire/link"
)

// This file handles the keys of the cluster (package keys). The leader creates them and sends each node
// the part that it needs. They are stored in the replicated state, encrypted with the state key. The
// state key is stored there too, in one envelope per node, encrypted with that node's key. So every
// leader can decrypt the keys, but a copy of the state is not enough to decrypt them.

// Names of the items, other than secrets, that are encrypted with the state key.
const (
	sealedCA        = "ca"
	sealedToken     = "token"      // the current join token
	sealedNextToken = "next token" // the token that all nodes must accept before it becomes current
	sealedLastToken = "last token" // the previous token, which some nodes may still use
)

// Keyring holds the keys of this node and stores them on its disk.
type Keyring interface {
	// Own returns the node's own key.
	Own() *keys.NodeKey
	// Version returns the version of the cluster's keys that the node has, or 0 if it needs new keys.
	Version() uint64
	// Token is the join token, as `selfware-node token` prints it.
	Token() string
	// Take installs new keys.
	Take(link.Keys) error
}

// keyDistribution is the leader's state for creating keys and sending them to the nodes.
type keyDistribution struct {
	version       uint64 // of the cluster's keys when they were last read; 0 makes the leader read them again
	rotatingToken bool   // not all nodes have dropped the previous join token yet
	proposing     bool   // a change of the keys is being committed

	// Any goroutine may use the following field.
	warnedLocked atomic.Bool // errLocked has been logged in this term
}

// installKeys installs keys that the leader has sent.
func (n *Node) installKeys(part link.Keys) {
	if n.cfg.Keys == nil {
		return
	}
	if err := n.cfg.Keys.Take(part); err != nil {
		n.log.Error("cannot use the new keys of the cluster", "why", err)
	}
}

// openCA decrypts and parses the CA of the cluster.
func openCA(state keys.StateKey, k *fsm.Keys) (*keys.CA, error) {
	private, err := unseal.ByName(state, k.Sealed, sealedCA)
	if err != nil {
		return nil, err
	}
	return keys.ParseCA(k.CA[0], private)
}

// openTokens decrypts the current join token and, during a rotation, the next or the previous token.
func openTokens(state keys.StateKey, k *fsm.Keys) (tokens []string, err error) {
	for _, name := range []string{sealedToken, sealedNextToken, sealedLastToken} {
		if !k.Has(name) {
			continue
		}
		text, err := unseal.ByName(state, k.Sealed, name)
		if err != nil {
			return nil, err
		}
		tokens = append(tokens, string(text))
	}
	return tokens, nil
}

// envelopeForHello returns an envelope with the state key for a node that opens a session, and the
// version of that key.
func (l *leader) envelopeForHello(h link.Hello) (data []byte, version uint64) {
	k := l.n.currentKeys()
	if len(h.Key) == 0 || k.State == 0 {
		return nil, k.State
	}
	if made := l.makeEnvelope(&k, h); len(made) > 0 {
		data = made[0].Data
	}
	return data, k.State
}

// makeEnvelope returns the envelope for the node that sent h, or nil if it cannot be made.
func (l *leader) makeEnvelope(k *fsm.Keys, h link.Hello) []fsm.Envelope {
	state, err := l.n.openStateKey(k.State)
	if err != nil {
		l.logKeyError("a node gets no keys of the cluster", h.Node.Name, err)
		return nil
	}
	return makeEnvelopes(k, []*fsm.Node{{Node: h.Node, Key: h.Key, Ephemeral: h.Ephemeral}}, state, l.n.log)
}

// keysResendAfter is how long a node has to install new keys before they are sent again.
const keysResendAfter = 10 * time.Second

// provideKeys sends a node its part of the keys, unless it already uses the current version. If the
// cluster has no keys yet, or the node has no envelope, it proposes those first.
func (l *leader) provideKeys(c *contact) {
	switch {
	case l.n.cfg.Keys == nil, len(c.session.hello.Key) == 0, time.Since(c.keysSentAt) < keysResendAfter, c.hasEnvelope && l.keys.version > 0 && c.keysVersion == l.keys.version:
		return
	}
	c.keysSentAt = time.Now()
	var k fsm.Keys
	hello := c.session.hello
	l.n.rep.m.View(func(v fsm.View) {
		k = *v.Keys()
		n, err := v.Node(hello.Node.ID)
		c.hasEnvelope = err == nil && (len(n.Envelope) > 0 || n.Worker)
	})
	l.keys.version = k.Version
	l.keys.rotatingToken = k.Has(sealedNextToken) || k.Has(sealedLastToken)
	switch {
	case k.Version == 0:
		l.proposeFirstKeys()
	case k.Version > 0 && !c.hasEnvelope: // it connected while the keys were being created, or were locked
		if made := l.makeEnvelope(&k, hello); len(made) > 0 {
			l.proposeKeys(&fsm.KeysChange{From: k.Version, Envelopes: made})
		}
	case k.Version > 0 && c.keysVersion != k.Version:
		part, err := l.n.keysForNode(&k, hello)
		if err != nil {
			l.logKeyError("a node gets no keys of the cluster", hello.Node.Name, err)
			return
		}
		c.session.updateOutbox(func(o *outbox) { o.keys = part })
	}
}

// provideKeysIfChanged provides keys to all nodes if the keys have changed, or if there are none yet.
func (l *leader) provideKeysIfChanged() {
	var now uint64
	l.n.rep.m.View(func(v fsm.View) { now = v.Keys().Version })
	if now != l.keys.version || now == 0 {
		l.provideKeysToAll()
	}
}

// provideKeysToAll calls provideKeys for every admitted node, without waiting for keysResendAfter.
func (l *leader) provideKeysToAll() {
	l.keys.version = 0
	for _, c := range l.contacts { // order-free: each by itself
		if c.session != nil && c.admitted {
			c.keysSentAt = time.Time{}
			l.provideKeys(c)
		}
	}
}

func (l *leader) proposeKeys(change *fsm.KeysChange) {
	if l.keys.proposing {
		return
	}
	l.keys.proposing = true
	l.propose(&proposal{
		cmd:      fsm.Command{Type: fsm.TypeKeys, Keys: change},
		onResult: func(fsm.Result, error) { l.keys.proposing = false; l.provideKeysToAll() },
	})
}

// makeEnvelopes encrypts the state key for each node whose key is known, except worker nodes and nodes
// that have left.
func makeEnvelopes(k *fsm.Keys, nodes []*fsm.Node, state keys.StateKey, log *slog.Logger) (all []fsm.Envelope) {
	for _, n := range nodes {
		to := k.Recipient(n)
		if len(to) == 0 || n.State == fsm.NodeGone || keys.IsWorker(n.ID) {
			continue
		}
		data, err := state.EnvelopeFor(to)
		if err != nil {
			log.Error("a node gets no keys of the cluster", "node", n.Name, "why", err)
			continue
		}
		all = append(all, fsm.Envelope{Node: n.ID, Key: n.Key, Ephemeral: n.Ephemeral, Data: data})
	}
	return all
}

// keysForNode returns the certificates and join tokens for the node that sent h.
func (n *Node) keysForNode(k *fsm.Keys, h link.Hello) (*link.Keys, error) {
	state, err := n.openStateKey(k.State)
	if err != nil {
		return nil, err
	}
	ca, err := openCA(state, k)
	if err != nil {
		return nil, err
	}
	part := &link.Keys{Version: k.Version, CA: k.CA}
	if part.Cert, err = ca.ForNode(h.Key, h.Node.ID); err != nil || keys.IsWorker(h.Node.ID) {
		return part, err
	}
	if part.Tokens, err = openTokens(state, k); err != nil {
		return nil, err
	}
	for i, text := range part.Tokens {
		token, err := mux.ParseToken(text)
		if err != nil {
			return nil, err
		}
		token.ClusterID = n.cfg.ClusterID // a forced recovery may have changed the id
		part.Tokens[i] = token.Encode()
	}
	names, ips := []string{"localhost", h.Node.Name}, []netip.Addr{netip.MustParseAddr("127.0.0.1"), netip.IPv6Loopback()}
	if host, _, err := net.SplitHostPort(h.Node.API); err == nil {
		if ip, err := netip.ParseAddr(host); err == nil {
			ips = append(ips, ip)
		} else {
			names = append(names, host)
		}
	}
	part.API, err = ca.ForAPI(h.Key, names, ips, time.Now())
	return part, err
}

// newClusterKeys creates a CA and a state key for a cluster with the given join token.
func newClusterKeys(cluster, token string) (*fsm.Keys, keys.StateKey, error) {
	ca, err := keys.NewCA(cluster)
	if err != nil {
		return nil, nil, err
	}
	private, err := ca.Private()
	if err != nil {
		return nil, nil, err
	}
	state := keys.NewStateKey()
	k := &fsm.Keys{Version: 1, State: 1, CA: [][]byte{ca.Certificate()}}
	err = errors.Join(addSealed(k, state, sealedCA, private), addSealed(k, state, sealedToken, []byte(token)))
	return k, state, err
}

// addSealed encrypts an item with the state key and adds it to k.
func addSealed(k *fsm.Keys, state keys.StateKey, name string, plain []byte) error {
	data, err := state.Seal(name, plain)
	k.Sealed = append(k.Sealed, fsm.Sealed{Name: name, Version: k.Version, Key: k.State, Data: data})
	return err
}

// currentKeys returns the keys of the cluster from this node's replica.
func (n *Node) currentKeys() (k fsm.Keys) {
	n.rep.m.View(func(v fsm.View) { k = *v.Keys() })
	return k
}

// openStateKey decrypts a version of the state key. The current version is decrypted with a key of this
// node, and earlier versions with the current one.
func (n *Node) openStateKey(version uint64) (keys.StateKey, error) {
	return n.openStateKeyIn(n.rep.m, version)
}

func (n *Node) openStateKeyIn(m *fsm.Machine, version uint64) (key keys.StateKey, err error) {
	if known, ok := n.stateKeys.Load(version); ok {
		return known.(keys.StateKey), nil
	}
	var k fsm.Keys
	var envelope []byte
	m.View(func(v fsm.View) {
		k = *v.Keys()
		if self, err := v.Node(n.cfg.Self.ID); err == nil {
			envelope = self.Envelope
		}
	})
	if version == k.State {
		key, err = n.openEnvelope(&k, envelope)
	} else if key, err = n.openStateKeyIn(m, k.State); err == nil {
		key, err = unseal.ByName(key, k.Sealed, unseal.StateKeyPrefix+strconv.FormatUint(version, 10))
	}
	if err == nil {
		n.stateKeys.Store(version, key)
	}
	return key, err
}

// openEnvelope decrypts the current state key.
func (n *Node) openEnvelope(k *fsm.Keys, envelope []byte) (keys.StateKey, error) {
	switch {
	case n.cfg.Keys == nil:
		return nil, errors.New("this node has no key of its own")
	case k.Locked:
		return n.openLockedStateKey(k, envelope)
	case envelope == nil:
		return nil, errors.New("the cluster has not given its keys to this node yet")
	}
	key, err := n.cfg.Keys.Own().Open(envelope)
	if err != nil {
		return nil, fmt.Errorf("cannot open the keys of the cluster: %w", err)
	}
	return key, nil
}
