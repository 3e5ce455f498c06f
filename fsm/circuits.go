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

// This file keeps new children off bad nodes. A node on which everything fails (a full disk, a
// broken library) must not get more children. But a child that fails everywhere must not make all
// nodes look bad. These rules tell the two apart:
//
//  1. A failure is a crash, a signal, an exit code that is not 0, or a start that failed:
//     everything that is charged to the child. What was ordered, or was caused by a node, a lease
//     or a sibling, is none. Neither are crashes that a disconnected node answered itself, since
//     they are reported late. A kill for lack of memory is one if the machine was full, and none at
//     the child's own limit.
//  2. A failure counts against its node for 60 s, once per child.
//  3. If a child fails on another node within 60 s of its last failure, the child is to blame:
//     none of its failures counts against any node until it has not failed for 60 s.
//  4. Failures of five different children on one node open its circuit.
//  5. At most half of the nodes that are alive can have an open circuit. If more seem bad, the
//     cause is something that the children share, and not the nodes. The circuit of a single node
//     never opens.
//
// While a circuit is open, no child is placed on the node for 30 s. Then it is half-open: at most
// three children at once are placed there as trials. A trial is good if its life is up 10 s after
// it was placed, and bad if it fails before that. It says nothing if the life is neither by then,
// or if the failure is the child's own by rule 3. Three good trials close the circuit and clear
// all failures on the node; a bad one opens it again. No trial lasts longer than 10 s of cluster
// time, so a circuit cannot stay half-open for ever.
//
// Package placement obeys the circuits. If all nodes that fit have open circuits, it uses the
// least bad one, since a child runs better on a bad node than nowhere. An operator's move --to
// ignores circuits. A circuit moves no child that is already there: those restart in place as
// their own window allows, and move_after takes them elsewhere.
//
// A node also reports its own health (TypeNodeHealth; supervisor/health has the checks). While it
// is unhealthy its circuit is open, however much time passes and however many other nodes have
// open ones. After that it closes as above: 30 s later, by trials. A report counts until the next
// one, also over a restart of the node.
//
// All times are cluster time. A look at a circuit between two entries shows what the next entry
// will make of it. Nothing is stored about a closed circuit, and about a failure nothing for
// longer than two minutes. Code that has another reason to keep children off a node can open its
// circuit with trip.

const (
	// faultWindow is how long a failure counts against a node or a child.
	faultWindow = 60 * time.Second
	// trialTime is how long after its placement a life must be up for a good trial.
	trialTime = 10 * time.Second
	// MaxFaults is how many children with recent failures are remembered. If more children fail,
	// their failures count against no node: with so many, the cause is not a single node.
	MaxFaults = 8_192
)

// circuitConfig has the default settings. pass ends the trials after trialTime, so the circuit
// needs no time limit of its own.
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
	// Roams: it had failed on another node shortly before, so the child is to blame.
	Roams bool `cbor:"4,keyasint,omitempty"`
}

// circuit is the circuit of a node. Closed ones are not stored.
type circuit struct {
	Node  string          `cbor:"1,keyasint"`
	State breaker.Circuit `cbor:"2,keyasint"`
	Why   string          `cbor:"3,keyasint"`
	// OnTrial are the lives for State.Trials, in the same order; see step.
	OnTrial []tree.Ref `cbor:"4,keyasint,omitempty"`
}

