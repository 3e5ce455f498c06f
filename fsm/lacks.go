package fsm

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file keeps what nodes lack to start a child: its program, its user, its folder. From level
// 1 on, a child that a node cannot start goes to another one, and nothing is charged.
//
// The node remembers it for a while, and gets no child that needs the same. It is forgotten before
// that when the node begins a new session, as it does when it has found something, and when an
// operator applies, starts, restarts, moves, resumes or resets a child that needs it.
//
// As long as some other node may have what the child needs, the child waits for that one, also if
// it is down or full. If all nodes lack it, the cause is most likely a wrong name, and the failed
// start is charged like a crash.

const (
	// lackTime is how long a node is taken to lack something.
	lackTime = 5 * time.Minute
	// MaxLacks is how many such things are remembered of one node. What else it cannot start counts
	// as a crash.
	MaxLacks = 64
	// maxLackWhy bounds the reason that is kept, in bytes.
	maxLackWhy = 200
)

// Lack is something that a node lacks.
type Lack struct {
	Of   tree.Prerequisites `cbor:"of"`
	Path string             `cbor:"path"` // of the child that found it out
	Why  string             `cbor:"why"`
	At   time.Duration      `cbor:"at"` // cluster time
}

func (l *Lack) holds(now time.Duration) bool { return now-l.At < lackTime }

// Lacking returns what the node lacks at a cluster time. Do not change it.
func (n *Node) Lacking(now time.Duration) []Lack {
	i := slices.IndexFunc(n.Lacks, func(l Lack) bool { return l.holds(now) }) // the oldest are first
	if i < 0 {
		return nil
	}
	return n.Lacks[i:]
}

// lacks returns why the node cannot start what has these prerequisites; empty if it may.
func (n *Node) lacks(of tree.Prerequisites, now time.Duration) string {
	for _, l := range n.Lacking(now) {
		if l.Of == of {
			return l.Why
		}
	}
	return ""
}

// unfit returns what the tree is told of a start that its node could not make.
func (s *state) unfit(t *supervisor.Tree, ev tree.ChildEvent) tree.Input {
	req, known := t.Asks(ev.Path)
	n := s.nodes[s.where[ev.Path]]
	if !known || req.Epoch != ev.Epoch || n == nil {
		return ev // stale
	}
	if !s.noteLack(n, Lack{Of: req.Starts, Path: ev.Path, Why: message.Clip(ev.Detail, maxLackWhy), At: s.clock}) {
		return tree.Nowhere{ChildEvent: ev}
	}
	if ev.Unenforced {
		return ev // no name is wrong: it waits for a node that enforces its limits
	}
	var others []string // that lack something else
	alone := true
	for _, id := range s.nodeIDs() {
		m := s.nodes[id]
		if id == n.ID || !m.mayStart(&req) {
			continue
		}
		why := m.lacks(req.Starts, s.clock)
		if why == "" {
			return ev
		}
		if alone = false; why != message.Clip(ev.Detail, maxLackWhy) {
			others = append(others, m.Name+": "+why)
		}
	}
	if alone {
		return tree.Nowhere{ChildEvent: ev}
	}
	return tree.Nowhere{ChildEvent: ev, Others: string(say("lacks.others", outside(strings.Join(others[:min(len(others), shownLacks)], "; "))))}
}

// shownLacks is how many other nodes are named, with what they lack.
const shownLacks = 2

// mayStart reports whether the node is one of those on which the child may run, as far as its labels
// say. It may be down for now.
func (n *Node) mayStart(req *tree.Request) bool {
	if n.State == NodeGone || n.Succeeded || n.Labels[tree.EmbeddedLabel] != "" || !req.Placement.NeedsAreMet(n.Labels) {
		return false
	}
	only := req.Placement.Nodes // for instances that belong to nodes; for others, these are preferred
	return req.Home == "" || len(only) == 0 || slices.Contains(only, n.Name) || slices.Contains(only, n.ID)
}

// noteLack remembers what a node lacks. It returns false if there is no room for it.
func (s *state) noteLack(n *Node, l Lack) bool {
	next := *n
	next.Lacks = slices.DeleteFunc(slices.Clone(n.Lacking(s.clock)), func(old Lack) bool { return old.Of == l.Of })
	if len(next.Lacks) >= MaxLacks {
		return false
	}
	next.Lacks = append(next.Lacks, l)
	s.putNode(&next)
	return true
}

// tryAnew forgets that nodes lack what the children at and below a path need.
func (s *state) tryAnew(t *supervisor.Tree, path string) {
	var needed map[tree.Prerequisites]bool
	for _, id := range s.nodeIDs() {
		n := s.nodes[id]
		if len(n.Lacks) == 0 {
			continue
		}
		if needed == nil {
			needed = t.Starts(path)
		}
		next := *n
		next.Lacks = slices.DeleteFunc(slices.Clone(n.Lacks), func(l Lack) bool { return needed[l.Of] })
		s.putNode(&next)
	}
}

// Elsewhere reports whether a living node may have what a program needs to start.
func (v View) Elsewhere(of tree.Prerequisites) bool {
	for _, n := range v.s.nodes { // order-free: any of them
		if n.State == NodeAlive && n.lacks(of, v.s.clock) == "" {
			return true
		}
	}
	return false
}
