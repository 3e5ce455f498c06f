package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/operator/unseal"
	"github.com/selfware/selfware/tree"
)

// A saved state contains the state key only in envelopes for the nodes of its cluster. If all these
// nodes are lost, the recovery code decrypts the state key. The code is the private half of a key pair
// whose public half is in the state.

// SetRecovery sets the recovery code, given its public key. Leader only.
func (n *Node) SetRecovery(ctx context.Context, public []byte, by string) error {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return err
	}
	next := n.currentKeys()
	if next.Version == 0 {
		return errNoKeys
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

// OpenSaved returns the secrets in a saved state, by name. It needs the recovery code of the cluster that
// was saved.
func OpenSaved(state []byte, code string) (map[string][]byte, error) {
	return unseal.SavedSecrets(state, code)
}

// OpenSavedNotifyURL is like OpenSaved, but returns the URL to which the saved cluster posted its
// problems, or "" if it had none.
func OpenSavedNotifyURL(state []byte, code string) (string, error) {
	return unseal.SavedNotifyURL(state, code)
}
