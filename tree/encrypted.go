package tree

import "strings"

// An encrypted value is a value of env that belongs to a revision. It is stored and delivered like a secret, under a random
// name that no secret can have. It never changes, so another value is another name, and therefore another program.

// encryptedMark separates the tree from the id in the name of an encrypted value.
const encryptedMark = "/@"

// EncryptedName returns the name of the encrypted value with an id, such as shop/@k3x7q2mf4a6b.
func EncryptedName(treeName, id string) string { return treeName + encryptedMark + id }

// IsEncryptedName reports whether name has the form of EncryptedName.
func IsEncryptedName(name string) bool {
	treeName, id, found := strings.Cut(name, encryptedMark)
	return found && ValidID(treeName) && ValidID(id)
}

// HasValuesToEncrypt reports whether any program has an EncryptEnv.
func (s *Spec) HasValuesToEncrypt() (has bool) {
	s.EachProgram(func(_ string, p *Program) { has = has || len(p.EncryptEnv) > 0 })
	return has
}

// ReplaceValuesToEncrypt moves each variable from EncryptEnv to SecretEnv, with the name that nameFor returns. It changes the
// programs in place, and visits their variables in no particular order.
func (s *Spec) ReplaceValuesToEncrypt(nameFor func(variable, value string) string) {
	s.EachProgram(func(_ string, p *Program) {
		for variable, value := range p.EncryptEnv { // order-free: each by itself
			if p.SecretEnv == nil {
				p.SecretEnv = make(map[string]string)
			}
			p.SecretEnv[variable] = nameFor(variable, value)
		}
		p.EncryptEnv = nil
	})
}
