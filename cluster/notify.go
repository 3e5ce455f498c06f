package cluster

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// sealedNotifyURL is no name of a secret: those have a slash.
const sealedNotifyURL = "notify url"

// SetNotify submits a setting with its URL, which it encrypts. Leader only.
func (n *Node) SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error) {
	if !n.Leads() {
		return fsm.Result{}, n.notLeader()
	}
	n.sealing <- struct{}{}
	defer func() { <-n.sealing }()
	setting.URL = fsm.Sealed{Name: sealedNotifyURL, Key: n.presentKeys().State}
	if setting.URL.Key == 0 {
		return fsm.Result{}, fmt.Errorf("%w: the cluster has no keys yet to encrypt the URL with; it gets them with: selfware-node secure", tree.ErrRefused)
	}
	key, err := n.stateKey(setting.URL.Key)
	if err == nil {
		setting.URL.Data, err = key.Seal(sealedNotifyURL, []byte(url))
	}
	if err != nil {
		return fsm.Result{}, err
	}
	cmd.Type, cmd.Notify = fsm.TypeNotify, &fsm.NotifyChange{Set: &setting}
	return n.Submit(ctx, cmd)
}

// NotifyURL decrypts that URL with the keys in m, which is the replica or LastKnown. It needs no leader.
func (n *Node) NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error) {
	key, err := n.stateKeyIn(m, url.Key)
	if err != nil {
		return "", err
	}
	plain, err := key.Unseal(sealedNotifyURL, url.Data)
	return string(plain), err
}
