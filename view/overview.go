package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
)

// MaxProblems is the length of the list at most. The least severe are left out.
const MaxProblems = 100

// nodePlaces of the list are kept for nodes to watch, so that many failed trees do not hide a lost voter.
const nodePlaces = 10

// Overview is the first screen: one sentence, its figures, and the list.
type Overview struct {
	Sentence string `json:"sentence" example:"All right. 469 of 469 children run on 3 nodes, and any one node may be lost."`
	Act      int    `json:"act" doc:"Number of problems to act on, also those beyond the end of the list"`
	Watch    int    `json:"watch"`
	Notes    int    `json:"notes"`

	Children int `json:"children" doc:"Workers that should run"`
	Running  int `json:"running"`
	Nodes    int `json:"nodes" doc:"Nodes that are alive"`

	Leader       string `json:"leader,omitempty"`
	Voters       int    `json:"voters"`
	VotersAlive  int    `json:"voters_alive"`
	Margin       int    `json:"margin" doc:"Voters that may yet be lost; -1 without a quorum"`
	FailoverRoom bool   `json:"failover_room" doc:"The other nodes have the cpu and memory for the children of the fullest one"`

	Index      uint64        `json:"index"`
	Now        time.Time     `json:"now" doc:"By the clock of the last leader, as all times here; compute ages from it"`
	Age        time.Duration `json:"age" doc:"Nanoseconds since the answering node has last heard from a leader"`
	LastChange time.Time     `json:"last_change,omitzero"`

	Problems []Problem `json:"problems" doc:"The worst first"`
}

// Problems lists what is wrong at the cluster time now, the worst first.
func Problems(v fsm.View, r Reports, now time.Duration) []Problem {
	return Summarize(v, r, now).Problems
}

// Summarize is Problems with the sentence and the figures that stand above the list.
func Summarize(v fsm.View, r Reports, now time.Duration) Overview {
	s := newSurvey(v, r, now)
	s.quorum()
	for _, n := range s.nodes {
		s.node(n)
	}
	for _, name := range v.TreeNames() {
		s.tree(name)
	}
	s.cluster()
	s.finish()
	return s.Overview
}

// finish sorts and counts. What concerns the whole cluster comes first, since it may explain the rest.
func (s *survey) finish() {
	var by [3][]*finding
	var kept [3]int // places that a severity leaves to the next
	for _, f := range s.findings {
		rank := f.Severity.rank()
		by[rank] = append(by[rank], f)
		if f.Severity == Watch && f.Path == "" {
			kept[0] = min(kept[0]+1, nodePlaces)
		}
	}
	s.Act, s.Watch, s.Notes = len(by[0])+s.omitted[0], len(by[1])+s.omitted[1], len(by[2])+s.omitted[2]
	for rank, all := range by {
		slices.SortFunc(all, func(a, b *finding) int {
			if a.Path != b.Path {
				return strings.Compare(a.Path, b.Path)
			}
			return cmp.Or(cmp.Compare(s.names.Of(a.Node), s.names.Of(b.Node)), cmp.Compare(a.ID, b.ID))
		})
		for _, f := range all[:min(len(all), MaxProblems-len(s.Problems)-kept[rank])] {
			s.Problems = append(s.Problems, s.problem(f))
		}
	}
	s.Sentence = s.sentence()
}

func (s *survey) sentence() string {
	var todo []string
	if s.Act > 0 {
		todo = append(todo, fmt.Sprint(s.Act, " to act on"))
	}
	if s.Watch > 0 {
		todo = append(todo, fmt.Sprint(s.Watch, " to watch"))
	}
	verdict := cmp.Or(strings.Join(todo, ", "), "All right")
	runs := fmt.Sprintf("%s of %s on %s", number(s.Running), count(s.Children, "child runs", "children run"), count(s.Nodes, "node", "nodes"))
	switch {
	case s.r.NoLeader:
		return fmt.Sprintf("%s. As of %s ago, %s of %s.", verdict, Span(s.Age), number(s.Running), count(s.Children, "child ran", "children ran"))
	case todo == nil && s.Running < s.Children:
		verdict = "Nothing to act on"
	case s.Children == 0:
		runs = "Nothing has to run now, on " + count(s.Nodes, "node", "nodes")
	case todo == nil && s.Margin > 0 && s.FailoverRoom && !s.pinned:
		runs += ", and any one node may be lost"
	}
	return verdict + ". " + runs + "."
}
