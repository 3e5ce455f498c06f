package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
)

// MaxProblems is the maximum length of the list. The least severe problems are left out.
const MaxProblems = 100

// reservedNodeSlots is how many entries of the list are reserved for warnings about nodes, so that many
// failed trees do not hide a lost voter.
const reservedNodeSlots = 10

// Overview summarizes a cluster: one sentence, its counts, and the list of problems.
type Overview struct {
	Sentence string `json:"sentence" example:"All right. 469 of 469 children run. 3 nodes are up, and the cluster can lose any one node."`
	Act      int    `json:"act" doc:"Number of critical problems, including those left out of the list"`
	Watch    int    `json:"watch" doc:"Number of warnings"`
	Notes    int    `json:"notes" doc:"Number of problems with the severity info"`

	Children int `json:"children" doc:"Workers that should run"`
	Running  int `json:"running"`
	// Unreachable is part of Running.
	Unreachable int `json:"unreachable,omitempty" doc:"How many of the running workers are on suspect nodes, so that nobody knows whether they still run"`
	Nodes       int `json:"nodes" doc:"Nodes that are alive"`

	Leader       string `json:"leader,omitempty"`
	Voters       int    `json:"voters"`
	VotersAlive  int    `json:"voters_alive"`
	Margin       int    `json:"margin" doc:"How many more voters the cluster can lose; -1 without a quorum"`
	FailoverRoom bool   `json:"failover_room" doc:"Whether the other nodes have enough CPU and memory for the children of the fullest node"`

	Index      uint64        `json:"index"`
	Now        time.Time     `json:"now" doc:"The current time on the clock of the last leader, which all times here use. Compute ages from it"`
	Age        time.Duration `json:"age" doc:"Nanoseconds since the answering node last had contact with a leader"`
	LastChange time.Time     `json:"last_change,omitzero"`

	Problems []Problem `json:"problems" doc:"The worst first"`
}

// Problems lists what is wrong at the cluster time now, the worst first.
func Problems(v fsm.View, r Reports, now time.Duration) []Problem {
	return Summarize(v, r, now).Problems
}

// Summarize is like Problems, but also returns the summary sentence and the counts.
func Summarize(v fsm.View, r Reports, now time.Duration) Overview {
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
		rank := f.Severity.rank()
		by[rank] = append(by[rank], f)
		if f.Severity == Watch && f.Path == "" {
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
		room := MaxProblems - len(s.Problems) - kept[rank]
		if rank == Watch.rank() && len(all) > room {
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
		todo = append(todo, formatCount(s.Act, "critical problem", "critical problems"))
	}
	if s.Watch > 0 {
		todo = append(todo, formatCount(s.Watch, "warning", "warnings"))
	}
	verdict := cmp.Or(strings.Join(todo, ", "), "All right")
	nodesUp := formatCount(s.Nodes, "node is up", "nodes are up")
	runs := fmt.Sprintf("%s of %s. %s", formatNumber(s.Running), formatCount(s.Children, "child runs", "children run"), nodesUp)
	switch {
	case s.r.NoLeader:
		return fmt.Sprintf("%s. As of %s ago, %s of %s.", verdict, Span(s.Age), formatNumber(s.Running), formatCount(s.Children, "child ran", "children ran"))
	case s.Unreachable > 0:
		runs = fmt.Sprintf("%s of %s, and %s. %s", formatNumber(s.Running-s.Unreachable), formatCount(s.Children, "child runs", "children run"),
			formatCount(s.Unreachable, "is on a suspect node", "are on a suspect node"), nodesUp)
	case todo == nil && s.Running < s.Children:
		verdict = "Nothing to act on"
	case s.Children == 0:
		runs = "No programs need to be running. " + nodesUp
	case todo == nil && s.Margin > 0 && s.FailoverRoom && !s.pinned:
		runs += ", and the cluster can lose any one node"
	}
	return verdict + ". " + runs + "."
}
