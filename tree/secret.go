package tree

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
)

// MaxSecretName is the longest name of a secret, and MaxSecret its largest value, in bytes.
const (
	MaxSecretName = 256
	MaxSecret     = 64 << 10
)

// Secret is a secret of a tree, without its value. It belongs to the tree that its name begins with.
type Secret struct {
	Name string `json:"name"` // "shop/db"
	// Version is the log index of its last change.
	Version uint64 `json:"version"`
}

// Secrets gives a tree the current list of its secrets. Workers that use a secret with a new value
// restart as after an Edit, unless their program gets a signal instead (Program.OnSecret).
type Secrets struct {
	List []Secret `json:"list,omitempty"` // by name
	By   string   `json:"by,omitempty"`
	// Baseline is as in an Edit.
	Baseline *site.Baseline `json:"baseline,omitempty"`
}

func (Secrets) isInput() {}

// CheckSecret returns an error unless name is a valid name of a secret: the name of a tree followed by
// one or more ids, separated by slashes.
func CheckSecret(name string) error {
	ids := strings.Split(name, "/")
	if len(ids) < 2 || len(name) > MaxSecretName {
		return specError("spec.secret.name", plainText(name))
	}
	for _, id := range ids {
		if validateID(id) != nil {
			return specError("spec.secret.name", plainText(name))
		}
	}
	return nil
}

// validateSecrets checks the secrets of the program of a worker.
func validateSecrets(path string, p *Program) error {
	for file := range p.Secrets { // order-free: any fault will do
		if validateID(file) != nil {
			return specError("spec.secret.file", text(path), plainText(file))
		}
	}
	for _, name := range p.UsesSecrets() {
		if !IsEncryptedName(name) && CheckSecret(name) != nil || TreeName(name) != TreeName(path) {
			return specError("spec.secret.tree", text(path), plainText(name), text(TreeName(path)))
		}
	}
	if p.OnSecret != "" && len(p.Secrets) == 0 {
		return specError("spec.secret.signal", text(path))
	}
	return nil
}

// UsesSecrets returns the names of the secrets that the program gets, sorted.
func (p *Program) UsesSecrets() []string {
	if len(p.Secrets)+len(p.SecretEnv) == 0 {
		return nil
	}
	var names []string
	for _, of := range []map[string]string{p.Secrets, p.SecretEnv} {
		for _, name := range of { // order-free: sorted below
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Restarting returns the version of the newest secret for which the program must restart. A program
// that gets a signal for new files still restarts for new variables.
func (p *Program) Restarting(secrets []Secret) (newest uint64) {
	for i := range secrets {
		s := &secrets[i]
		if IsEncryptedName(s.Name) { // it never changes
			continue
		}
		if containsSecret(p.SecretEnv, s.Name) || p.OnSecret == "" && containsSecret(p.Secrets, s.Name) {
			newest = max(newest, s.Version)
		}
	}
	return newest
}

func containsSecret(secretsByKey map[string]string, secret string) bool {
	for _, name := range secretsByKey { // order-free: any of them
		if name == secret {
			return true
		}
	}
	return false
}

// setSecretVersions sets Program.SecretVersion for all children, and reports whether that changed any of
// them. It modifies copies, never the originals.
func (sh Shape) setSecretVersions(children []ChildSpec) (all []ChildSpec, differs bool) {
	if len(sh.Secrets) == 0 {
		return children, false
	}
	for i := range children {
		c, changed := children[i], false
		if p := c.Program; p != nil {
			if v := p.Restarting(sh.Secrets); v != p.SecretVersion {
				own := *p
				own.SecretVersion, c.Program, changed = v, &own, true
			}
		}
		if len(c.Children) > 0 {
			var below bool
			c.Children, below = sh.setSecretVersions(c.Children)
			changed = changed || below
		}
		if changed && !differs {
			all, differs = slices.Clone(children), true
		}
		if changed {
			all[i] = c
		}
	}
	if !differs {
		return children, false
	}
	return all, true
}

// EachWorker visits all workers, in the order of the file.
func (s *Spec) EachWorker(visit func(path string, c *ChildSpec)) {
	var walk func(parent string, children []ChildSpec)
	walk = func(parent string, children []ChildSpec) {
		for i := range children {
			c, path := &children[i], parent+"/"+children[i].ID
			if c.Program != nil {
				visit(path, c)
			}
			walk(path, c.Children)
		}
	}
	walk(s.Name, s.Children)
}

// EachProgram visits the programs of all workers, in the order of the file.
func (s *Spec) EachProgram(visit func(path string, p *Program)) {
	s.EachWorker(func(path string, c *ChildSpec) { visit(path, c.Program) })
}