// step applies one event. life is the life of the trial that the event may begin. Only this
// function changes State and OnTrial, so every trial has its life.
func (c circuit) step(ev breaker.Event, life tree.Ref, now time.Duration) circuit {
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

// repaired returns a circuit from a snapshot in a valid form. Earlier builds gave the same id to
// trials of lives with the same epoch, and then miscounted them. Such trials are dropped.
func (c circuit) repaired() circuit {
	ids := make(map[uint64]bool)
	for _, t := range c.State.Trials {
		ids[t.ID] = true
	}
	if len(ids) != len(c.State.Trials) || len(ids) != len(c.OnTrial) {
		c.State.Trials, c.OnTrial = nil, nil
	}
	return c
}

// crashed reports whether the decisions answer a failure of the child itself. An end that was
// ordered, was normal, or was caused by a node or a lease is none.
func crashed(ds []tree.Decision, path string) bool {
	return slices.ContainsFunc(ds, func(d tree.Decision) bool {
		return d.Path == path && (d.Cause.Kind == tree.CauseCrash || d.Cause.Kind == tree.CauseOOM) && d.Cause.Path == path
	})
}

// blame counts a failure against the node where it happened, or against the child.
func (s *state) blame(host string, ev tree.ChildEvent) {
	n := s.nodes[host]
	if n == nil {
		return
	}
	last, failed := s.faults[ev.Path]
	roams := failed && s.clock-last.At <= faultWindow && (last.Roams || last.Node != host)
	remembered := failed || len(s.faults) < MaxFaults
	if remembered {
		s.setFault(fault{Path: ev.Path, Node: host, At: s.clock, Roams: roams})
	}
	if s.unhealthy(host) {
		return // the circuit is already open until the node itself is healthy
	}
	if c, ok := s.circuits[host]; ok {
		outcome := breaker.Failure
		if roams {
			outcome = breaker.Abandoned
		}
		s.settle(n, c.end(tree.Ref{Path: ev.Path, Epoch: ev.Epoch}, outcome, s.clock), say("trial-failed", text(ev.Path)))
		return
	}
	if roams || !remembered || len(s.against[host]) < circuitConfig.FailureThreshold || !s.mayOpen() {
		return
	}
	if paths := s.suspects(host); s.kinds(paths) >= circuitConfig.FailureThreshold {
		s.trip(n, say("faults", num(len(paths)), span(faultWindow)), someOf(paths))
	}
}

// shownPaths is how many children are named when a circuit opens.
const shownPaths = 5

func someOf(paths []string) text {
	if more := len(paths) - shownPaths; more > 0 {
		return say("some", text(strings.Join(paths[:shownPaths], ", ")), num(more))
	}
	return text(strings.Join(paths, ", "))
}

// trip opens a node's circuit, or restarts its time if it is open. why is stored and appears in
// each decision that leaves the node out, so it must be short; who is shown once.
func (s *state) trip(n *Node, why, who text) {
	s.open(n.ID, why)
	s.recordNode(n, "circuit.opened", why, who, span(circuitConfig.ResetTimeout))
}

func (s *state) open(id string, why text) {
	c := s.circuits[id]
	c.Node, c.Why = id, s.keep(why)
	s.circuits[id] = c.step(breaker.Tripped{}, tree.Ref{}, s.clock)
}

// mayOpen reports whether another circuit may open: at most half of the living nodes can have one
// that is not closed. If more nodes seem bad, the nodes are not the cause.
func (s *state) mayOpen() bool {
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

// suspects returns the children that recently failed on this node and nowhere else, sorted. It
// drops failures that are too old. There are never many, since they open the circuit.
func (s *state) suspects(host string) (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(s.against[host])) {
		if f := s.faults[path]; s.clock-f.At <= faultWindow {
			paths = append(paths, path)
		} else {
			s.dropFault(path)
		}
	}
	return paths
}

// kinds counts children. All instances of one child count as one, since they run the same
// program.
func (s *state) kinds(paths []string) int {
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

// setFault and dropFault are the only functions that change faults and, with it, against.
func (s *state) setFault(f fault) {
	old, failed := s.faults[f.Path]
	if failed && old.Node == f.Node && old.Roams == f.Roams {
		s.faults[f.Path] = f
		return
	}
	s.dropFault(f.Path)
	if s.faults[f.Path] = f; f.Roams {
		return
	}
	if s.against[f.Node] == nil {
		s.against[f.Node] = make(map[string]bool)
	}
	s.against[f.Node][f.Path] = true
}

func (s *state) dropFault(path string) {
	f := s.faults[path]
	delete(s.faults, path)
	delete(s.against[f.Node], path)
	if len(s.against[f.Node]) == 0 {
		delete(s.against, f.Node)
	}
}

// admit makes a life that was placed on a node a trial of the node's circuit, if that is
// half-open and has room. Placement made sure that it has, or that no other node fits. The id of
// the trial is the place of the assignment in the log, which is unique. The epoch of the life is
// not: lives that were decided on together share it.
func (s *state) admit(host string, life tree.Ref) {
	c, ok := s.circuits[host]
	if !ok || s.unhealthy(host) {
		return
	}
	id := tree.Stamp{Index: s.index, Pos: s.pos}.Epoch()
	s.circuits[host] = c.step(breaker.Asked{ID: uint64(id)}, life, s.clock)
}

// end tells the circuit how one of its trials ended. It ignores other lives.
func (c circuit) end(life tree.Ref, o breaker.Outcome, now time.Duration) circuit {
	i := slices.Index(c.OnTrial, life)
	if i < 0 {
		return c
	}
	ticket := breaker.Ticket{ID: c.State.Trials[i].ID, Turn: c.State.Turn}
	return c.step(breaker.Ended{Ticket: ticket, Outcome: o}, life, now)
}

// pass does what follows from the time of an entry: old failures are dropped, and circuits change
// their state.
func (s *state) pass(before time.Duration) {
	if before/faultWindow != s.clock/faultWindow {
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
			s.settle(n, s.advanced(s.circuits[id], s.clock), "")
		}
	}
}

// advanced returns the circuit as it is at a time. A trial whose time is over is good if its life
// is up; otherwise it says nothing.
func (s *state) advanced(c circuit, now time.Duration) circuit {
	if s.unhealthy(c.Node) {
		return c
	}
	c = c.step(breaker.Passed{}, tree.Ref{}, now)
	trials := c.State.Trials
	for i, life := range c.OnTrial {
		if now-trials[i].Since < trialTime || c.State.State != breaker.HalfOpen {
			break
		}
		outcome := breaker.Abandoned
		if s.up(life) {
			outcome = breaker.Success
		}
		c = c.end(life, outcome, now)
	}
	return c
}

func (s *state) up(life tree.Ref) bool {
	t := s.trees[tree.TreeName(life.Path)]
	if t == nil {
		return false
	}
	st, ok := t.Child(life.Path)
	return ok && st.Epoch == life.Epoch && st.Phase == tree.PhaseRunning
}

// settle stores the new circuit of a node and records a change of its state. A closed circuit is
// dropped, with all failures that counted against the node.
func (s *state) settle(n *Node, c circuit, why text) {
	was := s.circuits[n.ID].State.State
	if c.State.State == breaker.Open && was != breaker.Open {
		c.Why = s.keep(say("trials-failed"))
	}
	s.circuits[n.ID] = c
	switch is := c.State.State; {
	case is == was:
	case is == breaker.Open:
		s.recordNode(n, "circuit.opened-again", why, span(circuitConfig.ResetTimeout))
	case is == breaker.HalfOpen:
		s.recordNode(n, "circuit.half-open", num(circuitConfig.HalfOpenMaxRequests))
	default:
		delete(s.circuits, n.ID)
		for _, path := range slices.Sorted(maps.Keys(s.against[n.ID])) {
			s.dropFault(path)
		}
		s.recordNode(n, "circuit.closed", num(circuitConfig.SuccessThreshold), span(trialTime))
	}
}

// Circuit says whether new lives can be placed on a node.
type Circuit struct {
	State breaker.State
	Since time.Duration // cluster time
	// Room is how many lives can be placed there as trials now.
	Room int
	// Why says why it opened; empty if it is closed.
	Why string
}

// Circuit returns the circuit of a node at a cluster time, which may be later than the last
// entry.
func (v View) Circuit(id string, now time.Duration) Circuit {
	c, ok := v.s.circuits[id]
	if !ok {
		return Circuit{}
	}
	c = v.s.advanced(c, max(now, v.s.clock))
	if c.State.State == breaker.Closed {
		return Circuit{}
	}
	return Circuit{State: c.State.State, Since: c.State.Since, Room: c.State.Room(circuitConfig), Why: message.Today.Words(text(c.Why))}
}
