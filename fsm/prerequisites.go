package fsm

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file tracks the prerequisites that a node lacks to start a child, such as its program, its user
// or its directory. A child that a node cannot start goes to another node, and this
// does not count as a restart.
//
// The lack is stored in the node's record for a while, and the node gets no child with the same
// prerequisites. The lack is cleared early when the node opens a new session, which it does when a
// missing prerequisite has appeared. It is also cleared when an operator applies, starts, restarts,
// moves, resumes or resets a child with these prerequisites.
//
// As long as another node may have the prerequisites, the child waits for that node, even if the node is
// down or full. If all nodes lack them, the cause is most likely a wrong name, and the failed start
// counts like a crash.

const (
	// lackTime is how long a Lack stays valid.
	lackTime = 5 * time.Minute
	// MaxLacks is the maximum number of lacks that are stored for one node. Further failed starts on the
	// node count as crashes.
	MaxLacks = 64
	// maxLackWhy is the maximum length of a stored reason, in bytes.
	maxLackWhy = 200
)

// Lack records that a node lacks the prerequisites to start a child.
type Lack struct {
	Of   tree.Prerequisites `cbor:"of"`
	Path string             `cbor:"path"` // the child whose start failed
	Why  string             `cbor:"why"`
	At   time.Duration      `cbor:"at"` // cluster time
}

func (l *Lack) isValidAt(now time.Duration) bool { return now-l.At < lackTime }

// Lacking returns the node's lacks that are still valid at a cluster time. The caller must not change
// the result.
func (n *Node) Lacking(now time.Duration) []Lack {
	i := slices.IndexFunc(n.Lacks, func(l Lack) bool { return l.isValidAt(now) }) // the oldest are first
	if i < 0 {
		return nil
	}
	return n.Lacks[i:]
}

// lackReason returns why the node cannot start a child with these prerequisites, or "" if no reason is
// known.
func (n *Node) lackReason(of tree.Prerequisites, now time.Duration) string {
	for _, l := range n.Lacking(now) {
		if l.Of == of {
			return l.Why
		}
	}
	return ""
}

// handleMissingPrerequisite records the lack that made a start fail, and returns the input to pass to
// the tree.
func (s *state) handleMissingPrerequisite(t *core.Tree, ev tree.ChildEvent) tree.Input {
	req, known := t.Asks(ev.Path)
	n := s.nodes[s.placed.where[ev.Path]]
	if !known || req.Epoch != ev.Epoch || n == nil {
		return ev // stale
	}
	if !s.addLack(n, Lack{Of: req.Starts, Path: ev.Path, Why: message.Clip(ev.Detail, maxLackWhy), At: s.clock}) {
		return tree.Nowhere{ChildEvent: ev}
	}
	if ev.Unenforced {
		return ev // not a wrong name: the child waits for a node that enforces its limits
	}
	if s.hasVolumeOn(ev.Path, n.ID) {
		return tree.Nowhere{ChildEvent: ev} // no other node can be tried
	}
	var others []string // other nodes that give a different reason
	alone := true
	for _, id := range s.nodeIDs() {
		m := s.nodes[id]
		if id == n.ID || !m.isCandidateFor(&req) {
			continue
		}
		why := m.lackReason(req.Starts, s.clock)
		if why == "" {
			return ev
		}
		alone = false
		if why != message.Clip(ev.Detail, maxLackWhy) {
			others = append(others, m.Name+": "+why)
		}
	}
	if alone {
		return tree.Nowhere{ChildEvent: ev}
	}
	return tree.Nowhere{ChildEvent: ev, Others: string(newMessage("lacks.others", plainText(strings.Join(others[:min(len(others), shownLacks)], "; "))))}
}

// shownLacks is how many other nodes a message names, each with its reason.
const shownLacks = 2

// isCandidateFor reports whether the node's labels and name allow the child to run there. The node may
// be down at the moment.
func (n *Node) isCandidateFor(req *tree.Request) bool {
	if n.State == NodeGone || n.Succeeded || n.Labels[tree.EmbeddedLabel] != "" || !req.Placement.NeedsAreMet(n.Labels) {
		return false
	}
	if req.Private && !n.MayHoldPrivateData(&req.Placement) {
		return false
	}
	only := req.Placement.Nodes // binding only for an instance that belongs to a node; otherwise a preference
	return req.Home == "" || len(only) == 0 || slices.Contains(only, n.Name) || slices.Contains(only, n.ID)
}

// addLack stores a lack in the node's record. It returns false if the node already has MaxLacks.
func (s *state) addLack(n *Node, l Lack) bool {
	next := *n
	next.Lacks = slices.DeleteFunc(slices.Clone(n.Lacking(s.clock)), func(old Lack) bool { return old.Of == l.Of })
	if len(next.Lacks) >= MaxLacks {
		return false
	}
	next.Lacks = append(next.Lacks, l)
	s.putNode(&next)
	return true
}

// clearStartFailures removes from all nodes the lacks that concern the children at and below path.
func (s *state) clearStartFailures(t *core.Tree, path string) {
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

// Elsewhere reports whether some live node is not known to lack the prerequisites.
func (v View) Elsewhere(of tree.Prerequisites) bool {
	for _, n := range v.s.nodes { // order-free: any of them
		if n.State == NodeAlive && n.lackReason(of, v.s.clock) == "" {
			return true
		}
	}
	return false
}

// SetImageCheck sets the function that answers View.WhyNoImage. It must not block. Package node calls it; other programs
// have no use for it.
func (m *Machine) SetImageCheck(whyNoImage func(node string, ownNetwork bool) string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.whyNoImage = whyNoImage
}

// WhyNoImage returns why a node cannot run an image, with or without a network of its own, or "" if no reason is known.
// The answer is not part of the replicated state: it comes from the reports that the nodes send to the leader.
func (v View) WhyNoImage(node string, ownNetwork bool) string {
	if v.m == nil || v.m.whyNoImage == nil {
		return ""
	}
	return v.m.whyNoImage(node, ownNetwork)
}

// SetStoreChecks sets the functions that answer View.WhyNoStore and View.IsStoreFull. They must not block. Package node
// calls it; other programs have no use for it.
func (m *Machine) SetStoreChecks(whyNoStore func(node string) string, isStoreFull func(node string) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.whyNoStore, m.isStoreFull = whyNoStore, isStoreFull
}

// WhyNoStore returns why a node cannot open its store, or "" if no reason is known. Like WhyNoImage, it has an answer only
// on the leader.
func (v View) WhyNoStore(node string) string {
	if v.m == nil || v.m.whyNoStore == nil {
		return ""
	}
	return v.m.whyNoStore(node)
}

// IsStoreFull reports whether the store of a node is known to have no room for files or volumes. Only the leader knows that.
func (v View) IsStoreFull(node string) bool {
	return v.m != nil && v.m.isStoreFull != nil && v.m.isStoreFull(node)
}
