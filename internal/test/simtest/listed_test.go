package simtest

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// listEvery is how often the list of problems is compared with the processes.
const listEvery = 500 * time.Millisecond

// listWatch remembers since when children have neither a process nor a place in the list, under one leader.
// Without a leader, that is what the list says.
type listWatch struct {
	awaited  int // how many children have been in unlisted
	looked   time.Time
	term     uint64
	unlisted map[tree.Ref]time.Time
	listed   int // how often a child without a process was found in it
}

// longestGap is the most that explain allows any child.
func (s *sim) longestGap() (longest time.Duration) {
	gaps, _ := decide.GapsOf(string(s.opt.profile), true)
	for _, g := range gaps {
		longest = max(longest, g.Length())
	}
	return longest
}

// listsWhatIsDown: whatever should run and has no process, for longer than explain allows, is in the list.
func (s *sim) listsWhatIsDown() {
	w, l := &s.list, s.leader()
	if l == nil || time.Since(w.looked) < listEvery {
		return
	}
	before := w.unlisted
	if w.term != l.p.node.Term() {
		before = nil
	}
	w.looked, w.term, w.unlisted = time.Now(), l.p.node.Term(), make(map[tree.Ref]time.Time)
	for _, ref := range s.unlisted(l) {
		since, known := before[ref]
		if !known {
			since = time.Now()
			w.awaited++
		}
		if w.unlisted[ref] = since; time.Since(since) > s.longestGap() {
			s.failf("%s has had no process for %v, and is not in the list of problems", ref.Path, time.Since(since))
			delete(w.unlisted, ref)
		}
	}
}

// unlisted returns the children that should run, have no process, and are in no problem of a node's list.
func (s *sim) unlisted(m *machine) (refs []tree.Ref) {
	runs, now := make(map[string]bool), m.p.node.Now()
	for _, l := range s.procs.Running() {
		runs[l.Path] = true
	}
	r := problems.Reports{Leader: m.id, Silent: make(map[string]bool)}
	for _, member := range m.p.gossip.Members() {
		r.Silent[member.NodeID] = member.State != gossip.Alive
	}
	for _, id := range m.p.node.Unheard() {
		r.Silent[id] = true
	}
	m.p.node.Machine().View(func(v fsm.View) {
		if o := problems.Summarize(v, r, now); !isCut(o) {
			refs = s.notIn(o, v, runs, v.TreeNames()...)
			return
		}
		for _, r.Tree = range v.TreeNames() { // a large cluster has more problems than one list
			if o := problems.Summarize(v, r, now); !isCut(o) {
				refs = append(refs, s.notIn(o, v, runs, r.Tree)...)
			}
		}
	})
	return refs
}

func isCut(o view.Overview) bool { return o.Act+o.Watch+o.Notes > view.MaxProblems }

// notIn is unlisted for the trees of one complete list.
func (s *sim) notIn(o view.Overview, v fsm.View, runs map[string]bool, trees ...string) (refs []tree.Ref) {
	atRest := []tree.Phase{tree.PhaseStopping, tree.PhaseStopped, tree.PhaseFinished, tree.PhaseScheduled}
	listed, down := make(map[string]bool), 0
	for _, p := range o.Problems {
		down += p.Down
		for _, path := range p.Affects {
			listed[path] = true
		}
	}
	for _, name := range trees {
		for _, c := range v.Tree(name).Children() {
			switch {
			case c.Supervisor || runs[c.Path] || slices.Contains(atRest, c.Phase):
			case isSleeper(c.Path) && c.Phase == tree.PhaseRunning:
			case listed[c.Path]:
				s.list.listed++
			default:
				refs = append(refs, tree.Ref{Path: c.Path, Epoch: c.Epoch})
			}
		}
	}
	if down != o.Children-o.Running {
		s.failf("the list of problems explains %d children: %s", down, o.Sentence)
	}
	return refs
}

// TestListHasWhatIsDown: a child fits nowhere, and so the one after it does not start.
func TestListHasWhatIsDown(t *testing.T) {
	bubble(t, options{seed: 1, nodes: 3, profile: gossip.Fast}, func(s *sim) {
		s.formCluster()
		spec := statetest.Shop("a", "b")
		spec.Strategy, spec.Children[0].Placement.Needs = tree.RestForOne, map[string]string{"gpu": "yes"}
		s.client.send(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
		s.runFaultPhase(Plan{Safety: 3 * s.longestGap()})
		if s.list.listed == 0 {
			s.failf("nothing was down")
		}
	})
}
