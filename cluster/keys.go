package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/link"
)

// This file is about the keys of the cluster (package keys). The leader makes them, and gives each node
// its part. They stand in the replicated state, encrypted with the state key, and that key stands
// there in an envelope for each node. So every leader can open them, and no copy of the state can.

// Names of what is encrypted with the state key, besides secrets.
const (
	sealedCA       = "ca"
	sealedToken    = "token"      // the present join token
	sealedNext     = "next token" // which all nodes are to accept before it is the present one
	sealedLast     = "last token" // which some may still use
	sealedStateKey = "state key " // and its version: an earlier one
)

// Keyring has the keys of this node, on its disk.
type Keyring interface {
	// Own is the node's key.
	Own() *keys.NodeKey
	// Version is that of the cluster's keys which the node has; 0 if it needs new ones.
	Version() uint64
	// Token is the join token, as `selfware-node token` prints it.
	Token() string
	// Take puts new keys to use.
	Take(link.Keys) error
}

// take puts keys to use that the leader has sent.
func (n *Node) take(part link.Keys) {
	if n.cfg.Keys == nil {
		return
	}
	if err := n.cfg.Keys.Take(part); err != nil {
		n.log.Error("cannot use the new keys of the cluster", "why", err)
	}
}

// unseal decrypts one of several things.
func unseal(key keys.StateKey, all []fsm.Sealed, name string) ([]byte, error) {
	for _, s := range all {
		if s.Name == name {
			return key.Unseal(name, s.Data)
		}
	}
	return nil, fmt.Errorf("the cluster has no %q among its keys", name)
}

// openCA returns the CA of the cluster, opened.
func openCA(state keys.StateKey, k *fsm.Keys) (*keys.CA, error) {
	private, err := unseal(state, k.Sealed, sealedCA)
	if err != nil {
		return nil, err
	}
	return keys.ParseCA(k.CA[0], private)
}

// openTokens returns the present join token, and the one that nodes change over to or from, if they do.
func openTokens(state keys.StateKey, k *fsm.Keys) (tokens []string, err error) {
	for _, name := range []string{sealedToken, sealedNext, sealedLast} {
		if !k.Has(name) {
			continue
		}
		text, err := unseal(state, k.Sealed, name)
		if err != nil {
			return nil, err
		}
		tokens = append(tokens, string(text))
	}
	return tokens, nil
}

// envelope returns the state key for a node that opens a session, with its version.
func (l *leader) envelope(h link.Hello) (data []byte, version uint64) {
	k := l.n.presentKeys()
	if len(h.Key) == 0 || k.State == 0 {
		return nil, k.State
	}
	if made := l.envelopeFor(&k, h); len(made) > 0 {
		data = made[0].Data
	}
	return data, k.State
}

// envelopeFor makes the envelope for the node of a session, if it can.
func (l *leader) envelopeFor(k *fsm.Keys, h link.Hello) []fsm.Envelope {
	state, err := l.n.stateKey(k.State)
	if err != nil {
		l.logKeyError("a node gets no keys of the cluster", h.Node.Name, err)
		return nil
	}
	return envelopes(k, []*fsm.Node{{Node: h.Node, Key: h.Key, Ephemeral: h.Ephemeral}}, state, l.n.log)
}

// keysTime is how long a node has to put new keys to use, before it gets them again.
const keysTime = 10 * time.Second

