package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about secrets that get new values. The tree knows their versions, never their values.
// Shape.Expand gives each program the newest version of the secrets that it restarts for. So a new value
// makes a new program, and its worker restarts as if an Edit had changed it, by the same UpdatePolicy.
//
// Previous values are not kept, so such a rollout cannot be reverted. If the update of a worker fails,
// the rollout halts, whatever AutoRevert says, and another new value continues it. A worker that
// restarts for another reason before its turn gets the new value at that start. A new value
// does not continue a rollout that is paused, or that was halted with a new spec.

// onSecrets stores the current versions of the tree's secrets, and updates the workers that use a
// changed secret.
func (ur *updater) onSecrets(in tree.Secrets) error {
	if ur.nodes.deleting || slices.Equal(in.List, ur.pools.secrets) {
		return tree.ErrStale
	}
	r := &rollout{Phase: tree.RolloutUpdating, By: in.By}
	ur.recordFailing(r, cmp.Or(ur.updates.rollbackSpec(), &ur.nodes.spec))
	was, restarts := ur.pools.secrets, false
	ur.pools.secrets = slices.Clone(in.List)
	ur.nodes.root.walk(func(n *node) {
		if !n.isWorker() {
			return
		}
		next := n.spec.Program
		if n.nextSpec != nil {
			next = n.nextSpec.Program
		}
		restarts = restarts || next.Restarting(ur.pools.secrets) != next.SecretVersion
		if slices.ContainsFunc(next.UsesSecrets(), func(name string) bool { return secretVersion(was, name) != secretVersion(ur.pools.secrets, name) }) {
			ur.changes.markChanged(n) // its order carries the values of the secrets
		}
	})
	if !restarts {
		return nil
	}
	r.Policies = updatePolicies(ur.pools.currentShape().WithScaledWorkers(ur.nodes.spec).Expand())
	if old := ur.updates.rollout; old.isActive() {
		r.Base, r.Stopped = old.Base, old.Stopped
		r.BaseRevision, r.Begun, r.Approved = old.BaseRevision, old.Begun, old.Approved
		r.keepHalted(old, old.Base != nil || old.Paused != "")
	}
	r.Baseline = ur.updates.chooseBaseline(in.Baseline)
	ur.applySpec(ur.nodes.spec, nil, nil, updateCause(in.By), r)
	return nil
}

// onlySecretsChanged reports whether nothing but secrets has changed in the rollout.
func (r *rollout) onlySecretsChanged() bool {
	return r != nil && r.Base == nil && (r.Phase == tree.RolloutUpdating || r.Phase == tree.RolloutHalted)
}

// chooseMessageID returns secretsID if only secrets have changed in the rollout, and specID otherwise.
func (r *rollout) chooseMessageID(specID, secretsID string) string {
	if r.onlySecretsChanged() {
		return secretsID
	}
	return specID
}

func secretVersion(secrets []tree.Secret, name string) uint64 {
	if i := slices.IndexFunc(secrets, func(s tree.Secret) bool { return s.Name == name }); i >= 0 {
		return secrets[i].Version
	}
	return 0
}

// LacksSecret returns a secret that a worker needs and that does not exist; empty if there is none.
func (t *Tree) LacksSecret(path string) string {
	n := t.nodes.byPath[path]
	if n == nil || !n.isWorker() {
		return ""
	}
	for _, name := range n.spec.Program.UsesSecrets() {
		if secretVersion(t.pools.secrets, name) == 0 {
			return name
		}
	}
	return ""
}

// SecretUsers lists the workers that use a secret, or may go back to a program that does, in start
// order.
func (t *Tree) SecretUsers(name string) (paths []string) {
	uses := func(c *tree.ChildSpec) bool {
		return c != nil && c.Program != nil && slices.Contains(c.Program.UsesSecrets(), name)
	}
	t.nodes.root.walk(func(n *node) {
		if uses(n.spec) || uses(n.nextSpec) {
			paths = append(paths, n.path)
		}
	})
	fallbacks := t.KeptSpecs()
	if base := t.updates.rollbackSpec(); base != nil {
		fallbacks = slices.Insert(fallbacks, 0, *base)
	}
	for i := 0; i < len(fallbacks) && len(paths) == 0; i++ {
		fallbacks[i].EachProgram(func(path string, p *tree.Program) {
			if slices.Contains(p.UsesSecrets(), name) {
				paths = append(paths, path)
			}
		})
	}
	return paths
}

// EachEncrypted visits the encrypted values of every program that the tree runs or can return to, those of the current
// spec first. It may visit a value several times.
func (t *Tree) EachEncrypted(visit func(variable, name string)) {
	visitProgram := func(_ string, p *tree.Program) {
		for variable, name := range p.SecretEnv { // order-free: callers collect them
			if tree.IsEncryptedName(name) {
				visit(variable, name)
			}
		}
	}
	t.nodes.spec.EachProgram(visitProgram)
	for _, n := range t.nodes.allWorkers() {
		visitProgram(n.path, n.currentProgram())
	}
	if base := t.updates.rollbackSpec(); base != nil {
		base.EachProgram(visitProgram)
	}
	for _, r := range t.updates.codeRecords {
		visitProgram("", r.Program)
	}
	for i := range t.revisions.versions {
		t.revisions.versions[i].Spec.EachProgram(visitProgram)
	}
}

// SetEncrypted replaces the list of the tree's secrets by a list that differs only in its encrypted values, which restart
// nothing. Call it directly after a Step.
func (t *Tree) SetEncrypted(secrets []tree.Secret) {
	t.pools.secrets = secrets
	t.changes.invalidateRest()
}
