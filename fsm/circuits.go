package fsm

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file keeps new children off bad nodes, with a circuit breaker for each node. A node on which
// everything fails (a full disk, a broken library) must not get more children. But a child that fails
// everywhere must not make all nodes look bad. These rules tell the two cases apart:
//
//   1. A failure is anything that counts against the child's restart limit: a crash, a signal, a
//      non-zero exit code, or a failed start. An exit that was ordered, or was caused by a node, a lease
//      or a sibling, is not a failure. Neither is a crash that a disconnected node handled itself,
//      because it is reported late. An out-of-memory kill is a failure if the machine was full, but not
//      if the child reached its own limit.
//   2. A failure counts against its node for 60 s, once per child.
//   3. If a child fails on another node within 60 s of its last failure, the child is to blame. None of
//      its failures count against any node until it has gone 60 s without failing.
//   4. Failures of five different children on one node open the node's circuit.
//   5. At most half of the live nodes can have an open circuit. If more seem bad, the cause is something
//      that the children share, not the nodes. In a cluster of one node, failures never open the
//      circuit.
//
// While a circuit is open, no child is placed on the node for 30 s. Then the circuit is half-open: at
// most three children at a time are placed there as trials. A trial succeeds if its life is up 10 s
// after it was placed, and fails if the life fails before then. The trial is ignored if neither has
// happened by then, or if rule 3 blames the child. Three successful trials close the circuit and clear
// all failures on the node. One failed trial opens it again. No trial lasts longer than 10 s of cluster
// time, so a trial cannot keep a circuit half-open for ever.
//
// Package placement respects the circuits. If all nodes that fit have open circuits, it uses the least
// bad node, because running on a bad node is better than not running. An operator's move --to ignores
// circuits. A circuit does not move the children that are already on the node: they restart in place as
// far as their restart limit allows, and move_after moves them elsewhere.
//
// A node also reports its own health (TypeNodeHealth; the checks are in supervisor/health). While the
// node is unhealthy its circuit stays open, however much time passes and however many other circuits are
// open. Afterwards the circuit closes as described above: 30 s later, through trials. A report is valid
// until the next report, even across a restart of the node.
//
// All times are cluster time. Reading a circuit between two entries gives the state that the next entry
// will compute. Nothing is stored for a closed circuit, and a failure is stored for at most two minutes.
// Code that has another reason to keep children off a node can open its circuit with tripCircuit.

const (
	// faultWindow is how long a failure counts against a node or a child.
	faultWindow = 60 * time.Second
	// trialTime is the time after its placement at which a life must be up for its trial to succeed.
	trialTime = 10 * time.Second
	// MaxFaults is the maximum number of children whose recent failures are stored. The failures of
	// further children count against no node: when so many fail, the cause is not a single node.
	MaxFaults = 8_192
)

// circuitConfig holds the default settings, but no TrialTimeout, because advanceCircuits ends each trial
// after trialTime.
var circuitConfig = func() breaker.Config {
	c := breaker.DefaultConfig()
	c.TrialTimeout = 0
	return c
}()

// fault is the last failure of a child.
type fault struct {
	Path string        `cbor:"1,keyasint"`
	Node string        `cbor:"2,keyasint"`
	At   time.Duration `cbor:"3,keyasint"`
	// Roams is true if the child had failed on another node shortly before, so the child is to blame.
	Roams bool `cbor:"4,keyasint,omitempty"`
}

// circuit is the circuit breaker of a node. Closed circuits are not stored.
type circuit struct {
	Node  string          `cbor:"1,keyasint"`
	State breaker.Circuit `cbor:"2,keyasint"`
	Why   string          `cbor:"3,keyasint"`
	// OnTrial holds the life for each of State.Trials, in the same order; see applyEvent.
	OnTrial []tree.Ref `cbor:"4,keyasint,omitempty"`
}

// applyEvent returns the circuit after ev. If ev begins a trial, life is the life on trial. State and
// OnTrial change together here, so every trial has its life.
func (c circuit) applyEvent(ev breaker.Event, life tree.Ref, now time.Duration) circuit {
	trials, lives := c.State.Trials, c.OnTrial
	c.State, _ = c.State.Step(circuitConfig, ev, now)
	c.OnTrial = nil
	for _, t := range c.State.Trials {
		if i := slices.Index(trials, t); i >= 0 {
			c.OnTrial = append(c.OnTrial, lives[i])
		} else {
			c.OnTrial = append(c.OnTrial, life)
		}
	}
	return c
}

// withoutInvalidTrials repairs a circuit read from a snapshot. Earlier builds gave the same id to trials
// of lives with the same epoch, and then miscounted them. Such trials are dropped.
func (c circuit) withoutInvalidTrials() circuit {
	ids := make(map[uint64]bool)
	for _, t := range c.State.Trials {
		ids[t.ID] = true
	}
	if len(ids) != len(c.State.Trials) || len(ids) != len(c.OnTrial) {
		c.State.Trials, c.OnTrial = nil, nil
	}
	return c
}

