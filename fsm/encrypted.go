package fsm

import (
	"bytes"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file stores the encrypted values of revisions (tree/encrypted.go). They are in the list of secrets, so whatever
// delivers, saves or restores a secret does the same for them. They arrive in the command that applies their tree, and are
// removed when the tree has no program left that names them.

// Limits of the encrypted values of all stored revisions, with their names.
const (
	maxEncryptedBytesOfTree = 5 << 20
	maxEncryptedBytes       = 32 << 20
)

// applyWithEncrypted stores the values of a command and calls apply. If that fails, no value is stored.
func (s *state) applyWithEncrypted(c *Command, apply func(*Command) Result) (res Result) {
	before := s.secrets
	res.Err = s.addEncrypted(c.Encrypted)
	if res.Err == nil {
		res = apply(c)
	}
	if res.Err != nil {
		s.secrets = before
	}
	return res
}

func (s *state) addEncrypted(values []SecretChange) error {
	if len(values) == 0 {
		return nil
	}
	s.secrets = slices.Clone(s.secrets) // readers may still hold the old slice
	for _, v := range values {
		if !tree.IsEncryptedName(v.Name) || v.Key > s.keys.State {
			return tree.ErrStale
		}
		if i, found := s.findSecret(v.Name); !found {
			s.secrets = slices.Insert(s.secrets, i, Sealed{Name: v.Name, Version: s.index, Key: v.Key, Data: bytes.Clone(v.Data)})
		}
	}
	total, byTree := 0, make(map[string]int)
	for _, x := range s.secrets {
		if !tree.IsEncryptedName(x.Name) {
			continue
		}
		size, treeName := len(x.Name)+len(x.Data), tree.TreeName(x.Name)
		total += size
		byTree[treeName] += size
		if total > maxEncryptedBytes || byTree[treeName] > maxEncryptedBytesOfTree {
			return refusalError("encrypted.many", numberText(maxEncryptedBytesOfTree>>20), numberText(maxEncryptedBytes>>20))
		}
	}
	return nil
}

// CheckEncryptedExist refuses a spec that names an encrypted value which the cluster does not have. Refusal does not check
// that, because a plan has no names for its new values.
func (v View) CheckEncryptedExist(spec *tree.Spec) (err error) {
	spec.EachProgram(func(path string, p *tree.Program) {
		for _, name := range p.UsesSecrets() {
			if _, found := v.s.findSecret(name); !found && err == nil && tree.IsEncryptedName(name) {
				err = refusalError("encrypted.missing", text(path), plainText(name))
			}
		}
	})
	return err
}

// pruneEncrypted removes the values that a tree no longer needs, and gives the tree the names of the others. Call it
// directly after a step that has edited or deleted the tree.
func (s *state) pruneEncrypted(treeName string) {
	if !slices.ContainsFunc(secretsOfTree(s.secrets, treeName), func(x tree.Secret) bool { return tree.IsEncryptedName(x.Name) }) {
		return
	}
	t, isUsed := s.trees[treeName], make(map[string]bool)
	if t != nil {
		t.EachEncrypted(func(_, name string) { isUsed[name] = true })
	}
	s.secrets = slices.DeleteFunc(slices.Clone(s.secrets), func(x Sealed) bool {
		return tree.TreeName(x.Name) == treeName && tree.IsEncryptedName(x.Name) && !isUsed[x.Name]
	})
	if t != nil {
		t.SetEncrypted(secretsOfTree(s.secrets, treeName))
	}
}
