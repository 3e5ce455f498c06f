package api

import (
	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// checkChangeRights refuses a file or a secret that a caller with rights for one tree may not set, given what the tree has now.
func (s *Server) checkChangeRights(rights access.Rights, change fields.Change) error {
	var current *tree.Spec
	var isForRestic map[string]bool
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(rights.Tree); t != nil {
			current, isForRestic = new(t.Spec()), findSecretsOfRestic(t)
		}
	})
	for _, name := range sortedKeys(change.Secrets) {
		if isForRestic[name] {
			return forbidden("the secret %s is named in `backup.env`, with which restic can run commands with the node's own rights. "+
				"Your rights are for one tree: ask somebody who may use all trees to set it", name)
		}
	}
	if change.File == nil || change.IsApproved {
		return nil
	}
	return s.checkFileRights(rights.As, current, change.File)
}

// findSecretsOfRestic returns the secrets that restic gets in any stored revision, because a rollback can bring each back.
func findSecretsOfRestic(t *core.Tree) map[string]bool {
	files := []tree.Spec{t.Spec()}
	if rollback := t.RollbackSpec(); rollback != nil {
		files = append(files, *rollback)
	}
	for _, revision := range t.Versions() {
		files = append(files, revision.Spec)
	}
	names := make(map[string]bool)
	for i := range files {
		files[i].EachBackup(func(_ string, b *tree.Backup) {
			for _, name := range b.UsesSecrets() {
				names[name] = true
			}
		})
	}
	return names
}
