package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file handles ports. Everything about them is derived from the trees; nothing else is stored.

// portTable has the addresses that the cluster has once a command is applied. It is built once for all specs of the command.
type portTable struct {
	// claims has the addresses of the trees that stay as they are, then those of the command's specs, and then those that a
	// rollback would bring back. A refusal names the first of them that conflicts.
	claims []portClaim
	// byNumber has the indexes of the claims that use each port number.
	byNumber map[int][]int
	// total and byTree leave out the addresses that a rollback would bring back.
	total  addressCount
	byTree map[string]addressCount
}

type portClaim struct {
	treeName string
	address  *tree.Address
}

// addressCount has the number of addresses in tree files, and the number of addresses of named instances.
type addressCount struct{ inFiles, named int }

func (s *state) newPortTable(next specsByName) *portTable {
	table := &portTable{byNumber: make(map[int][]int), byTree: make(map[string]addressCount)}
	addAndCount := func(treeName string, addresses []tree.Address) {
		table.addClaims(treeName, addresses)
		count := addressCount{len(addresses), s.countNamedAddresses(addresses)}
		table.byTree[treeName] = count
		table.total.inFiles += count.inFiles
		table.total.named += count.named
	}
	unchanged := slices.DeleteFunc(slices.Sorted(maps.Keys(s.trees)), func(name string) bool { return next[name] != nil })
	for _, name := range unchanged {
		addAndCount(name, s.trees[name].Addresses())
	}
	for _, name := range slices.Sorted(maps.Keys(next)) {
		addAndCount(name, next[name].Addresses())
	}
	for _, name := range unchanged {
		table.addClaims(name, s.trees[name].FormerAddresses())
	}
	return table
}

func (t *portTable) addClaims(treeName string, addresses []tree.Address) {
	for i := range addresses {
		for _, number := range portNumbersOf(&addresses[i]) {
			if number != 0 {
				t.byNumber[number] = append(t.byNumber[number], len(t.claims))
			}
		}
		t.claims = append(t.claims, portClaim{treeName, &addresses[i]})
	}
}

// portNumbersOf returns the numbers that an address claims. Those that it lacks are 0.
func portNumbersOf(a *tree.Address) [3]int { return [...]int{a.At, a.Publish, a.Listen} }

// findRivals returns the claims of other trees on the port numbers that the addresses of one tree use.
func (t *portTable) findRivals(treeName string, own []tree.Address) tree.Numbers {
	var indexes []int
	isSeen := make(map[int]bool)
	for i := range own {
		for _, number := range portNumbersOf(&own[i]) {
			if !isSeen[number] {
				isSeen[number], indexes = true, append(indexes, t.byNumber[number]...)
			}
		}
	}
	slices.Sort(indexes)
	rivals := make(tree.Numbers)
	for _, i := range slices.Compact(indexes) {
		if claim := t.claims[i]; claim.treeName != treeName {
			rivals.Claim(claim.address)
		}
	}
	return rivals
}

// checkPortsFree refuses a spec that claims a port which has another owner.
func (c *specCheck) checkPortsFree(spec *tree.Spec) error {
	own := spec.Addresses()
	if len(own) == 0 {
		return nil
	}
	if c.ports == nil {
		c.ports = c.s.newPortTable(c.next)
	}
	total, replaced := c.ports.total, c.ports.byTree[spec.Name]
	if total.inFiles-replaced.inFiles+len(own) > tree.MaxAddresses {
		return refusalError("cluster.addresses", numberText(tree.MaxAddresses))
	}
	if count := c.s.countNamedAddresses(own); count > 0 {
		if err := checkNamedAddresses(total.named - replaced.named + count); err != nil {
			return err
		}
	}
	numbers := c.ports.findRivals(spec.Name, own)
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
