package fsm

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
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
	// SameAs is the version of the secret that has the same value as Data, or 0. Only the leader can
	// compare values. If the secret still has this version, it keeps it, so nothing restarts.
	SameAs uint64 `cbor:"4,keyasint,omitempty" level:"2"`
}

// Secrets returns the secrets of all programs, including encrypted values, sorted by name. The caller must not change them.
func (v View) Secrets() []Sealed { return v.s.secrets }

// Secret returns a secret by name.
func (v View) Secret(name string) (Sealed, bool) {
	i, found := v.s.findSecret(name)
	if !found {
		return Sealed{}, false
	}
	return v.s.secrets[i], true
}

func (s *state) findSecret(name string) (int, bool) { return searchSecrets(s.secrets, name) }

func searchSecrets(sorted []Sealed, name string) (int, bool) {
	return slices.BinarySearchFunc(sorted, name, func(x Sealed, name string) int { return cmp.Compare(x.Name, name) })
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
	check := func(path string, names []string) {
		for _, name := range names {
			if _, found := s.findSecret(name); !found && err == nil && !tree.IsEncryptedName(name) {
				err = refusalError("secret.missing", text(path), plainText(name))
			}
		}
	}
	spec.EachProgram(func(path string, p *tree.Program) { check(path, p.UsesSecrets()) })
	spec.EachBackup(func(path string, b *tree.Backup) { check(path, b.UsesSecrets()) })
	return err
}

func (s *state) applySecretCommand(c *Command) (res Result) {
	changes := c.Secrets
	if c.Secret != nil {
		changes = []SecretChange{*c.Secret}
	}
	var treeNames []string
	for _, change := range changes {
		if err := tree.CheckSecret(change.Name); err != nil {
			return Result{Err: refusalError("spec", message.Of(err))}
		}
		treeNames = append(treeNames, tree.TreeName(change.Name))
	}
	if c.Secret != nil && len(c.Secret.Data) == 0 {
		res.Err = s.removeSecret(c.Secret.Name, c.By)
	} else {
		res.Unchanged, res.Err = s.setSecrets(changes, c.By)
	}
	if res.Err == nil {
		slices.Sort(treeNames)
		res.Decisions = s.sendSecretsToTrees(slices.Compact(treeNames), c)
	}
	return res
}

// sendSecretsToTrees gives each of the named trees the versions of its secrets, in one input, so that a
// child restarts once however many of its secrets have changed. If any of the trees exists, it takes one
// position in the entry.
func (s *state) sendSecretsToTrees(treeNames []string, c *Command) (all []tree.Decision) {
	stepped := false
	for _, name := range treeNames {
		if t := s.trees[name]; t != nil {
			// The error is ErrStale if no version has changed, or the tree is being deleted.
			ds, _ := s.stepTreeSamePos(t, tree.Secrets{List: secretsOfTree(s.secrets, name), By: c.By, Baseline: site.FindBaseline(c.Baselines, name)})
			all, stepped = append(all, ds...), true
		}
	}
	if stepped {
		s.pos++
	}
	return all
}

func (s *state) removeSecret(name, by string) error {
	i, found := s.findSecret(name)
	if !found {
		return refusalError("secret.unknown", plainText(name))
	}
	if t := s.trees[tree.TreeName(name)]; t != nil {
		users := t.SecretUsers(name)
		if len(users) == 0 {
			users = View{s: s}.BackupsUsingSecret(name)
		}
		switch len(users) {
		case 0:
		case 1:
			return refusalError("secret.used", plainText(name), text(users[0]))
		default:
			return refusalError("secret.used", plainText(name), text(users[0]), numberText(len(users)-1))
		}
	}
	if err := s.checkNotUsedBySite(name); err != nil {
		return err
	}
	s.secrets = slices.Delete(slices.Clone(s.secrets), i, i+1)
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("secret.removed", plainText(name), plainText(by)))})
	return nil
}

// setSecrets stores all of the new values, or none. It returns the names of the secrets whose value is
// unchanged.
func (s *state) setSecrets(changes []SecretChange, by string) (unchanged []string, err error) {
	secrets := slices.Clone(s.secrets) // readers may still hold the old slice
	events := make([]text, 0, len(changes))
	for _, c := range changes {
		switch {
		case c.Key != s.keys.State:
			return nil, tree.ErrStale
		case len(c.Data) == 0:
			return nil, refusalError("secret.empty", plainText(c.Name))
		}
		next, event := Sealed{Name: c.Name, Version: s.index, Key: c.Key, Data: bytes.Clone(c.Data)}, "secret.set"
		if i, found := searchSecrets(secrets, c.Name); found && c.SameAs != 0 && secrets[i].Version == c.SameAs {
			next.Version, event = c.SameAs, "secret.same"
			unchanged = append(unchanged, c.Name)
		}
		secrets = putSecret(secrets, next)
		events = append(events, newMessage(event, plainText(c.Name), plainText(by)))
	}
	if err := checkSecretLimits(secrets); err != nil {
		return nil, err
	}
	s.secrets = secrets
	for _, event := range events {
		s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(event)})
	}
	return unchanged, nil
}

// putSecret adds a secret to a sorted list, or replaces the secret with the same name, in place.
func putSecret(sorted []Sealed, secret Sealed) []Sealed {
	i, found := searchSecrets(sorted, secret.Name)
	if !found {
		return slices.Insert(sorted, i, secret)
	}
	sorted[i] = secret
	return sorted
}

func checkSecretLimits(secrets []Sealed) error {
	secrets = slices.DeleteFunc(slices.Clone(secrets), func(x Sealed) bool { return tree.IsEncryptedName(x.Name) })
	total, largest := 0, 0
	for _, x := range secrets {
		total, largest = total+len(x.Data), max(largest, len(x.Data))
	}
	if largest > MaxSecret || total > MaxSecretBytes || len(secrets) > MaxSecrets {
		return refusalError("secret.many", numberText(MaxSecrets), numberText(MaxSecretBytes>>20))
	}
	return nil
}
