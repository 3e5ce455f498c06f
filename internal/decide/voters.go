package decide

import (
	"cmp"
	"fmt"
	"slices"
)

// Candidate is a node that votes or could vote.
type Candidate struct {
	ID, Addr string
	// Healthy: it is alive and has had a session for at least Times.Stable.
	Healthy bool
	Left    bool
	Leaves  bool // it was asked to leave, and does so once it has no vote
	Known   bool // it is in the replicated state
	Server  bool // it is in raft's configuration
	Voter   bool
	Caught  bool // its replica has almost caught up with the leader's
	Moved   bool // raft's configuration has an old address
	Self    bool
	// Campaigns: it is a voter in its own raft configuration.
	Campaigns bool
	// Tried: a change for this node was tried already, so others come first.
	Tried bool
}

// Change is one change of raft's configuration.
type Change struct {
	Verb     string // "add", "promote", "address", "demote", "remove"
	ID, Addr string
	Why      string
}

func (c Change) String() string { return fmt.Sprintf("%s %s: %s", c.Verb, c.ID, c.Why) }

// Voters returns the next change towards the right set of voters: an odd number of them (1, 3
// or 5), all healthy, on different machines. It changes one server at a time, and never removes a
// voter before its successor votes (vault#18004, rqlite#1293). So a dead voter that may come back
// stays as long as nobody can replace it.
//
// In a cluster of two nodes only one votes, since two voters could not tolerate the loss of either. The
// other node keeps a copy of the log.
func Voters(cands []Candidate) (Change, bool) {
	slices.SortFunc(cands, func(a, b Candidate) int { return cmp.Compare(a.ID, b.ID) })
	e, nodes := electorate{cands: cands}, 0
	machines, selfLeaves := make(map[string]int), false
	for _, c := range cands {
		if c.staysInCluster() {
			machines[c.host()]++
			nodes++
		}
		e.voters += boolToInt(c.Voter)
		e.healthy += boolToInt(c.Voter && c.Healthy)
		e.lasting += boolToInt(c.isLastingVoter())
		selfLeaves = selfLeaves || c.Self && c.Leaves
	}
	e.want, e.copies = wantedVoters(nodes), nodes == 2
	if e.want == 5 && oneMachineDominates(machines) {
		e.want = 3
	}
	if c, ok := fixStaleServers(cands, e.canRemoveVoter(0)); ok {
		return c, ok
	}
	if e.lasting < e.want {
		if c, pending := e.addVoter(); pending {
			return c, c.Verb != ""
		}
	}
	if selfLeaves {
		return Change{}, false // the next leader does the rest
	}
	if c, ok := e.retireVoter(); ok || e.lasting < e.want {
		return c, ok
	}
	if c, pending := e.spreadVotes(); pending {
		return c, c.Verb != ""
	}
	return e.adjustNonvoters()
}

// electorate holds the candidates and the counts that Voters bases its decision on.
type electorate struct {
	cands []Candidate
	// voters counts the voters in raft's configuration, healthy the healthy voters, and lasting the
	// healthy voters that are not leaving.
	voters, healthy, lasting int
	// want is how many voters there should be. copies is true if nodes without a vote keep a copy of the
	// log.
	want   int
	copies bool
}

// staysInCluster reports whether c is a member that has not left and is not leaving.
func (c Candidate) staysInCluster() bool { return c.Known && !c.Left && !c.Leaves }

// isLastingVoter reports whether c is a healthy voter that is not leaving.
func (c Candidate) isLastingVoter() bool { return c.Voter && c.Healthy && !c.Leaves }

// canRemoveVoter reports whether the other voters have a healthy majority once one voter is removed.
// healthy is 1 if the removed voter is healthy, and 0 otherwise.
func (e electorate) canRemoveVoter(healthy int) bool { return e.healthy-healthy > (e.voters-1)/2 }

// retireVoter takes the vote from a voter that has been replaced, is leaving, or is surplus.
func (e electorate) retireVoter() (Change, bool) {
	spare := e.voters > e.want && e.lasting >= e.want
	for _, c := range e.cands {
		if c.mayBeRetired() && !c.Healthy && spare && e.canRemoveVoter(0) {
			return e.demoteOrRemove(c, "another voter has taken its place"), true
		}
	}
	for _, c := range e.cands {
		if c.mayBeRetired() && c.Leaves && e.canRemoveVoter(boolToInt(c.Healthy)) {
			return e.demoteOrRemove(c, "it leaves"), true
		}
	}
	for _, c := range slices.Backward(e.sortByMachineVotes(e.cands)) {
		if c.mayBeRetired() && spare && e.canRemoveVoter(boolToInt(c.Healthy)) {
			return e.demoteOrRemove(c, fmt.Sprintf("%d voters are enough", e.want)), true
		}
	}
	return Change{}, false
}

