package view

import (
	"slices"

	"github.com/selfware/selfware/fsm"
)

func (s *survey) cluster() {
	for _, n := range s.nodes {
		if n.State == fsm.NodeAlive && !s.r.Silent[n.ID] {
			if s.Nodes++; slices.Contains(s.r.Voters, n.ID) {
				s.VotersAlive++
			}
		}
	}
	s.Voters = len(s.r.Voters)
	if s.Margin = max(0, s.VotersAlive-s.Voters/2-1); s.r.NoLeader {
		s.Margin = -1
		s.add(Problem{Severity: Act, Kind: NoQuorum, Headline: "there is no quorum: nothing can be decided", Remedies: []Remedy{advise("See which voters are missing", "nodes", "--stale")}})
	}
}
