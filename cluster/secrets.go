package cluster

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide/unseal"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// secretsRetry is the delay before orders are sent again whose secrets could not be included.
const secretsRetry = 2 * time.Second

// SetSecret gives a secret a new value; the leader encrypts it. Like Submit, it fails with ErrNotLeader on any
// other node.
func (n *Node) SetSecret(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error) {
	return n.SetSecrets(ctx, cmd, map[string][]byte{name: value})
}

// SetSecrets is like SetSecret, but sets all of the given secrets in one log entry, or none of them.
func (n *Node) SetSecrets(ctx context.Context, cmd fsm.Command, values map[string][]byte) (fsm.Result, error) {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return fsm.Result{}, err
	}
	if len(values) == 0 || len(values) > fsm.MaxSecrets {
		return fsm.Result{}, fmt.Errorf("%w: one request can set 1 to %d secrets, not %d", tree.ErrRefused, fsm.MaxSecrets, len(values))
	}
	n.sealSlot <- struct{}{}
	defer func() { <-n.sealSlot }()
	changes, err := n.sealSecrets(values)
	if err != nil {
		return fsm.Result{}, err
	}
	for i, c := range changes {
		changes[i].SameAs = n.versionWithValue(c.Name, values[c.Name])
	}
	cmd.Type = fsm.TypeSecret
	if len(changes) == 1 {
		cmd.Secret = &changes[0]
	} else {
		cmd.Secrets = changes
	}
	return n.Submit(ctx, cmd)
}

// sealSecrets encrypts values with the current state key, and returns them sorted by name. The caller
// must hold sealSlot.
func (n *Node) sealSecrets(values map[string][]byte) (changes []fsm.SecretChange, err error) {
	version := n.currentKeys().State
	if version == 0 {
		return nil, errNoKeys
	}
	key, err := n.openStateKey(version)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		value := values[name]
		switch {
		case len(value) == 0:
			return nil, fmt.Errorf("%w: the value of %s is empty; to remove it: %s", tree.ErrRefused, name, cmdline.Format("secret remove", name))
		case len(value) > tree.MaxSecret:
			return nil, fmt.Errorf("%w: %s: a secret can have at most %d bytes, and this value has %d", tree.ErrRefused, name, tree.MaxSecret, len(value))
		}
		data, err := key.Seal(name, value)
		if err != nil {
			return nil, err
		}
		changes = append(changes, fsm.SecretChange{Name: name, Key: version, Data: data})
	}
	return changes, nil
}

// versionWithValue returns the current version of a secret if the secret has this value, and 0 otherwise.
// It decrypts the stored value, so the state needs no hash of it.
//
// The result may reach a caller only through a command that stores the value. A wrong guess then
// overwrites the secret and is recorded. A comparison without a write would let callers try passwords.
func (n *Node) versionWithValue(name string, value []byte) uint64 {
	var stored fsm.Sealed
	var found bool
	n.rep.m.View(func(v fsm.View) { stored, found = v.Secret(name) })
	if !found {
		return 0
	}
	key, err := n.openStateKey(stored.Key)
	if err != nil {
		return 0 // nobody can read the stored value, so any value is new
	}
	current, err := key.Unseal(name, stored.Data)
	if err != nil || subtle.ConstantTimeCompare(current, value) != 1 {
		return 0
	}
	return stored.Version
}

// addSecrets adds to a message the secrets that its orders use. If a secret cannot be sent, the node
// gets the order without it and waits. The order is sent again after secretsRetry.
func (l *leader) addSecrets(s *session, d *link.Down) {
	var names, paths []string
	for i := range d.Orders {
		if o := &d.Orders[i]; o.Action == tree.Run && o.Program != nil {
			if uses := o.Program.UsesSecrets(); len(uses) > 0 {
				names, paths = append(names, uses...), append(paths, o.Path)
			}
		}
	}
	if len(names) == 0 {
		return
	}
	slices.Sort(names)
	var err error
	if d.Secrets, err = l.openSecrets(s, slices.Compact(names)); err == nil {
		return
	}
	l.logKeyError("a node does not get all secrets of its children yet", s.hello.Node.Name, err)
	time.AfterFunc(secretsRetry, func() { l.sendToLoop(sessionEvent{s: s, resend: paths}) })
}

// openSecrets decrypts secrets for a node.
func (l *leader) openSecrets(s *session, names []string) (open []link.Secret, err error) {
	if len(s.hello.Key) == 0 {
		return nil, errors.New("it has not proved its key")
	}
	var sealed []fsm.Sealed
	l.n.rep.m.View(func(v fsm.View) { sealed = findSealedSecrets(v, names) })
	return l.n.UnsealSecrets(sealed)
}

func findSealedSecrets(v fsm.View, names []string) (sealed []fsm.Sealed) {
	for _, name := range names {
		if x, found := v.Secret(name); found {
			sealed = append(sealed, x)
		}
	}
	return sealed
}

// UnsealSecrets decrypts secrets. With an error, it still returns those that it could decrypt.
func (n *Node) UnsealSecrets(sealed []fsm.Sealed) (open []link.Secret, err error) {
	for _, x := range sealed {
		key, no := n.openStateKey(x.Key)
		var value []byte
		if no == nil {
			value, no = key.Unseal(x.Name, x.Data)
		}
		if no != nil {
			err = fmt.Errorf("%s: %w", x.Name, no)
			continue
		}
		open = append(open, link.Secret{Name: x.Name, Value: value})
	}
	return open, err
}

// resendOrders sends the orders for the given paths again.
func (l *leader) resendOrders(paths []string) {
	l.n.rep.m.View(func(v fsm.View) {
		for _, path := range paths {
			l.sendOrder(v, path)
		}
	})
}

// SetNotify encrypts url, adds it to the notification setting and submits the setting. Leader only.
func (n *Node) SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error) {
	cmd.Notify = &fsm.NotifyChange{Set: &setting}
	return n.submitNotifyChange(ctx, cmd, url, &setting.URL)
}

// SetHeartbeat encrypts url and submits it as the URL of the heartbeat. NotifyURL decrypts it. Leader only.
func (n *Node) SetHeartbeat(ctx context.Context, cmd fsm.Command, url string) (fsm.Result, error) {
	cmd.Notify = &fsm.NotifyChange{Heartbeat: new(fsm.Sealed)}
	return n.submitNotifyChange(ctx, cmd, url, cmd.Notify.Heartbeat)
}

// submitNotifyChange encrypts url into field, which is a part of cmd.Notify, and submits cmd.
func (n *Node) submitNotifyChange(ctx context.Context, cmd fsm.Command, url string, field *fsm.Sealed) (fsm.Result, error) {
	if err := n.awaitFirstKeys(ctx); err != nil {
		return fsm.Result{}, err
	}
	n.sealSlot <- struct{}{}
	defer func() { <-n.sealSlot }()
	sealed, err := n.SealValue(unseal.NotifyURLName, []byte(url))
	if err != nil {
		return fsm.Result{}, err
	}
	*field = sealed
	cmd.Type = fsm.TypeNotify
	return n.Submit(ctx, cmd)
}

// NotifyURL decrypts the URL of a notification setting with the keys in m, which is the result of
// Machine or LastKnown. It needs no leader.
func (n *Node) NotifyURL(m *fsm.Machine, url fsm.Sealed) (string, error) {
	key, err := n.openStateKeyIn(m, url.Key)
	if err != nil {
		return "", err
	}
	plain, err := key.Unseal(unseal.NotifyURLName, url.Data)
	return string(plain), err
}
