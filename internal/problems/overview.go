package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/view"
)

// reservedNodeSlots is how many entries of the list are reserved for warnings about nodes, so that many
// failed trees do not hide a lost voter.
const reservedNodeSlots = 10

// List returns what is wrong at the cluster time now, the worst first.
func List(v fsm.View, r Reports, now time.Duration) []view.Problem {
	return Summarize(v, r, now).Problems
}

// Summarize is like List, but also returns the summary sentence and the counts.
func Summarize(v fsm.View, r Reports, now time.Duration) view.Overview {
	s := newSurvey(v, r, now)
	s.checkQuorum()
	for _, n := range s.nodes {
		s.checkNode(n)
	}
	for _, name := range v.TreeNames() {
		s.checkTree(name)
	}
	s.checkCluster()
	s.linkConsequences()
	s.checkSites()
	s.checkTokens()
	s.deferConsequencesOfSuspicions()
	s.buildOverview()
	return s.Overview
}

// buildOverview sorts and counts the findings. Within a severity, it sorts by the effect on users. After that,
// problems of the whole cluster come first, because they may explain the others.
func (s *survey) buildOverview() {
	var by [3][]*finding
	var kept [3]int // slots that each severity leaves for the next
	for _, f := range s.findings {
		f.PostAfter = s.postDelayOf(f)
		rank := rankOf(f.Severity)
		by[rank] = append(by[rank], f)
		if f.Severity == view.Watch && f.Path == "" {
			kept[0] = min(kept[0]+1, reservedNodeSlots)
		}
	}
	s.Act, s.Watch, s.Notes = len(by[0])+s.omitted[0], len(by[1])+s.omitted[1], len(by[2])+s.omitted[2]
	for rank, all := range by {
		slices.SortFunc(all, func(a, b *finding) int {
			if order := cmp.Or(cmp.Compare(a.impactRank(), b.impactRank()), strings.Compare(a.Path, b.Path)); order != 0 {
				return order
			}
			return cmp.Or(cmp.Compare(s.names.Of(a.Node), s.names.Of(b.Node)), cmp.Compare(a.ID, b.ID))
		})
		room := view.MaxProblems - len(s.Problems) - kept[rank]
		if rank == rankOf(view.Watch) && len(all) > room {
			all = movePostedFirst(all)
		}
		for _, f := range all[:min(len(all), room)] {
			s.Problems = append(s.Problems, s.toProblem(f))
		}
	}
	s.Sentence = s.summarySentence()
}

func (s *survey) summarySentence() string {
	var todo []string
	if s.Act > 0 {
		todo = append(todo, textutil.LargeCount(s.Act, "critical problem", "critical problems"))
	}
	if s.Watch > 0 {
		todo = append(todo, textutil.LargeCount(s.Watch, "warning", "warnings"))
	}
	verdict := cmp.Or(strings.Join(todo, ", "), "All right")
	nodesUp := textutil.LargeCount(s.Nodes, "node is up", "nodes are up")
	runs := s.describeRunningCount() + ". " + nodesUp
	if s.Children == 0 {
		runs = "No programs need to be running. " + nodesUp
	}
	switch {
	case s.r.NoLeader:
		return fmt.Sprintf("%s. As of %s ago, %s of %s.", verdict, view.Span(s.Age), textutil.Number(s.Running), textutil.LargeCount(s.Children, "child ran", "children ran"))
	case s.missingReports > 0:
		missing := textutil.LargeCount(s.missingReports, "node has not reported its own problems", "nodes have not reported their own problems")
		return fmt.Sprintf("%s. %s. %s yet.", cmp.Or(strings.Join(todo, ", "), "No known problems"), runs, missing)
	case s.Unreachable > 0: // the count says all that is known
	case todo == nil && s.Running < s.Children:
		verdict = "Nothing to act on"
	case todo == nil && s.Children > 0 && s.Margin > 0 && s.FailoverRoom && !s.pinned:
		runs += ", and the cluster can lose any one node"
	}
	return verdict + ". " + runs + "."
}

// rankOf returns the position of a severity in the list of problems.
func rankOf(s view.Severity) int {
	return slices.Index([]view.Severity{view.Act, view.Watch, view.Note}, s)
}

// describeRunningCount says how many workers run, and how many are asleep or on a suspect node.
func (s *survey) describeRunningCount() string {
	text := textutil.Number(s.Running-s.Unreachable-s.asleep) + " of " + textutil.LargeCount(s.Children, "child runs", "children run")
	var others []string
	if s.asleep > 0 {
		others = append(others, textutil.LargeCount(s.asleep, "is asleep", "are asleep"))
	}
	if s.Unreachable > 0 {
		others = append(others, textutil.LargeCount(s.Unreachable, "is on a suspect node", "are on a suspect node"))
	}
	if len(others) == 0 {
		return text
	}
	return text + ", and " + textutil.AndList(others)
}
