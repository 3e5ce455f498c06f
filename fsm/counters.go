package fsm

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// monitoring is what the state keeps for metrics and notifications.
type monitoring struct {
	Counters  []treeCounters `cbor:"1,keyasint,omitempty"` // by tree
	Notify    Notify         `cbor:"2,keyasint,omitzero"`
	Heartbeat Sealed         `cbor:"3,keyasint,omitzero" level:"4"`
}

type treeCounters struct {
	Tree   string  `cbor:"1,keyasint"`
	Counts []Count `cbor:"2,keyasint"` // in the order in which they were first counted
}

// Count is the number of restarts, moves or escalations that were decided in a tree.
type Count struct {
	Verdict tree.Verdict `cbor:"1,keyasint"`
	Cause   string       `cbor:"2,keyasint,omitempty"`
	Total   uint64       `cbor:"3,keyasint"`
	// Index and Wall are the log index and the wall clock of the last entry that increased Total.
	Index uint64 `cbor:"4,keyasint"`
	Wall  int64  `cbor:"5,keyasint"`
}

// The causes by which restarts and moves are counted. A move also counts as a restart. Escalations are
// counted without a cause.
var (
	RestartCauses = []string{"crash", "oom", "probe", "liveness", "group", "escalation", "update", "operator", "node"}
	MoveCauses    = []string{"crash", "oom", "operator", "node"}
)

// Count returns a counter of a tree.
func (v View) Count(name string, verdict tree.Verdict, cause string) Count {
	if i, found := v.s.monitoring.findTreeCounters(name); found {
		for _, c := range v.s.monitoring.Counters[i].Counts {
			if c.Verdict == verdict && c.Cause == cause {
				return c
			}
		}
	}
	return Count{}
}

func (m *monitoring) findTreeCounters(treeName string) (int, bool) {
	return slices.BinarySearchFunc(m.Counters, treeName, func(c treeCounters, treeName string) int { return cmp.Compare(c.Tree, treeName) })
}

// stepAndCount calls t.Step and adds its decisions to the counters.
func (s *state) stepAndCount(t *core.Tree, in tree.Input, at tree.Stamp) ([]tree.Decision, error) {
	if s.oldRulesLackCounters() {
		return t.Step(in, at)
	}
	ev := childEventOf(in)
	before := reportedRestarts(t, &ev)
	ds, err := t.Step(in, at)
	for i := range ds {
		switch d := &ds[i]; {
		case d.Verdict == tree.VerdictEscalate:
			s.addToCounter(t.Name(), d.Verdict, "", 1)
		case d.Verdict != tree.VerdictRestart && d.Verdict != tree.VerdictMove:
		case t.Program(d.Path) != nil: // skip supervisors: their workers have decisions of their own
			cause := causeLabel(d.Cause.Kind)
			if d.Verdict == tree.VerdictMove {
				s.addToCounter(t.Name(), d.Verdict, cause, 1)
			}
			if cause == "crash" {
				cause = crashLabel(&ev, t.Program(d.Path))
			}
			s.addToCounter(t.Name(), tree.VerdictRestart, cause, max(1, reportedRestarts(t, &ev)-before))
		}
	}
	return ds, err
}

func childEventOf(in tree.Input) tree.ChildEvent {
	if last, is := in.(tree.LastWord); is {
		return tree.ChildEvent(last)
	}
	ev, _ := in.(tree.ChildEvent)
	return ev
}

// reportedRestarts returns the restart count of the child if ev reports restarts that a disconnected
// node made, and 0 otherwise. A single decision stands for all of these restarts.
func reportedRestarts(t *core.Tree, ev *tree.ChildEvent) int {
	if ev.Type != tree.EventRestarted {
		return 0
	}
	st, _ := t.Child(ev.Path)
	return st.Restarts
}

func causeLabel(kind tree.CauseKind) string {
	switch kind {
	case tree.CauseOOM:
		return "oom"
	case tree.CauseGroup, tree.CauseDependency, tree.CauseShutdown:
		return "group"
	case tree.CauseEscalation, tree.CauseRetry:
		return "escalation"
	case tree.CauseUpdate, tree.CauseRevert, tree.CauseFiles, tree.CauseExtra:
		return "update"
	case tree.CauseOperator, tree.CauseResume, tree.CauseWord:
		return "operator"
	case tree.CauseNodeLost, tree.CauseDrain, tree.CauseNodes, tree.CausePlacement, tree.CauseRebalance:
		return "node"
	}
	return "crash"
}

// crashLabel returns the counted cause of a crash. It distinguishes failed health checks from other
// crashes.
func crashLabel(ev *tree.ChildEvent, p *tree.Program) string {
	switch {
	case ev.Reason == tree.ExitTimeout:
		return "liveness"
	case ev.Type == tree.EventCrashed && ev.PID != 0 && !ev.Unfit && p.Probe != nil:
		return "probe"
	}
	return "crash"
}

func (s *state) addToCounter(treeName string, verdict tree.Verdict, cause string, n int) {
	at, found := s.monitoring.findTreeCounters(treeName)
	if !found {
		s.monitoring.Counters = slices.Insert(s.monitoring.Counters, at, treeCounters{Tree: treeName})
	}
	own := &s.monitoring.Counters[at]
	i := slices.IndexFunc(own.Counts, func(c Count) bool { return c.Verdict == verdict && c.Cause == cause })
	if i < 0 {
		i = len(own.Counts)
		own.Counts = append(own.Counts, Count{})
	}
	own.Counts[i] = Count{verdict, cause, own.Counts[i].Total + uint64(n), s.index, s.wall}
}

// filteredTo returns a copy of m that has only the counters of the given trees.
func (m monitoring) filteredTo(trees map[string]*core.Tree) monitoring {
	kept := monitoring{Notify: m.Notify, Heartbeat: m.Heartbeat} // Counters stays nil if there are none, as it is after a restore
	for _, c := range m.Counters {
		if trees[c.Tree] != nil {
			kept.Counters = append(kept.Counters, treeCounters{c.Tree, slices.Clone(c.Counts)})
		}
	}
	return kept
}
