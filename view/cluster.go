package view

import (
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
)

// quorum counts nodes and voters, and says so if there is no leader.
func (s *survey) quorum() {
	var missing []string
	for _, n := range s.nodes {
		here, votes := n.State == fsm.NodeAlive && !s.r.Silent[n.ID], slices.Contains(s.r.Voters, n.ID)
		if here {
			s.Nodes++
		}
		if here && votes {
			s.VotersAlive++
		} else if votes {
			missing = append(missing, n.Name)
		}
	}
	s.Voters = len(s.r.Voters)
	if s.Margin = max(0, s.VotersAlive-s.Voters/2-1); !s.r.NoLeader {
		return
	}
	s.Margin = -1
	s.find(NoQuorum, "", Watch, s.now, func(f *finding) {
		f.Headline, f.Cause = "there is no leader, so nothing can be decided", "the voters are electing one, or cannot reach each other"
		if s.r.Age > s.promise() {
			f.Severity = Act
		}
		if missing != nil {
			f.Cause = "no answer from " + listed(missing) + "; the other voters are electing one, or cannot reach each other"
			f.advise(startNode(listed(missing)))
		}
		if 2*s.VotersAlive > s.Voters || missing == nil {
			f.advise(advise("Check the network between the voters", "nodes --stale"))
			return
		}
		f.Severity, f.Headline = Act, "there is no quorum, so nothing can be decided"
		f.Cause = fmt.Sprintf("no answer from %s: that leaves %d of %d voters, and it takes %d; exclusive children stop", listed(missing), s.VotersAlive, s.Voters, s.Voters/2+1)
		f.advise(advise("If they are lost for good, recover from this node", "recover --help"))
	})
}

func startNode(name string) Remedy {
	return Remedy{Text: "Start the machine, or on " + name + " the node", Command: "systemctl start selfware-node"}
}

// cluster finds what is wrong with no single node or tree.
func (s *survey) cluster() {
	if s.r.Undecided != "" {
		s.find(ReplicasDiffer, "", Act, 0, func(f *finding) {
			f.Headline, f.Cause = "the voters have different states, so nothing can be decided", s.r.Undecided
			f.advise(advise("See how they differ", "nodes --stale"))
		})
	}
	if s.v.LockedOut(s.r.Leader) {
		s.locked(Watch)
	}
	if why := decide.Paced(s.v); why != "" {
		s.find(MovesLimited, "", Note, 0, func(f *finding) {
			f.Headline, f.Cause = "children of lost nodes move a few at a time", why
			f.advise(advise("Follow the moves", "events --follow"))
		})
	}
	s.versions()
	s.failoverRoom()
}

func (s *survey) locked(severity Severity) *finding {
	return s.find(Locked, "", severity, 0, func(f *finding) {
		f.Headline, f.Cause = "the cluster is locked", "all voters were off at once, so no child that needs a secret can start"
		f.advise(advise("Enter the recovery code", "unlock"))
	})
}

func (s *survey) versions() {
	by := make(map[string][]string)
	for _, n := range s.nodes {
		if n.State == fsm.NodeAlive {
			by[n.Version] = append(by[n.Version], n.Name)
		}
	}
	if len(by) < 2 {
		return
	}
	since, _ := s.v.LastOfNode("", "") // each start of a node leaves a record
	s.find(VersionsDiffer, "", s.after(since, forgotten, Note, Watch), since, func(f *finding) {
		f.Headline = fmt.Sprintf("the nodes run %d versions", len(by))
		for _, version := range slices.Sorted(maps.Keys(by)) {
			f.Cause = joined(f.Cause, version+" on "+listed(by[version]))
		}
		f.advise(Remedy{Text: "Install the same version everywhere, and reload", Command: "systemctl reload selfware-node"})
	})
}
