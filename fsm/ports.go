package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file handles ports. Everything about them is derived from the trees; nothing else is stored.

// checkPortsFree refuses a spec that claims a port which has another owner. next holds the specs that
// the same command applies to other trees, or is nil.
func (s *state) checkPortsFree(spec *tree.Spec, next specsByName) error {
	own := spec.Addresses()
	if len(own) == 0 {
		return nil
	}
	var others, former []tree.Address
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		if name != spec.Name && next[name] == nil {
			others = append(others, s.trees[name].Addresses()...)
			former = append(former, s.trees[name].FormerAddresses()...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(next)) {
		if name != spec.Name {
			others = append(others, next[name].Addresses()...)
		}
	}
	if len(own)+len(others) > tree.MaxAddresses {
		return refusalError("cluster.addresses", numberText(tree.MaxAddresses))
	}
	if count := s.countNamedAddresses(own); count > 0 {
		if err := checkNamedAddresses(count + s.countNamedAddresses(others)); err != nil {
			return err
		}
	}
	numbers := make(tree.Numbers)
	for _, a := range append(others, former...) {
		numbers.Claim(&a)
	}
	for i := range own {
		if number, owner := numbers.Claim(&own[i]); owner != nil {
			return refusalError("port.owned", plainText(own[i].ID()), numberText(number), plainText(owner.ID()))
		}
	}
	return nil
}

// Address returns the address that a value of Program.Uses refers to, or nil if there is no such
// address.
func (v View) Address(use string) *tree.Address {
	t := v.s.trees[tree.TreeName(use)]
	if t == nil {
		return nil
	}
	if a := tree.FindAddress(t.Addresses(), use); a != nil {
		return a
	}
	return tree.FindAddress(t.LingeringAddresses(), use) // for a worker that still has its previous program
}

// ResolveUses replaces each element of r.Uses with the ID of its address. It returns the first element
// whose address does not exist, for which the child must wait, or "" if all addresses exist.
func (v View) ResolveUses(r *tree.Request) (missing string) {
	for i, use := range r.Uses {
		a := v.Address(use)
		if a == nil {
			return use
		}
		r.Uses[i] = a.ID()
	}
	return ""
}

// Listens returns Program.Listens by path, for the placed children that listen on a port. The caller
// must not change the result.
func (v View) Listens() map[string][]string { return v.s.placed.listens }

// withPortLabels returns the labels of a worker node: the given labels from its token, plus those
// claimed labels that say on which ports it cannot listen. The claimed labels are limited by MaxLacks
// and maxLackWhy.
func withPortLabels(given, claimed map[string]string) map[string]string {
	labels, room := tree.WithoutPortLabels(given), MaxLacks
	for _, label := range slices.Sorted(maps.Keys(claimed)) {
		if _, is := tree.LabelAddress(label); !is || room == 0 || len(label) > maxLackWhy {
			continue
		}
		room--
		if labels == nil {
			labels = make(map[string]string)
		}
		labels[label] = message.Clip(claimed[label], maxLackWhy)
	}
	return labels
}

// MemberAddresses returns the cluster addresses of the nodes that have not left. They may reach the ports that are closed to
// other machines.
func (v View) MemberAddresses() (all []string) {
	for _, n := range v.Nodes() {
		if n.State != NodeGone && n.Address != "" {
			all = append(all, n.Address)
		}
	}
	return all
}
