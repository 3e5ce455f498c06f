package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/tree"
)

// This file keeps the state key off all disks. Each start of a node has an ephemeral key, and while the
// lock is on, envelopes are for those. They are committed together with a new state key, so no crash
// of a leader loses it.
//
// A node that starts gets an envelope from the leader. If it leads before it has one, any follower that
// can open the keys sends it one. If none can, the recovery code opens them.

// ErrLocked: no node that runs can open the keys of the cluster.
var ErrLocked = fmt.Errorf("%w: the keys of the cluster are locked; open them with the recovery code: selfware-node unlock", tree.ErrRefused)

// SetLock turns the lock on or off. That takes a new state key and a new CA, since disks have opened the
// present ones. Leader only.
func (n *Node) SetLock(ctx context.Context, on bool, by string) error {
	l, old, err := n.changeableKeys()
	switch {
	case err != nil || old.Locked == on:
		return err
	case len(old.Recovery) == 0:
		return fmt.Errorf("%w: nothing could unlock the cluster; take a code first: selfware-node recovery-code", tree.ErrRefused)
	}
	next, state, err := n.nextKeys(&old)
	if err != nil {
		return err
	}
	next.Locked = on
	if err := l.replaceKeys(ctx, next, state, by); err != nil {
		return err
	}
	return n.awaitKeys(ctx, l, next.Version)
}

// Unlock opens the keys with the recovery code, and returns once the state says so. If they are open, it
// only checks the code. Leader only.
func (n *Node) Unlock(ctx context.Context, code string) error {
	l, k := n.leading.Load(), n.presentKeys()
	switch {
	case l == nil:
		return n.notLeader()
	case !k.Locked:
		return fmt.Errorf("%w: the cluster has no lock; `selfware-node lock` turns it on", tree.ErrRefused)
	}
	state, err := keys.OpenRecovery(code, k.Envelope)
	if err != nil {
		return fmt.Errorf("%w: %w", tree.ErrRefused, err)
	}
	n.stateKeys.Store(k.State, state)
	_, err = n.Submit(ctx, fsm.Command{Type: fsm.TypeKeys, Keys: &fsm.KeysChange{From: k.Version, Envelopes: envelopes(&k, l.nodes(), state, n.log)}})
	return err
}

// openLocked returns the state key while the lock is on.
func (n *Node) openLocked(k *fsm.Keys, envelope []byte) (keys.StateKey, error) {
	key, err := n.ephemeral.Open(envelope)
	if err != nil {
		key, err = keys.OpenRecovery(n.cfg.RecoveryCode, k.Envelope)
	}
	if err != nil {
		return nil, ErrLocked
	}
	return key, nil
}

// envelopeForLeader returns the state key for a leader that is locked out; nil if it is not, or if this node
// is as well.
func (n *Node) envelopeForLeader(id string) []byte {
	var version uint64
	var recipient []byte
	n.rep.m.View(func(v fsm.View) {
		if v.LockedOut(id) {
			leader, _ := v.Node(id)
			version, recipient = v.Keys().State, leader.Ephemeral
		}
	})
	if recipient == nil {
		return nil
	}
	state, err := n.stateKey(version)
	if err != nil {
		return nil
	}
	envelope, _ := state.EnvelopeFor(recipient) // none, if that is no key
	return envelope
}

// onEnvelope takes the state key from a follower, whose replica may be behind and have an earlier one.
func (l *leader) onEnvelope(envelope []byte) {
	k := l.n.presentKeys()
	if !k.Locked || l.n.ephemeral == nil {
		return
	}
	state, err := l.n.ephemeral.Open(envelope)
	if err == nil {
		_, err = openCA(state, &k)
	}
	if err == nil {
		l.n.stateKeys.Store(k.State, state)
		l.provideAll()
	}
}

// logKeyError says why a node does not get keys or secrets. That they are locked is said once in a term.
func (l *leader) logKeyError(what, node string, err error) {
	if !errors.Is(err, ErrLocked) {
		l.n.log.Error(what, "node", node, "why", err)
	} else if !l.saidLocked.Swap(true) {
		l.n.log.Warn("the keys of the cluster are locked; unless another voter still has them, they need: selfware-node unlock")
	}
}
