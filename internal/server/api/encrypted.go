package api

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file takes the values of {encrypt: VALUE} out of a tree file, before anything describes or stores that file.

// encryptKey matches the key encrypt in a tree file, also inside a string of JSON.
var encryptKey = regexp.MustCompile(`\bencrypt[\\"' \t]*:`)

// encryptValues replaces the values in a file by names, and returns the new values for Command.Encrypted.
func (s *Server) encryptValues(ctx context.Context, file *tree.Spec) (_ []fsm.SecretChange, err error) {
	s.cluster.Machine().View(func(v fsm.View) { err = v.CheckEncryptedExist(file) })
	if err != nil || !file.HasValuesToEncrypt() {
		return nil, err
	}
	return s.cluster.EncryptValues(ctx, file)
}

// hasEncryptedValues reports whether any stored revision of a tree has an encrypted value.
func (p *stateReader) hasEncryptedValues(treeName string) bool {
	all, prefix := p.v.Secrets(), tree.EncryptedName(treeName, "")
	i, _ := slices.BinarySearchFunc(all, prefix, func(x fsm.Sealed, prefix string) int { return strings.Compare(x.Name, prefix) })
	return i < len(all) && strings.HasPrefix(all[i].Name, prefix)
}

// encryptValuesToApply is encryptValues on the leader.
func (s *Server) encryptValuesToApply(ctx context.Context, file *tree.Spec) ([]fsm.SecretChange, error) {
	if file.HasValuesToEncrypt() {
		if err := s.cluster.Verify(ctx); err != nil { // a new leader may not have applied the latest values yet
			return nil, err
		}
	}
	return s.encryptValues(ctx, file)
}

// hideValuesInPlan replaces the values in a file by their stored names, or by a placeholder if they are new. Only for a
// caller who may apply the tree does it compare values, because anyone else could try passwords with plans.
func (s *Server) hideValuesInPlan(ctx context.Context, file *tree.Spec) (notes []string, err error) {
	placeholder := tree.EncryptedName(file.Name, "new")
	if requestInfoOf(ctx).rights.Role < access.Admin && file.HasValuesToEncrypt() {
		file.ReplaceValuesToEncrypt(func(_, _ string) string { return placeholder })
		return []string{"all encrypted values count as changed in this plan, because only the role admin may compare them"}, nil
	}
	added, err := s.encryptValues(ctx, file)
	file.EachProgram(func(_ string, p *tree.Program) {
		for variable, name := range p.SecretEnv {
			if slices.ContainsFunc(added, func(c fsm.SecretChange) bool { return c.Name == name }) {
				p.SecretEnv[variable] = placeholder
			}
		}
	})
	return nil, err
}