// mayBeRetired reports whether c is a voter other than the leader, and no change has been tried for it yet.
func (c Candidate) mayBeRetired() bool { return c.Voter && !c.Self && !c.Tried }

// demoteOrRemove takes the vote from a server. It demotes the server if that should keep a copy of the
// log, and removes it otherwise.
func (e electorate) demoteOrRemove(c Candidate, why string) Change {
	if e.copies && c.staysInCluster() {
		return Change{"demote", c.ID, "", why + "; it keeps a copy"}
	}
	return Change{"remove", c.ID, "", why}
}

// adjustNonvoters adds and removes servers without a vote. It makes sure that a node learns that it no
// longer votes. A server learns this only from the log, so a server that was removed while it was away
// would campaign for ever. Such a node is added again, without a vote, until its own raft knows. Nodes
// that keep a copy of the log stay.
func (e electorate) adjustNonvoters() (Change, bool) {
	for _, c := range e.cands {
		keeps := e.copies && c.staysInCluster()
		switch {
		case !c.Healthy || c.Voter || c.Self || c.Tried:
		case !c.Server && keeps:
			return Change{"add", c.ID, c.Addr, "it keeps a copy"}, true
		case !c.Server && c.Campaigns:
			return Change{"add", c.ID, c.Addr, "it does not know yet that it has no vote"}, true
		case c.Server && !c.Campaigns && !keeps:
			return Change{"remove", c.ID, "", "the voters are complete"}, true
		}
	}
	return Change{}, false
}

// fixStaleServers fixes what is certainly out of date in the configuration: old addresses, and servers
// that can never come back, because they left, because a new node has taken over their name, or because
// another node has their address. canRemove is true if the other voters have a healthy majority, so that
// it is safe to remove a dead voter.
func fixStaleServers(cands []Candidate, canRemove bool) (Change, bool) {
	taken := make(map[string]bool)
	for _, c := range cands {
		taken[c.Addr] = taken[c.Addr] || c.Healthy && !c.Server
	}
	for _, c := range cands {
		gone := !c.Known || !c.Healthy && taken[c.Addr]
		switch {
		case !c.Server || c.Tried:
		case c.Moved && c.Healthy:
			return Change{"address", c.ID, c.Addr, "it has moved"}, true
		case c.Self:
		case c.Left && (canRemove || !c.Voter):
			return Change{"remove", c.ID, "", "it has left"}, true
		case gone && (canRemove || !c.Voter):
			return Change{"remove", c.ID, "", "it is no node of the cluster any more"}, true
		}
	}
	return Change{}, false
}

// addVoter takes the next step towards one more voter: it first adds a node as a non-voter that copies
// the log, then promotes it. If no voter has to be replaced, two nodes are promoted together, because an
// even number of voters tolerates no more losses than one voter less, and two voters tolerate none.
// pending is true if there is a change, or a node to wait for.
func (e electorate) addVoter() (c Change, pending bool) {
	var ready, copying []Candidate
	for _, c := range e.cands {
		if c.Healthy && c.Server && !c.Voter && !c.Tried && !c.Leaves {
			copying = append(copying, c)
			if c.Caught {
				ready = append(ready, c)
			}
		}
	}
	if len(ready) > 1 || len(ready) == 1 && (e.voters%2 == 0 || e.lasting < e.voters) {
		next := e.sortByMachineVotes(ready)[0]
		return Change{"promote", next.ID, next.Addr, "it has caught up"}, true
	}
	for _, c := range e.sortByMachineVotes(e.cands) {
		if c.Healthy && !c.Server && !c.Tried && !c.Leaves && len(copying) < e.want-e.lasting {
			return Change{"add", c.ID, c.Addr, "a voter is needed"}, true
		}
	}
	return Change{}, len(copying) > len(ready)
}

// wantedVoters returns how many voters a cluster of this size should have. Nodes that are down count
// too: a short outage is no reason to want fewer voters.
func wantedVoters(nodes int) int {
	switch {
	case nodes >= 5:
		return 5
	case nodes >= 3:
		return 3
	}
	return 1
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
