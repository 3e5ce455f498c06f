package problems

import (
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/view"
)

// checkQuorum counts nodes and voters, and reports a problem if there is no leader.
func (s *survey) checkQuorum() {
	var missing []string
	for _, n := range s.nodes {
		here, votes := s.r.isReachable(n), slices.Contains(s.r.Voters, n.ID)
		if here && !s.isUnseenSinceRecovery(n.ID) {
			s.Nodes++
		}
		if here && votes {
			s.VotersAlive++
		} else if votes {
			missing = append(missing, n.Name)
		}
	}
	s.Voters = len(s.r.Voters)
	s.Margin = max(0, s.VotersAlive-s.Voters/2-1)
	if !s.r.NoLeader {
		return
	}
	s.Margin = -1
	s.addFinding(view.NoQuorum, "", view.Watch, s.now, func(f *finding) {
		f.Headline, f.Cause = "there is no leader, so the cluster cannot make changes", "the voters are electing a leader, or cannot reach each other"
		if s.r.Age > s.maxExclusiveDowntime() {
			f.Severity = view.Act
		}
		if missing != nil {
			f.Cause = "no answer from " + textutil.ShortList(missing) + "; the other voters are electing a leader, or cannot reach each other"
			f.addRemedies(startNodeRemedy(textutil.ShortList(missing)))
		}
		if 2*s.VotersAlive > s.Voters || missing == nil {
			f.addRemedies(commandRemedy("Check the network between the voters", "nodes --stale"))
			return
		}
		f.Severity, f.Headline = view.Act, "there is no quorum, so the cluster cannot make changes"
		f.Cause = fmt.Sprintf("no answer from %s: that leaves %d of %d voters, and a quorum needs %d; exclusive children stop", textutil.ShortList(missing), s.VotersAlive, s.Voters, s.Voters/2+1)
		f.addRemedies(commandRemedy("If they will never return, recover the cluster from this node", "recover --help"))
	})
}

func startNodeRemedy(name string) view.Remedy {
	return view.Remedy{Text: "Start the machine, or run this on " + name + "; if the node runs, check its network and its log", Command: "systemctl start selfware-node"}
}

// checkCluster finds the problems that do not belong to a single node or tree.
func (s *survey) checkCluster() {
	if s.r.Undecided != "" {
		s.addFinding(view.ReplicasDiffer, "", view.Act, 0, func(f *finding) {
			f.Headline, f.Cause = "the voters have different states, so the cluster cannot make changes", s.r.Undecided
			f.addRemedies(commandRemedy("See how they differ", "nodes --stale"))
		})
	}
	if s.v.LockedOut(s.r.Leader) {
		s.reportLocked(view.Watch)
	}
	if why := decide.Paced(s.v); why != "" {
		s.addFinding(view.MovesLimited, "", view.Note, 0, func(f *finding) {
			f.Headline, f.Cause = "children of lost nodes move a few at a time", why
			f.addRemedies(commandRemedy("Follow the moves", "events --follow"))
		})
	}
	s.checkVersions()
	s.checkVolumes()
	s.checkBackups()
	s.checkErasures()
	s.checkFiles()
	s.checkFailoverRoom()
	s.checkSpread()
}

func (s *survey) reportLocked(severity view.Severity) *finding {
	return s.addFinding(view.Locked, "", severity, 0, func(f *finding) {
		f.Headline, f.Cause = "the cluster is locked", "all voters were down at the same time; children that need a secret cannot start until you unlock it"
		f.addRemedies(commandRemedy("Enter the recovery code", "unlock"))
	})
}

func (s *survey) checkVersions() {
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
	s.addFinding(view.VersionsDiffer, "", s.severityByAge(since, forgottenAfter, view.Note, view.Watch), since, func(f *finding) {
		f.Headline = fmt.Sprintf("the nodes run %d different versions", len(by))
		for _, version := range slices.Sorted(maps.Keys(by)) {
			f.Cause = textutil.JoinClauses(f.Cause, version+" on "+textutil.ShortList(by[version]))
		}
		f.addRemedies(view.Remedy{Text: "Install the same version everywhere, and reload", Command: "systemctl reload selfware-node"})
	})
}
