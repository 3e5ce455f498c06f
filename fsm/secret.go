package fsm

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file stores the secrets of programs. The state holds their values only in encrypted form, and
// passes each tree the versions of its own secrets (tree.Secrets). A tree cannot name a secret that does
// not exist, and a secret that a tree uses cannot be removed. So a child can lack a secret only after a
// restore in another cluster. The child then waits.

// Limits of secrets.
const (
	// MaxSecrets is the maximum number of secrets.
	MaxSecrets = 1_000
	// MaxSecret is the maximum size of one encrypted secret. MaxSecretBytes is the maximum size of all
	// secrets together.
	MaxSecret      = 66 << 10
	MaxSecretBytes = 8 << 20
)

// SecretChange sets a secret, or removes it if Data is empty.
type SecretChange struct {
	Name string `cbor:"1,keyasint"`
	Key  uint64 `cbor:"2,keyasint,omitempty"` // the version of the state key
	Data []byte `cbor:"3,keyasint,omitempty"`
}

// Secrets returns the secrets of all programs, sorted by name. The caller must not change them.
func (v View) Secrets() []Sealed { return v.s.secrets }

// Secret returns a secret by name.
func (v View) Secret(name string) (Sealed, bool) {
	i, found := v.s.findSecret(name)
	if !found {
		return Sealed{}, false
	}
	return v.s.secrets[i], true
}

func (s *state) findSecret(name string) (int, bool) {
	return slices.BinarySearchFunc(s.secrets, name, func(x Sealed, name string) int { return cmp.Compare(x.Name, name) })
}

func secretsOfTree(all []Sealed, treeName string) (own []tree.Secret) {
	i, _ := slices.BinarySearchFunc(all, treeName+"/", func(x Sealed, treeName string) int { return cmp.Compare(x.Name, treeName) })
	for _, x := range all[i:] {
		if !strings.HasPrefix(x.Name, treeName+"/") {
			break
		}
		own = append(own, tree.Secret{Name: x.Name, Version: x.Version})
	}
	return own
}

// checkSecretsExist refuses a spec that needs a secret which does not exist.
func (s *state) checkSecretsExist(spec *tree.Spec) (err error) {
	spec.EachProgram(func(path string, p *tree.Program) {
		for _, name := range p.UsesSecrets() {
			if _, found := s.findSecret(name); !found && err == nil {
				err = refusalError("secret.missing", text(path), plainText(name))
			}
		}
	})
	return err
}

func (s *state) changeSecret(c *SecretChange, by string) Result {
	t := s.trees[tree.TreeName(c.Name)]
	err := tree.CheckSecret(c.Name)
	if err != nil {
		err = refusalError("spec", message.Of(err))
	} else if len(c.Data) == 0 {
		err = s.removeSecret(c.Name, by)
	} else {
		err = s.setSecret(c, by)
	}
	if err != nil || t == nil {
		return Result{Err: err}
	}
	ds, _ := s.stepTree(t, tree.Secrets{List: secretsOfTree(s.secrets, t.Name()), By: by}) // ErrStale if the tree is being deleted
	return Result{Decisions: ds}
}

func (s *state) removeSecret(name, by string) error {
	i, found := s.findSecret(name)
	if !found {
		return refusalError("secret.unknown", plainText(name))
	}
	if t := s.trees[tree.TreeName(name)]; t != nil {
		switch users := t.SecretUsers(name); len(users) {
		case 0:
		case 1:
			return refusalError("secret.used", plainText(name), text(users[0]))
		default:
			return refusalError("secret.used", plainText(name), text(users[0]), numberText(len(users)-1))
		}
	}
	s.secrets = slices.Delete(slices.Clone(s.secrets), i, i+1)
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("secret.removed", plainText(name), plainText(by)))})
	return nil
}

func (s *state) setSecret(c *SecretChange, by string) error {
	i, found := s.findSecret(c.Name)
	size := len(c.Data)
	for _, x := range s.secrets {
		if x.Name != c.Name {
			size += len(x.Data)
		}
	}
	switch {
	case c.Key != s.keys.State:
		return tree.ErrStale
	case len(c.Data) > MaxSecret || size > MaxSecretBytes || !found && len(s.secrets) >= MaxSecrets:
		return refusalError("secret.many", numberText(MaxSecrets), numberText(MaxSecretBytes>>20))
	}
	next := Sealed{Name: c.Name, Version: s.index, Key: c.Key, Data: bytes.Clone(c.Data)}
	secrets := slices.Clone(s.secrets)
	if found {
		secrets[i] = next
	} else {
		secrets = slices.Insert(secrets, i, next)
	}
	s.secrets = secrets
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("secret.set", plainText(c.Name), plainText(by)))})
	return nil
}
