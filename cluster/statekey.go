package cluster

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/keys"
)

// currentKeys returns the keys of the cluster from this node's replica.
func (n *Node) currentKeys() (k fsm.Keys) {
	n.rep.m.View(func(v fsm.View) { k = *v.Keys() })
	return k
}

// openStateKey decrypts a version of the state key. The current version is decrypted with a key of this
// node, and earlier versions with the current one.
func (n *Node) openStateKey(version uint64) (keys.StateKey, error) {
	return n.openStateKeyIn(n.rep.m, version)
}

func (n *Node) openStateKeyIn(m *fsm.Machine, version uint64) (key keys.StateKey, err error) {
	if known, ok := n.stateKeys.Load(version); ok {
		return known.(keys.StateKey), nil
	}
	var k fsm.Keys
	var envelope []byte
	m.View(func(v fsm.View) {
		k = *v.Keys()
		if self, err := v.Node(n.cfg.Self.ID); err == nil {
			envelope = self.Envelope
		}
	})
	if version == k.State {
		key, err = n.openEnvelope(&k, envelope)
	} else if key, err = n.openStateKeyIn(m, k.State); err == nil {
		key, err = unsealByName(key, k.Sealed, sealedStateKey+strconv.FormatUint(version, 10))
	}
	if err == nil {
		n.stateKeys.Store(version, key)
	}
	return key, err
}

// openEnvelope decrypts the current state key.
func (n *Node) openEnvelope(k *fsm.Keys, envelope []byte) (keys.StateKey, error) {
	switch {
	case n.cfg.Keys == nil:
		return nil, errors.New("this node has no key of its own")
	case k.Locked:
		return n.openLockedStateKey(k, envelope)
	case envelope == nil:
		return nil, errors.New("the cluster has not given its keys to this node yet")
	}
	key, err := n.cfg.Keys.Own().Open(envelope)
	if err != nil {
		return nil, fmt.Errorf("cannot open the keys of the cluster: %w", err)
	}
	return key, nil
}
