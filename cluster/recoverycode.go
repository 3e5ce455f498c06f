package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// A saved state contains the state key only in envelopes for the nodes of its cluster. If all these
// nodes are lost, the recovery code decrypts the state key. The code is the private half of a key pair
// whose public half is in the state.

// errHasRecoveryCode protects a code that somebody keeps in a safe, and would find useless only after the loss of all nodes.
var errHasRecoveryCode = fmt.Errorf("%w: the cluster has a recovery code already, and it stays valid; "+
	"if that code is lost or has leaked, run: selfware-node recovery-code --replace", tree.ErrRefused)

// SetRecovery sets the recovery code, given its public key. It replaces another code only if replace is set. Leader only.
func (n *Node) SetRecovery(ctx context.Context, public []byte, replace bool, by string) error {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return err
	}
	err := n.submitRecovery(ctx, public, replace, by)
	if errors.Is(err, tree.ErrStale) && !replace { // another caller may have set a code in the meantime
		return n.submitRecovery(ctx, public, replace, by)
	}
	return err
}

// submitRecovery fails with tree.ErrStale if the keys change after it has checked them.
func (n *Node) submitRecovery(ctx context.Context, public []byte, replace bool, by string) error {
	next := n.currentKeys()
	switch {
	case next.Version == 0:
		return errNoKeys
	case len(next.Recovery) > 0 && !replace && !bytes.Equal(next.Recovery, public):
		return errHasRecoveryCode
	}
	state, err := n.openStateKey(next.State)
	if err != nil {
		return err
	}
	if next.Envelope, err = state.EnvelopeFor(public); err != nil {
		return fmt.Errorf("%w: %w", tree.ErrRefused, err)
	}
	change := &fsm.KeysChange{From: next.Version, Next: &next}
	next.Version++
	next.Recovery = public
	res, err := n.Submit(ctx, fsm.Command{Type: fsm.TypeKeys, Keys: change, By: by})
	return errors.Join(err, res.Err)
}
