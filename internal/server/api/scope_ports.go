package api

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file keeps a caller with rights for one tree away from the inside ports of other trees: the ports with neither `at` nor
// `publish`. Any other port is open to the programs that such a caller may run without an image.

// portReference is an entry of `uses` or `hosts` with which a container names a child of another tree.
type portReference struct {
	from, key, target string
}

// portReferencesOf returns the references of a file, which may be nil. Programs without an image reach no inside port, so
// their `uses` are neither checked nor count as something that the tree may keep.
func portReferencesOf(file *tree.Spec) (all []portReference) {
	if file == nil {
		return nil
	}
	file.EachProgram(func(path string, p *tree.Program) {
		if p.Container == nil {
			return
		}
		for _, use := range p.Used() {
			if tree.TreeName(use) != file.Name {
				all = append(all, portReference{path, "uses", use})
			}
		}
		for _, child := range netmap.ChildrenOfOtherTrees(file.Name, p.Container.Hosts) {
			all = append(all, portReference{path, "hosts", child})
		}
	})
	return all
}

// findOpenedPorts returns the ports that a reference opens, now or after a rollback of the target's current update.
func (r portReference) findOpenedPorts(v fsm.View) (opened []tree.Address) {
	t := v.Tree(tree.TreeName(r.target))
	if t == nil {
		return nil
	}
	for _, addresses := range [][]tree.Address{t.Addresses(), t.FormerAddresses()} {
		named := tree.FindAddress(addresses, r.target)
		if named == nil {
			continue
		}
		for _, a := range addresses {
			// The variable of `uses` has a number, which a TCP port and a UDP port may share.
			if a.Path == named.Path && (r.key == "hosts" || a.ServicePort() == named.ServicePort()) {
				opened = append(opened, a)
			}
		}
	}
	return opened
}

// checkPortRights refuses a file that adds a reference to an inside port of another tree. The tree may keep the references
// that it has, because an administrator has allowed them.
func (s *Server) checkPortRights(rights access.Rights, file *tree.Spec) (err error) {
	wanted := portReferencesOf(file)
	if len(wanted) == 0 || rights.Role < access.Admin { // an operator can only roll back to a file that an admin has applied
		return nil
	}
	s.cluster.Machine().View(func(v fsm.View) {
		var existing []portReference
		if t := v.Tree(file.Name); t != nil {
			existing = slices.Concat(portReferencesOf(new(t.Spec())), portReferencesOf(t.RollbackSpec()))
		}
		err = refusalError(refuseNewReferences(v, wanted, existing))
	})
	return err
}

// refuseNewReferences also refuses a new reference that opens no port yet, because its target could become an inside port.
func refuseNewReferences(v fsm.View, wanted, existing []portReference) (refusals []fields.Refusal) {
	seen := make(map[string]bool) // a reference may move to another child, since the caller controls all of them
	for _, r := range existing {
		seen[r.key+" "+r.target] = true
	}
	isInside := func(a tree.Address) bool { return a.At == 0 && a.Publish == 0 }
	for _, r := range wanted {
		text := r.key + " " + r.target
		if seen[text] {
			continue
		}
		seen[text] = true
		if opened := r.findOpenedPorts(v); len(opened) == 0 || slices.ContainsFunc(opened, isInside) {
			const format = "adds %s to `%s`, which leads to a port of another tree that has no `at` (as with `expose: inside`), or to no port yet"
			refusals = append(refusals, fields.Refusal{Path: r.from, Reason: fmt.Sprintf(format, r.target, r.key)})
		}
	}
	return refusals
}
