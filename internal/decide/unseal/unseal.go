package unseal

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
)

// Names of encrypted items. They are stored in the state.
const (
	// StateKeyPrefix, followed by a version, names an earlier state key.
	StateKeyPrefix = "state key "
	// NotifyURLName cannot collide with the name of a secret, because those names contain a slash.
	NotifyURLName = "notify url"
)

// ByName decrypts the item with the given name.
func ByName(key keys.StateKey, all []fsm.Sealed, name string) ([]byte, error) {
	for _, s := range all {
		if s.Name == name {
			return key.Unseal(name, s.Data)
		}
	}
	return nil, fmt.Errorf("the cluster has no %q among its keys", name)
}

// SavedSecrets returns the secrets in a saved state, by name. It needs the recovery code of the cluster that
// was saved.
func SavedSecrets(state []byte, code string) (map[string][]byte, error) {
	k, secrets, err := fsm.SavedKeys(state)
	if err != nil {
		return nil, err
	}
	return openWithRecoveryCode(&k, secrets, code)
}

func openWithRecoveryCode(k *fsm.Keys, secrets []fsm.Sealed, code string) (map[string][]byte, error) {
	if len(k.Envelope) == 0 {
		return nil, errors.New("the state was saved before its cluster had a recovery code")
	}
	present, err := keys.OpenRecovery(code, k.Envelope)
	if err != nil {
		return nil, err
	}
	all := make(map[string][]byte, len(secrets))
	for _, s := range secrets {
		key := present
		if s.Key != k.State {
			if key, err = ByName(present, k.Sealed, StateKeyPrefix+strconv.FormatUint(s.Key, 10)); err != nil {
				return nil, err
			}
		}
		if all[s.Name], err = key.Unseal(s.Name, s.Data); err != nil {
			return nil, fmt.Errorf("secret %s: %w", s.Name, err)
		}
	}
	return all, nil
}
