package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/tree"
)

// The lock keeps the state key off all disks. Each start of a node creates an ephemeral key, and while
// the lock is on, envelopes are encrypted for these keys. The envelopes are committed in the same entry
// as a new state key, so a crash of the leader cannot lose that key.
//
// A node that starts gets an envelope from the leader. If it becomes the leader before it has an
// envelope, any follower that can decrypt the keys sends it one. If no follower can, the recovery code
// is needed.

// errLocked means that no running node can decrypt the keys of the cluster.
var errLocked = fmt.Errorf("%w: the keys of the cluster are locked; open them with the recovery code: selfware-node unlock", tree.ErrRefused)

// SetLock turns the lock on or off. This creates a new state key and a new CA, because the current ones
// could be decrypted with keys that are on disk. Leader only.
func (n *Node) SetLock(ctx context.Context, on bool, by string) error {
	l, old, err := n.keysToReplace(ctx)
	switch {
	case err != nil || old.Locked == on:
		return err
	case len(old.Recovery) == 0:
		return fmt.Errorf("%w: the cluster has no recovery code, so nothing could unlock it; create one first: selfware-node recovery-code", tree.ErrRefused)
	}
	next, state, err := n.makeNextKeys(&old)
	if err != nil {
		return err
	}
	next.Locked = on
	if err := l.replaceKeys(ctx, next, state, by); err != nil {
		return err
	}
	return n.awaitKeys(ctx, l, next.Version)
}

// Unlock decrypts the keys with the recovery code, and returns once the new envelopes are committed. If
// the keys are already unlocked, it only checks the code. Leader only.
func (n *Node) Unlock(ctx context.Context, code string) error {
	l, k := n.leading.Load(), n.currentKeys()
	switch {
	case l == nil:
		return n.notLeaderError()
	case !k.Locked:
		return fmt.Errorf("%w: the cluster has no lock; `selfware-node lock` turns it on", tree.ErrRefused)
	}
	state, err := keys.OpenRecovery(code, k.Envelope)
	if err != nil {
		return fmt.Errorf("%w: %w", tree.ErrRefused, err)
	}
	n.stateKeys.Store(k.State, state)
	_, err = n.Submit(ctx, fsm.Command{Type: fsm.TypeKeys, Keys: &fsm.KeysChange{From: k.Version, Envelopes: makeEnvelopes(&k, l.nodes(), state, n.log)}})
	return err
}

// openLockedStateKey returns the state key while the lock is on.
func (n *Node) openLockedStateKey(k *fsm.Keys, envelope []byte) (keys.StateKey, error) {
	key, err := n.ephemeral.Open(envelope)
	if err != nil {
		key, err = keys.OpenRecovery(n.cfg.RecoveryCode, k.Envelope)
	}
	if err != nil {
		return nil, errLocked
	}
	return key, nil
}

// envelopeForLeader returns an envelope with the state key for a leader that cannot decrypt the keys. It
// returns nil if the leader needs none, or if this node cannot decrypt the keys either.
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
	state, err := n.openStateKey(version)
	if err != nil {
		return nil
	}
	envelope, _ := state.EnvelopeFor(recipient) // nil if recipient is not a valid key
	return envelope
}

// onEnvelope accepts the state key from a follower. It checks the key first, because the follower's
// replica may be behind and have an earlier key.
func (l *leader) onEnvelope(envelope []byte) {
	k := l.n.currentKeys()
	if !k.Locked || l.n.ephemeral == nil {
		return
	}
	state, err := l.n.ephemeral.Open(envelope)
	if err == nil {
		_, err = openCA(state, &k)
	}
	if err == nil {
		l.n.stateKeys.Store(k.State, state)
		l.provideKeysToAll()
	}
}

// logKeyError logs why a node does not get keys or secrets. errLocked is logged only once per term.
func (l *leader) logKeyError(what, node string, err error) {
	if !errors.Is(err, errLocked) {
		l.n.log.Error(what, "node", node, "why", err)
	} else if !l.keys.warnedLocked.Swap(true) {
		l.n.log.Warn("the keys of the cluster are locked; unless another voter still has them, they need: selfware-node unlock")
	}
}