// hasCrashDecision reports whether one of the decisions responds to a failure of the child at path
// itself. An exit that was ordered, was normal, or was caused by a node or a lease is not such a
// failure.
func hasCrashDecision(decisions []tree.Decision, path string) bool {
	return slices.ContainsFunc(decisions, func(d tree.Decision) bool {
		return d.Path == path && (d.Cause.Kind == tree.CauseCrash || d.Cause.Kind == tree.CauseOOM) && d.Cause.Path == path
	})
}

// recordFailure counts a failure against the node where it happened, or against the child.
func (s *state) recordFailure(nodeID string, ev tree.ChildEvent) {
	n := s.nodes[nodeID]
	if n == nil {
		return
	}
	last, failed := s.faults[ev.Path]
	roams := failed && s.clock-last.At <= faultWindow && (last.Roams || last.Node != nodeID)
	remembered := failed || len(s.faults) < MaxFaults
	if remembered {
		s.setFault(fault{Path: ev.Path, Node: nodeID, At: s.clock, Roams: roams})
	}
	if s.isNodeUnhealthy(nodeID) {
		return // the circuit is already open, and stays open until the node is healthy
	}
	if c, ok := s.circuits[nodeID]; ok {
		outcome := breaker.Failure
		if roams {
			outcome = breaker.Abandoned
		}
		s.storeCircuit(n, c.endTrial(tree.Ref{Path: ev.Path, Epoch: ev.Epoch}, outcome, s.clock), newMessage("trial-failed", text(ev.Path)))
		return
	}
	if roams || !remembered || len(s.faultsByNode[nodeID]) < circuitConfig.FailureThreshold || !s.mayOpenCircuit() {
		return
	}
	if paths := s.recentlyFailedPaths(nodeID); s.countDistinctChildren(paths) >= circuitConfig.FailureThreshold {
		s.tripCircuit(n, newMessage("faults", numberText(len(paths)), durationText(faultWindow)), formatPathList(paths))
	}
}

// shownPaths is how many children are named when a circuit opens.
const shownPaths = 5

func formatPathList(paths []string) text {
	if more := len(paths) - shownPaths; more > 0 {
		return newMessage("some", text(strings.Join(paths[:shownPaths], ", ")), numberText(more))
	}
	return text(strings.Join(paths, ", "))
}

// tripCircuit opens a node's circuit, or restarts its timeout if it is already open. why is stored and
// appears in each decision that leaves the node out, so it must be short. children names the failed
// children, and appears only in one record.
func (s *state) tripCircuit(n *Node, why, children text) {
	s.openCircuit(n.ID, why)
	s.appendNodeRecord(n, "circuit.opened", why, children, durationText(circuitConfig.ResetTimeout))
}

func (s *state) openCircuit(nodeID string, why text) {
	c := s.circuits[nodeID]
	c.Node, c.Why = nodeID, s.storedText(why)
	s.circuits[nodeID] = c.applyEvent(breaker.Tripped{}, tree.Ref{}, s.clock)
}

// mayOpenCircuit reports whether one more circuit may open. At most half of the live nodes can have a
// circuit that is not closed. If more nodes seem bad, the nodes are not the cause.
func (s *state) mayOpenCircuit() bool {
	alive, open := 0, 1
	for id, n := range s.nodes { // order-free: sums
		if n.State == NodeAlive {
			alive++
			if _, bad := s.circuits[id]; bad {
				open++
			}
		}
	}
	return 2*open <= alive
}

// recentlyFailedPaths returns the children that recently failed on this node and nowhere else, sorted.
// It also drops failures that have expired. The list is never long, because these failures open the
// circuit.
func (s *state) recentlyFailedPaths(nodeID string) (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(s.faultsByNode[nodeID])) {
		if f := s.faults[path]; s.clock-f.At <= faultWindow {
			paths = append(paths, path)
		} else {
			s.dropFault(path)
		}
	}
	return paths
}

// countDistinctChildren counts the children at paths. All instances of a child count as one, because
// they run the same program.
func (s *state) countDistinctChildren(paths []string) int {
	kinds := make(map[string]bool)
	for _, path := range paths {
		kind := path
		if t := s.trees[tree.TreeName(path)]; t != nil {
			kind = cmp.Or(t.Kin(path), path)
		}
		kinds[kind] = true
	}
	return len(kinds)
}

// setFault stores the last failure of a child. Only setFault and dropFault change s.faults and its
// index, s.faultsByNode.
func (s *state) setFault(f fault) {
	old, failed := s.faults[f.Path]
	if failed && old.Node == f.Node && old.Roams == f.Roams {
		s.faults[f.Path] = f
		return
	}
	s.dropFault(f.Path)
	s.faults[f.Path] = f
	if f.Roams {
		return
	}
	if s.faultsByNode[f.Node] == nil {
		s.faultsByNode[f.Node] = make(map[string]bool)
	}
	s.faultsByNode[f.Node][f.Path] = true
}

