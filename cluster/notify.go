package cluster

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// sealedNotifyURL cannot collide with the name of a secret, because those names contain a slash.
const sealedNotifyURL = "notify url"

// SetNotify encrypts url, adds it to the notification setting and submits the setting. Leader only.
func (n *Node) SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error) {
	if !n.Leads() {
		return fsm.Result{}, n.notLeaderError()
	}
	n.sealSlot <- struct{}{}
	defer func() { <-n.sealSlot }()
	setting.URL = fsm.Sealed{Name: sealedNotifyURL, Key: n.currentKeys().State}
	if setting.URL.Key == 0 {
		return fsm.Result{}, fmt.Errorf("%w: the cluster has no keys yet to encrypt the URL with; it gets them with: selfware-node secure", tree.ErrRefused)
	}
	key, err := n.openStateKey(setting.URL.Key)
	if err == nil {
		setting.URL.Data, err = key.Seal(sealedNotifyURL, []byte(url))
	}
	if err != nil {
		return fsm.Result{}, err
	}
	cmd.Type, cmd.Notify = fsm.TypeNotify, &fsm.NotifyChange{Set: &setting}
	return n.Submit(ctx, cmd)
}

// NotifyURL decrypts the URL of a notification setting with the keys in m, which is the result of
// Machine or LastKnown. It needs no leader.
func (n *Node) NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error) {
	key, err := n.openStateKeyIn(m, url.Key)
	if err != nil {
		return "", err
	}
	plain, err := key.Unseal(sealedNotifyURL, url.Data)
	return string(plain), err
}