// provide gives a node its part of the keys, unless it uses the present ones. If there are no keys yet, it
// makes them first.
func (l *leader) provide(c *contact) {
	switch {
	case l.n.cfg.Keys == nil, len(c.session.hello.Key) == 0, time.Since(c.keysAt) < keysTime, c.opens && l.keys > 0 && c.keys == l.keys:
		return
	}
	c.keysAt = time.Now()
	var k fsm.Keys
	var closed bool
	hello := c.session.hello
	l.n.rep.m.View(func(v fsm.View) {
		k, closed = *v.Keys(), v.Access().Closed
		n, err := v.Node(hello.Node.ID)
		c.opens = err == nil && (len(n.Envelope) > 0 || n.Worker)
	})
	l.keys, l.changesToken = k.Version, k.Has(sealedNext) || k.Has(sealedLast)
	switch {
	case k.Version == 0 && (closed || l.wantsKeys.Load()):
		l.makeKeys()
	case k.Version > 0 && !c.opens: // it came while the keys were being made, or locked
		if made := l.envelopeFor(&k, hello); len(made) > 0 {
			l.proposeKeys(&fsm.KeysChange{From: k.Version, Envelopes: made})
		}
	case k.Version > 0 && c.keys != k.Version:
		part, err := l.n.partOf(&k, hello)
		if err != nil {
			l.logKeyError("a node gets no keys of the cluster", hello.Node.Name, err)
			return
		}
		c.session.put(func(o *outbox) { o.keys = part })
	}
}

// renewKeys looks whether Secure or Rotate has changed something.
func (l *leader) renewKeys() {
	var now uint64
	l.n.rep.m.View(func(v fsm.View) { now = v.Keys().Version })
	if now != l.keys || now == 0 && l.wantsKeys.Load() {
		l.provideAll()
	}
}

// provideAll does so for all nodes at once, since the keys are new.
func (l *leader) provideAll() {
	l.keys = 0
	for _, c := range l.contacts { // order-free: each by itself
		if c.session != nil && c.admitted {
			c.keysAt = time.Time{}
			l.provide(c)
		}
	}
}

// makeKeys proposes the first keys of the cluster, with an envelope for each node.
func (l *leader) makeKeys() {
	if own := l.contacts[l.n.cfg.Self.ID]; own == nil || own.session == nil || !own.admitted {
		return // it must be able to open them itself: its own session makes them
	}
	next, state, err := newKeys(l.n.cfg.ClusterID, l.n.cfg.Keys.Token())
	if err != nil {
		l.n.log.Error("cannot make the keys of the cluster", "why", err)
		return
	}
	nodes := l.nodes()
	for i, n := range nodes {
		if c := l.contacts[n.ID]; len(n.Key) == 0 && c != nil && c.session != nil {
			known := *n // its record is from a level that had no place for the key
			known.Key, known.Ephemeral = c.session.hello.Key, c.session.hello.Ephemeral
			nodes[i] = &known
		}
	}
	l.proposeKeys(&fsm.KeysChange{Next: next, Envelopes: envelopes(next, nodes, state, l.n.log)})
}

func (l *leader) proposeKeys(change *fsm.KeysChange) {
	if l.makingKeys {
		return
	}
	l.makingKeys = true
	l.propose(&proposal{
		cmd:  fsm.Command{Type: fsm.TypeKeys, Keys: change},
		then: func(fsm.Result, error) { l.makingKeys = false; l.provideAll() },
	})
}

// envelopes makes one for each node whose key is known.
func envelopes(k *fsm.Keys, nodes []*fsm.Node, state keys.StateKey, log *slog.Logger) (all []fsm.Envelope) {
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

// partOf makes what a node gets of the keys.
func (n *Node) partOf(k *fsm.Keys, h link.Hello) (*link.Keys, error) {
	state, err := n.stateKey(k.State)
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
		token.ClusterID = n.cfg.ClusterID // since a forced recovery it may be another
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

// newKeys makes keys for a cluster with this join token.
func newKeys(cluster, token string) (*fsm.Keys, keys.StateKey, error) {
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
	err = errors.Join(seal(k, state, sealedCA, private), seal(k, state, sealedToken, []byte(token)))
	return k, state, err
}

// seal adds something to the keys, encrypted with their state key.
func seal(k *fsm.Keys, state keys.StateKey, name string, plain []byte) error {
	data, err := state.Seal(name, plain)
	k.Sealed = append(k.Sealed, fsm.Sealed{Name: name, Version: k.Version, Key: k.State, Data: data})
	return err
}
