package decide

import (
	"cmp"
	"slices"
	"strings"
)

// Nodes with the same host address are on one machine, and are lost together. So a machine does not get
// a second vote while another machine could have it.

// host is the address of c without its port.
func (c Candidate) host() string {
	return c.Addr[:max(0, strings.LastIndexByte(c.Addr, ':'))]
}

// otherVotesOnMachine counts the other voters that share a machine with c, are healthy and are not leaving.
func (e electorate) otherVotesOnMachine(c Candidate) (votes int) {
	for _, v := range e.cands {
		votes += boolToInt(v.isLastingVoter() && v.ID != c.ID && v.host() == c.host())
	}
	return votes
}

// sortByMachineVotes returns cands sorted so that nodes on the machines with the fewest votes come
// first.
func (e electorate) sortByMachineVotes(cands []Candidate) []Candidate {
	return slices.SortedStableFunc(slices.Values(cands), func(a, b Candidate) int {
		return cmp.Compare(e.otherVotesOnMachine(a), e.otherVotesOnMachine(b))
	})
}

// spreadVotes gives a vote to a machine that has none, if another machine has several. One of those
// votes is then surplus, and is removed later. pending is true if there is a change, or if the chosen
// node only has to catch up.
func (e electorate) spreadVotes() (c Change, pending bool) {
	if !slices.ContainsFunc(e.cands, func(c Candidate) bool { return c.isLastingVoter() && e.otherVotesOnMachine(c) > 0 }) {
		return Change{}, false
	}
	var next *Candidate
	for _, c := range e.cands {
		if c.Voter || !c.Healthy || c.Leaves || c.Tried || e.otherVotesOnMachine(c) > 0 {
			continue
		}
		if next == nil || boolToInt(c.Server)+boolToInt(c.Caught) > boolToInt(next.Server)+boolToInt(next.Caught) {
			next = &c
		}
	}
	switch {
	case next == nil:
		return Change{}, false
	case !next.Server:
		return Change{"add", next.ID, next.Addr, "its machine has no vote, and another has several"}, true
	case !next.Caught:
		return Change{}, true
	}
	return Change{"promote", next.ID, next.Addr, "its machine had no vote, and another has several"}, true
}

// oneMachineDominates reports whether one machine would have the majority of five votes, while three
// votes could be on three different machines. machines counts the nodes on each machine.
func oneMachineDominates(machines map[string]int) bool {
	nodes, most := 0, 0
	for _, n := range machines { // order-free: sums
		nodes, most = nodes+n, max(most, n)
	}
	return len(machines) >= 3 && nodes-most < 3
}
