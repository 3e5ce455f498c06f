package simulate

import (
	"math"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// Report is the result of a simulation.
type Report struct {
	Trees   []string      `json:"trees"` // those applied at the start
	Nodes   int           `json:"nodes"`
	For     time.Duration `json:"for"`
	Assumed Assumed       `json:"assumed"`
	Faults  []spec.Fault  `json:"faults"`
	Events  []Event       `json:"events"`
	// Untold is the number of events that were left out because of MaxEvents.
	Untold   int       `json:"untold,omitempty"`
	Children []Summary `json:"children"`
	ByFault  []Summary `json:"by_fault"`
	// Lives lists the processes in start order. Gaps lists the periods in which a child had no process.
	Lives []Life `json:"lives"`
	Gaps  []Gap  `json:"gaps"`
	// Ports says what clients have seen.
	Ports []PortSummary `json:"ports,omitempty"`
}

// EventKind is the kind of an Event.
type EventKind string

const (
	KindFault    EventKind = "fault"
	KindLeader   EventKind = "leader"
	KindDecision EventKind = "decision"
	KindNode     EventKind = "node"
	KindTree     EventKind = "tree"
)

// Event is something that happened.
type Event struct {
	At      time.Duration `json:"at"`
	Kind    EventKind     `json:"kind"`
	Fault   int           `json:"fault,omitempty"` // number of a fault, from 1
	Verdict tree.Verdict  `json:"verdict,omitempty"`
	Path    string        `json:"path,omitempty"`
	Node    string        `json:"node,omitempty"`
	Text    string        `json:"text"`
}

// Summary summarizes the gaps of one child or of one fault.
type Summary struct {
	// For a child: its path, its node and phase at the end, and the number of restarts and moves.
	Path     string     `json:"path,omitempty"`
	Phase    tree.Phase `json:"phase,omitempty"`
	Node     string     `json:"node,omitempty"`
	Restarts int        `json:"restarts,omitempty"`
	Moves    int        `json:"moves,omitempty"`
	// Why is the reason why the child still waits for a node at the end, if it does.
	Why string `json:"why,omitempty"`
	// Twice is how long more than one process of the child ran at the same time.
	Twice time.Duration `json:"twice,omitempty"`
	// StandIn is how long stand-ins ran for the child.
	StandIn time.Duration `json:"stand_in,omitempty"`
	// Job is set for a job, which has no gaps.
	Job *JobSummary `json:"job,omitempty"`
	// For a fault: its number, from 1, and how many children had a gap because of it. Number 0
	// has the gaps without a fault.
	Fault    int `json:"fault,omitempty"`
	Children int `json:"children,omitempty"`

	Count  int           `json:"count"`
	Open   int           `json:"open,omitempty"` // gaps that had not ended
	Total  time.Duration `json:"total"`
	Median time.Duration `json:"median"`
	P90    time.Duration `json:"p90"`
	Max    time.Duration `json:"max"`
}

// addEvent adds an event to the report at the current time.
func (w *world) addEvent(e Event) {
	if len(w.report.Events) >= MaxEvents {
		w.report.Untold++
		return
	}
	e.At = w.now
	w.report.Events = append(w.report.Events, e)
}

// reportNewRecords adds the records of the last entry to the report.
func (w *world) reportNewRecords() {
	var records []fsm.Record
	w.machine.View(func(v fsm.View) { records, _ = v.Records(w.lastReported.index, w.lastReported.n, math.MaxInt32) })
	for _, r := range records {
		w.lastReported = recordPos{r.Index, r.N}
		e := Event{Kind: EventKind(r.Kind), Node: r.Node, Text: r.Sentence}
		if d := r.Decision; d != nil {
			e.Verdict = d.Verdict
			e.Path = d.Path
			e.Node = d.Node
			w.countJobDecision(d)
			if fault, ok := w.blame[d.Cause.Path]; ok {
				w.blame[d.Path] = fault
			} else if fault, ok := w.appliedByFault[tree.TreeName(d.Path)]; ok && (d.Cause.Kind == tree.CauseUpdate || d.Cause.Kind == tree.CauseRevert) {
				w.blame[d.Path] = fault
			}
		}
		w.addEvent(e)
	}
}

func (w *world) finishReport() Report {
	w.ledger.finalize(w.now)
	r := w.report
	r.Lives = w.ledger.lives
	r.Gaps = w.ledger.gaps
	r.Ports = w.finishPortSummaries()
	w.machine.View(func(v fsm.View) {
		for _, path := range w.allWorkerPaths(v) {
			s := summarizeGaps(r.Gaps, func(g Gap) bool { return g.Path == path })
			s.Path = path
			s.Twice = w.ledger.overlapTotal[path]
			for _, l := range w.ledger.standInsFor(path) {
				s.StandIn += l.To - l.From
			}
			s.Job = w.jobSummary(v, path)
			if t := v.Tree(tree.TreeName(path)); t != nil {
				st, _ := t.Child(path)
				s.Phase = st.Phase
				s.Node = st.Node
				s.Restarts = st.Restarts
				s.Moves = st.Moves
			}
			if waits, ok := decide.Explain(v, path); ok {
				s.Why = waits.Why
			}
			r.Children = append(r.Children, s)
		}
	})
	for i := range len(r.Faults) + 1 {
		s := summarizeGaps(r.Gaps, func(g Gap) bool { return g.Fault == i })
		s.Fault = i
		if i > 0 || s.Count > 0 {
			r.ByFault = append(r.ByFault, s)
		}
	}
	return *r
}

// allWorkerPaths returns the current workers, tree by tree in start order, followed by the workers that
// an update has removed. Extra instances that are gone are left out.
func (w *world) allWorkerPaths(v fsm.View) (paths []string) {
	known := make(map[string]bool)
	for _, name := range v.TreeNames() {
		for _, st := range v.Tree(name).Children() {
			if !st.Supervisor {
				paths = append(paths, st.Path)
				known[st.Path] = true
			}
		}
	}
	for _, l := range w.ledger.lives {
		if !known[l.Path] && w.ledger.regular[l.Path] {
			paths = append(paths, l.Path)
			known[l.Path] = true
		}
	}
	return paths
}

// statusOf returns the status of a child, or the zero value if there is no such child.
func (w *world) statusOf(path string) (status tree.Status) {
	w.machine.View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			status, _ = t.Child(path)
		}
	})
	return status
}

func summarizeGaps(gaps []Gap, include func(Gap) bool) (s Summary) {
	var lengths []time.Duration
	paths := make(map[string]bool)
	for _, g := range gaps {
		if !include(g) {
			continue
		}
		lengths = append(lengths, g.Length())
		paths[g.Path] = true
		s.Total += g.Length()
		if g.Open {
			s.Open++
		}
	}
	s.Count, s.Children = len(lengths), len(paths)
	if s.Count == 0 {
		return s
	}
	slices.Sort(lengths)
	s.Median = percentile(lengths, 50)
	s.P90 = percentile(lengths, 90)
	s.Max = lengths[len(lengths)-1]
	return s
}

// percentile returns the smallest length that at least q percent of the lengths do not exceed.
func percentile(sorted []time.Duration, q int) time.Duration {
	return sorted[(len(sorted)*q+99)/100-1]
}