func (s *state) dropFault(path string) {
	f := s.faults[path]
	delete(s.faults, path)
	delete(s.faultsByNode[f.Node], path)
	if len(s.faultsByNode[f.Node]) == 0 {
		delete(s.faultsByNode, f.Node)
	}
}

// beginTrial makes a newly placed life a trial of the node's circuit, if the circuit is half-open and
// has room. Placement has made sure that there is room, or that no other node fits. The id of the trial
// is the position of the assignment in the log, which is unique. The epoch of the life would not be
// unique, because lives that were decided on together share an epoch.
func (s *state) beginTrial(nodeID string, life tree.Ref) {
	c, ok := s.circuits[nodeID]
	if !ok || s.isNodeUnhealthy(nodeID) {
		return
	}
	id := tree.Stamp{Index: s.index, Pos: s.pos}.Epoch()
	s.circuits[nodeID] = c.applyEvent(breaker.Asked{ID: uint64(id)}, life, s.clock)
}

// endTrial returns the circuit after the trial of life has ended with outcome o. If life is not on
// trial, the circuit is unchanged.
func (c circuit) endTrial(life tree.Ref, o breaker.Outcome, now time.Duration) circuit {
	i := slices.Index(c.OnTrial, life)
	if i < 0 {
		return c
	}
	ticket := breaker.Ticket{ID: c.State.Trials[i].ID, Turn: c.State.Turn}
	return c.applyEvent(breaker.Ended{Ticket: ticket, Outcome: o}, life, now)
}

// advanceCircuits applies the passage of time since the previous entry: it drops expired failures, and
// moves circuits to their next state.
func (s *state) advanceCircuits(previousClock time.Duration) {
	if previousClock/faultWindow != s.clock/faultWindow {
		for path, f := range s.faults { // order-free: each is judged alone
			if s.clock-f.At > faultWindow {
				s.dropFault(path)
			}
		}
	}
	if len(s.circuits) == 0 {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(s.circuits)) {
		if n := s.nodes[id]; n == nil || n.State == NodeGone {
			delete(s.circuits, id)
		} else {
			s.storeCircuit(n, s.circuitAt(s.circuits[id], s.clock), "")
		}
	}
}

// circuitAt returns c as it is at the time now. A trial whose time is over succeeds if its life is up,
// and is ignored otherwise.
func (s *state) circuitAt(c circuit, now time.Duration) circuit {
	if s.isNodeUnhealthy(c.Node) {
		return c
	}
	c = c.applyEvent(breaker.Passed{}, tree.Ref{}, now)
	trials := c.State.Trials
	for i, life := range c.OnTrial {
		if now-trials[i].Since < trialTime || c.State.State != breaker.HalfOpen {
			break
		}
		outcome := breaker.Abandoned
		if s.isLifeRunning(life) {
			outcome = breaker.Success
		}
		c = c.endTrial(life, outcome, now)
	}
	return c
}

func (s *state) isLifeRunning(life tree.Ref) bool {
	t := s.trees[tree.TreeName(life.Path)]
	if t == nil {
		return false
	}
	st, ok := t.Child(life.Path)
	return ok && st.Epoch == life.Epoch && st.Phase == tree.PhaseRunning
}

// storeCircuit stores the new circuit of a node, and adds a record if its state has changed. A closed
// circuit is deleted, together with all failures that counted against the node.
func (s *state) storeCircuit(n *Node, c circuit, why text) {
	was := s.circuits[n.ID].State.State
	if c.State.State == breaker.Open && was != breaker.Open {
		c.Why = s.storedText(newMessage("trials-failed"))
	}
	s.circuits[n.ID] = c
	switch is := c.State.State; {
	case is == was:
	case is == breaker.Open:
		s.appendNodeRecord(n, "circuit.opened-again", why, durationText(circuitConfig.ResetTimeout))
	case is == breaker.HalfOpen:
		s.appendNodeRecord(n, "circuit.half-open", numberText(circuitConfig.HalfOpenMaxRequests))
	default:
		delete(s.circuits, n.ID)
		for _, path := range slices.Sorted(maps.Keys(s.faultsByNode[n.ID])) {
			s.dropFault(path)
		}
		s.appendNodeRecord(n, "circuit.closed", numberText(circuitConfig.SuccessThreshold), durationText(trialTime))
	}
}

// Circuit says whether new lives can be placed on a node.
type Circuit struct {
	State breaker.State
	Since time.Duration // cluster time
	// Room is how many lives can be placed there as trials now.
	Room int
	// Why is the reason why the circuit opened. It is empty if the circuit is closed.
	Why string
}

// Circuit returns the circuit of a node at a cluster time, which may be later than the last
// entry.
func (v View) Circuit(id string, now time.Duration) Circuit {
	c, ok := v.s.circuits[id]
	if !ok {
		return Circuit{}
	}
	c = v.s.circuitAt(c, max(now, v.s.clock))
	if c.State.State == breaker.Closed {
		return Circuit{}
	}
	return Circuit{State: c.State.State, Since: c.State.Since, Room: c.State.Room(circuitConfig), Why: message.Today.Words(text(c.Why))}
}
