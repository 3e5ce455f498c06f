package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file is about ports. All that it says follows from the trees: nothing is stored for them.

// refusePorts refuses a spec with a port number that has another owner. next are the specs that other
// trees are to have at the same time; nil if none changes.
func (s *state) refusePorts(spec *tree.Spec, next specs) error {
	own := spec.Addresses()
	if len(own) == 0 {
		return nil
	}
	var others, former []tree.Address
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		if name != spec.Name && next[name] == nil {
			others, former = append(others, s.trees[name].Addresses()...), append(former, s.trees[name].FormerAddresses()...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(next)) {
		if name != spec.Name {
			others = append(others, next[name].Addresses()...)
		}
	}
	if len(own)+len(others) > tree.MaxAddresses {
		return refuse("cluster.addresses", num(tree.MaxAddresses))
	}
	numbers := make(tree.Numbers)
	for _, a := range append(others, former...) {
		numbers.Claim(&a)
	}
	for i := range own {
		if number, owner := numbers.Claim(&own[i]); owner != nil {
			return refuse("port.owned", outside(own[i].ID()), num(number), outside(owner.ID()))
		}
	}
	return nil
}

// Address returns the address that a value of Program.Uses means; nil if there is none.
func (v View) Address(use string) *tree.Address {
	if t := v.s.trees[tree.TreeName(use)]; t != nil {
		return tree.FindAddress(t.Addresses(), use)
	}
	return nil
}

// ResolveUses replaces what a request uses by the IDs of these addresses. It returns one that does not exist,
// for which the child must wait; empty if all exist.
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

// Listens returns Program.Listens of the placed paths that have any. Do not change it.
func (v View) Listens() map[string][]string { return v.s.listens }

// withPortLabels returns the labels of a worker node: those that it was given, and of those that it claims the
// ones that say where it cannot listen, within the limits of what it may lack.
func withPortLabels(given, claimed map[string]string) map[string]string {
	labels, room := tree.WithoutPortLabels(given), MaxLacks
	for _, label := range slices.Sorted(maps.Keys(claimed)) {
		if _, is := tree.LabelAddress(label); !is || room == 0 || len(label) > maxLackWhy {
			continue
		}
		if room--; labels == nil {
			labels = make(map[string]string)
		}
		labels[label] = message.Clip(claimed[label], maxLackWhy)
	}
	return labels
}
