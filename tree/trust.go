package tree

import (
	"slices"
)

// This file has the rule for worker nodes that are not trusted: such a node gets secrets, volumes and backups only for a child
// that asks for it. The rule holds for trees with Spec.HasLevel9Rules.

// MayHoldPrivateData reports whether the node may get the secrets, volumes and backups of a child with the placement p. An
// untrusted node must be in p.Nodes, or meet p.Needs. Labels about ports do not count, because the node reports them itself.
func (m *Member) MayHoldPrivateData(p *Placement) bool {
	if !m.Untrusted || slices.Contains(p.Nodes, m.Name) || slices.Contains(p.Nodes, m.ID) {
		return true
	}
	return p.NeedsAreMet(m.Labels) && WithoutPortLabels(p.Needs) != nil
}

// HasPrivateData reports whether a program has secrets or volumes. p may be nil.
func (p *Program) HasPrivateData() bool { return p.HasSecrets() || p != nil && len(p.Volumes) > 0 }

// HasSecrets reports whether a program gets secrets or encrypted values. p may be nil.
func (p *Program) HasSecrets() bool {
	return p != nil && len(p.Secrets)+len(p.SecretEnv)+len(p.EncryptEnv) > 0
}

// AddsPrivateData reports whether p has a secret or a volume that the program before lacks.
func (p *Program) AddsPrivateData(before *Program) bool {
	had := before.UsesSecrets()
	isNewSecret := func(name string) bool { return !slices.Contains(had, name) }
	isNewVolume := func(v Volume) bool { return !before.HasVolume(v.Name) }
	return slices.ContainsFunc(p.UsesSecrets(), isNewSecret) || slices.ContainsFunc(p.Volumes, isNewVolume)
}

// HasVolume reports whether a program lists a volume. name is as in the tree file.
func (p *Program) HasVolume(name string) bool {
	return slices.ContainsFunc(p.Volumes, func(v Volume) bool { return v.Name == name })
}
