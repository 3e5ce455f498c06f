package cluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/decide/unseal"
	"github.com/selfware/selfware/tree"
)

// This file rotates the keys of the cluster.
//
// The CA and the state key change in one step. Each node gets a certificate from the new CA in its
// session. Until then other nodes recognize it by its own key, which does not change.
//
// The join token changes in three steps, because the gossip key is derived from it: first all nodes
// accept the new token, then they use it, then they drop the old token. The leader takes the next step
// when all connected nodes have completed the previous step. The progress is in the state, so a later
// leader continues from there. Nodes that are away get the keys when they are back.

// keysPollInterval is how often a request checks whether all nodes have the keys.
const keysPollInterval = 20 * time.Millisecond

// maxCACerts limits the certificates of the CA: the current one, plus one for each Rotate that links an
// earlier CA to its successor. A node presents them all, so that a node that was away can still verify
// it.
const maxCACerts = 12

// Rotate replaces all keys of the cluster, and returns once all connected nodes use the new keys. Leader
// only.
func (n *Node) Rotate(ctx context.Context, by string) error {
	l, old, err := n.keysToReplace(ctx)
	if err != nil {
		return err
	}
	next, state, err := n.makeNextKeys(&old)
	if err != nil {
		return err
	}
	token := mux.Token{ClusterID: n.cfg.ClusterID, Key: mux.NewKey()}
	if err := addSealed(next, state, sealedNextToken, []byte(token.Encode())); err != nil {
		return err
	}
	if err := l.replaceKeys(ctx, next, state, by); err != nil {
		return err
	}
	return n.awaitKeys(ctx, l, next.Version+2)
}

// keysToReplace returns the current keys, or an error if this node cannot replace them now.
func (n *Node) keysToReplace(ctx context.Context) (l *leader, k fsm.Keys, err error) {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return nil, k, err
	}
	l, k = n.leading.Load(), n.currentKeys()
	switch {
	case l == nil:
		err = n.notLeaderError()
	case k.Version == 0:
		err = errNoKeys
	case k.Has(sealedNextToken) || k.Has(sealedLastToken):
		err = fmt.Errorf("%w: the keys are being changed already; wait until all nodes have them", tree.ErrRefused)
	}
	return l, k, err
}

// replaceKeys commits the result of makeNextKeys, with an envelope for each node.
func (l *leader) replaceKeys(ctx context.Context, next *fsm.Keys, state keys.StateKey, by string) error {
	l.n.sealSlot <- struct{}{}
	defer func() { <-l.n.sealSlot }()
	_, err := l.n.Submit(ctx, fsm.Command{Type: fsm.TypeKeys, By: by, Keys: &fsm.KeysChange{
		From: next.Version - 1, Next: next, Envelopes: makeEnvelopes(next, l.nodes(), state, l.n.log),
	}})
	return err
}

// awaitKeys waits until all connected nodes use at least the given version of the keys.
func (n *Node) awaitKeys(ctx context.Context, l *leader, version uint64) error {
	look := time.NewTicker(keysPollInterval)
	defer look.Stop()
	for {
		if missing := l.nodeLackingKeys(version); missing == "" {
			return nil
		} else if ctx.Err() != nil {
			return fmt.Errorf("%w: %s does not use the new keys yet; it gets them as soon as it can", ErrUncertain, missing)
		}
		select {
		case <-look.C:
		case <-ctx.Done():
		case <-l.ctx.Done():
			return fmt.Errorf("%w: the leader has changed; the next leader continues the rotation", ErrUncertain)
		}
	}
}

// nodeLackingKeys returns the name of a connected node whose keys are older than version, or "". Worker
// nodes are ignored, so that they cannot hold up a rotation.
func (l *leader) nodeLackingKeys(version uint64) string {
	for _, n := range l.nodes() {
		if info, here := l.sessionInfo(n.ID); here && n.State == fsm.NodeAlive && !n.Worker && info.hasKey && info.keysVersion < version {
			return n.Name
		}
	}
	return ""
}

// makeNextKeys creates a new CA and a new state key. Earlier state keys are kept, encrypted with the new
// key, because secrets are still encrypted with them.
func (n *Node) makeNextKeys(old *fsm.Keys) (*fsm.Keys, keys.StateKey, error) {
	before, err := n.openStateKey(old.State)
	if err != nil {
		return nil, nil, err
	}
	oldCA, err := openCA(before, old)
	if err != nil {
		return nil, nil, err
	}
	tokens, err := openTokens(before, old)
	if err != nil {
		return nil, nil, err
	}
	next, state, err := newClusterKeys(n.cfg.ClusterID, tokens[0])
	if err != nil {
		return nil, nil, err
	}
	next.Version, next.State, next.Locked = old.Version+1, old.State+1, old.Locked
	if len(old.Recovery) > 0 {
		next.Recovery = old.Recovery
		if next.Envelope, err = state.EnvelopeFor(old.Recovery); err != nil {
			return nil, nil, err
		}
	}
	ca, err := openCA(state, next)
	if err != nil {
		return nil, nil, err
	}
	follow, err := oldCA.Follow(ca)
	if err != nil {
		return nil, nil, err
	}
	next.CA = append(next.CA, follow)
	next.CA = append(next.CA, old.CA[1:min(len(old.CA), maxCACerts-1)]...)
	for version := uint64(1); version <= old.State && err == nil; version++ {
		var key keys.StateKey
		if key, err = n.openStateKey(version); err == nil {
			err = addSealed(next, state, unseal.StateKeyPrefix+strconv.FormatUint(version, 10), key)
		}
	}
	return next, state, err
}

// advanceTokenRotation proposes the next step of a rotation of the join token, if all connected nodes
// have completed the previous step.
func (l *leader) advanceTokenRotation() {
	if !l.keys.rotatingToken || l.keys.proposing {
		return
	}
	for _, c := range l.contacts { // order-free: any of them
		if c.session != nil && c.admitted && len(c.session.hello.Key) > 0 && c.session.workerID() == "" && c.keysVersion != l.keys.version {
			return
		}
	}
	old := l.n.currentKeys()
	state, err := l.n.openStateKey(old.State)
	if err == nil {
		var next *fsm.Keys
		if next, err = shiftTokens(&old, state); err == nil {
			l.proposeKeys(&fsm.KeysChange{From: old.Version, Next: next})
			return
		}
	}
	l.logKeyError("cannot continue the key rotation", l.n.cfg.Self.Name, err)
	l.keys.rotatingToken = false // the next leader tries again
}

// shiftTokens returns the keys after one step of a rotation: it makes the next token current, or else
// drops the previous token.
func shiftTokens(old *fsm.Keys, state keys.StateKey) (*fsm.Keys, error) {
	next := *old
	next.Version++
	next.Sealed = nil
	rename := map[string]string{sealedToken: sealedLastToken, sealedNextToken: sealedToken}
	if !old.Has(sealedNextToken) {
		rename = map[string]string{sealedLastToken: ""}
	}
	for _, s := range old.Sealed {
		name, changes := rename[s.Name]
		if !changes {
			next.Sealed = append(next.Sealed, s)
			continue
		}
		if name == "" {
			continue
		}
		plain, err := state.Unseal(s.Name, s.Data)
		if err == nil {
			err = addSealed(&next, state, name, plain)
		}
		if err != nil {
			return nil, err
		}
	}
	return &next, nil
}
