package cluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/tree"
)

// This file makes the keys of the cluster new, or gives keys to a cluster that has had none.
//
// The CA and the state key change at once: each node gets a certificate of the new CA in its session, and
// until then it is known by its own key, which stays. The join token changes in three steps, since the key
// of gossip is derived from it: first all nodes accept the new one, then they use it, then they drop the
// old one. The leader takes the next step when all nodes that are here have taken the last. The state says
// how far it is, so a later leader goes on from there. Nodes that are away get the keys when they are back.

// keysLook is how often Secure and Rotate look whether all nodes have the keys.
const keysLook = 20 * time.Millisecond

// maxCA is how many certificates the CA has: the present one, and those that lead there from earlier ones,
// one for each Rotate. A node shows them all, so that one which was away knows it nevertheless.
const maxCA = 12

// Secure gives keys to a cluster of an earlier version, if it has none yet, and returns once all nodes use
// them. Every node must be here, and be of a version that can. Leader only.
func (n *Node) Secure(ctx context.Context) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeader()
	}
	if n.level() < 1 {
		return fmt.Errorf("%w: the cluster is at level 0; finish the upgrade first: selfware-node upgrade --finish", tree.ErrRefused)
	}
	for _, other := range l.nodes() {
		if other.State == fsm.NodeGone || other.Succeeded {
			continue
		}
		if info, here := l.sessionInfo(other.ID); !here || !info.secret {
			return fmt.Errorf("%w: node %s is %s, and must take part: start it, or remove it with `%s`", tree.ErrRefused, other.Name, other.State, cmdline.Format("leave", other.Name))
		}
	}
	l.wantsKeys.Store(true)
	return n.awaitKeys(ctx, l, 1)
}

// Rotate makes all keys of the cluster new, and returns once all nodes that are here use them. Leader
// only.
func (n *Node) Rotate(ctx context.Context, by string) error {
	l, old, err := n.changeableKeys()
	if err != nil {
		return err
	}
	next, state, err := n.nextKeys(&old)
	if err != nil {
		return err
	}
	token := mux.Token{ClusterID: n.cfg.ClusterID, Key: mux.NewKey()}
	if err := seal(next, state, sealedNext, []byte(token.Encode())); err != nil {
		return err
	}
	if err := l.replaceKeys(ctx, next, state, by); err != nil {
		return err
	}
	return n.awaitKeys(ctx, l, next.Version+2)
}

var errNoKeys = fmt.Errorf("%w: the cluster has no keys of its own yet; make them with `selfware-node secure`", tree.ErrRefused)

// changeableKeys returns the keys, or why this node cannot replace them now.
func (n *Node) changeableKeys() (l *leader, k fsm.Keys, err error) {
	switch l, k = n.leading.Load(), n.presentKeys(); {
	case l == nil:
		err = n.notLeader()
	case k.Version == 0:
		err = errNoKeys
	case k.Has(sealedNext) || k.Has(sealedLast):
		err = fmt.Errorf("%w: the keys are being changed already; wait until all nodes have them", tree.ErrRefused)
	}
	return l, k, err
}

// replaceKeys commits what nextKeys has made, with an envelope for each node.
func (l *leader) replaceKeys(ctx context.Context, next *fsm.Keys, state keys.StateKey, by string) error {
	l.n.sealing <- struct{}{}
	defer func() { <-l.n.sealing }()
	_, err := l.n.Submit(ctx, fsm.Command{Type: fsm.TypeKeys, By: by, Keys: &fsm.KeysChange{
		From: next.Version - 1, Next: next, Envelopes: envelopes(next, l.nodes(), state, l.n.log),
	}})
	return err
}

// awaitKeys waits until all nodes that are here use a version of the keys.
func (n *Node) awaitKeys(ctx context.Context, l *leader, version uint64) error {
	look := time.NewTicker(keysLook)
	defer look.Stop()
	for {
		if missing := l.without(version); missing == "" {
			return nil
		} else if ctx.Err() != nil {
			return fmt.Errorf("%w: %s does not use the new keys yet; it gets them as soon as it can", ErrUncertain, missing)
		}
		select {
		case <-look.C:
		case <-ctx.Done():
		case <-l.ctx.Done():
			return fmt.Errorf("%w: the leader has changed; the next one goes on", ErrUncertain)
		}
	}
}

// without names a node that is here and does not use this version of the keys, or a later one. No worker
// node can hold that up.
func (l *leader) without(version uint64) string {
	for _, n := range l.nodes() {
		if info, here := l.sessionInfo(n.ID); here && n.State == fsm.NodeAlive && !n.Worker && info.secret && info.keys < version {
			return n.Name
		}
	}
	return ""
}

// nextKeys makes a new CA and a new state key. Earlier state keys stay, encrypted with the new one, for the secrets that
// are encrypted with them.
func (n *Node) nextKeys(old *fsm.Keys) (*fsm.Keys, keys.StateKey, error) {
	before, err := n.stateKey(old.State)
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
	next, state, err := newKeys(n.cfg.ClusterID, tokens[0])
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
	next.CA = append(next.CA, old.CA[1:min(len(old.CA), maxCA-1)]...)
	for version := uint64(1); version <= old.State && err == nil; version++ {
		var key keys.StateKey
		if key, err = n.stateKey(version); err == nil {
			err = seal(next, state, sealedStateKey+strconv.FormatUint(version, 10), key)
		}
	}
	return next, state, err
}

// stepKeys takes the next step of a change of the token, if all nodes that are here have taken the last.
func (l *leader) stepKeys() {
	if !l.changesToken || l.makingKeys {
		return
	}
	for _, c := range l.contacts { // order-free: any of them
		if c.session != nil && c.admitted && len(c.session.hello.Key) > 0 && c.session.worker() == "" && c.keys != l.keys {
			return
		}
	}
	old := l.n.presentKeys()
	state, err := l.n.stateKey(old.State)
	if err == nil {
		var next *fsm.Keys
		if next, err = stepToken(&old, state); err == nil {
			l.proposeKeys(&fsm.KeysChange{From: old.Version, Next: next})
			return
		}
	}
	l.logKeyError("cannot go on with the change of the keys", l.n.cfg.Self.Name, err)
	l.changesToken = false // the next leader tries again
}

// stepToken makes the next token the present one, or drops the last one.
func stepToken(old *fsm.Keys, state keys.StateKey) (*fsm.Keys, error) {
	next := *old
	next.Version++
	next.Sealed = nil
	rename := map[string]string{sealedToken: sealedLast, sealedNext: sealedToken}
	if !old.Has(sealedNext) {
		rename = map[string]string{sealedLast: ""}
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
			err = seal(&next, state, name, plain)
		}
		if err != nil {
			return nil, err
		}
	}
	return &next, nil
}
