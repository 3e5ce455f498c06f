package fsm

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// NodeState is the state of a node in the log. A mere suspicion is not in the log.
type NodeState string

const (
	NodeAlive NodeState = "alive"
	NodeDown  NodeState = "lost"
	NodeGone  NodeState = "left"
)

// Node is the replicated record of a node.
type Node struct {
	link.Node
	State    NodeState `cbor:"state"`
	Draining bool      `cbor:"draining,omitempty"`
	// Stopping: the node has said that it stops. That ends with this start of the node.
	Stopping bool          `cbor:"stopping,omitempty" level:"1"`
	Since    time.Duration `cbor:"since"` // cluster time when State last changed
	Reason   string        `cbor:"reason,omitempty"`
	// Fenced: its lease has run out, and no exclusive life is left there. A living node that is
	// fenced must first say again which lives it has.
	Fenced bool `cbor:"fenced,omitempty"`
	// Succeeded: a node with a new data dir has its name now. The record is kept until this node
	// is fenced.
	Succeeded bool `cbor:"succeeded,omitempty"`
	// Forgotten: it has left, and an operator does not want to see it any more. The record is kept, or
	// the node could come back.
	Forgotten bool `cbor:"forgotten,omitempty" level:"1"`
	// Health is its last health report.
	Health link.Health `cbor:"health,omitzero"`
	// Lacks is what it could not start children for, the oldest first.
	Lacks []Lack `cbor:"lacks,omitempty" level:"1"`
	// Paused is set while an operator has paused the node, whatever its state.
	Paused *NodePause `cbor:"paused,omitempty"`
	// Worker: it is a worker node; see workers.go.
	Worker bool `cbor:"worker,omitempty" level:"1"`
	// Key is the node's public key, and Ephemeral one that ends with this start. Envelope is the state key,
	// encrypted to one of them.
	Ephemeral []byte `cbor:"ephemeral,omitempty" level:"1"`
	Key       []byte `cbor:"key,omitempty" level:"1"`
	Envelope  []byte `cbor:"envelope,omitempty" level:"1"`
}

// Eligible reports whether children can be placed there.
func (n *Node) Eligible() bool {
	return n.State == NodeAlive && !n.Draining && !n.Stopping && !n.Fenced && n.Paused == nil
}

// Unfenced reports whether the node is no longer in the cluster but may still run exclusive
// children until its lease has run out.
func (n *Node) Unfenced() bool { return n.State != NodeAlive && !n.Fenced }

// Used is what the children on a node use of it.
type Used struct {
	CPU, Memory int64
	Children    int
}

// place is what a path uses of its node. The state has none for paths that ask for nothing.
type place struct {
	cpu, memory int64
}

// nodeUp adds a node or brings it back. A node that comes back continues with the lives that it
// was not fenced from yet. If its Boot is new, its agent was restarted: lives that it no longer
// has are over, and nothing is charged.
func (s *state) nodeUp(in *NodeUp) Result {
	old := s.nodes[in.Node.ID]
	if in.Worker {
		if in = asEnrolled(*in, old); in == nil {
			return Result{Err: message.Refuse(ErrLeft, "worker.replaced")}
		}
	}
	if err := s.admissible(old, in.Node); err != nil {
		return Result{Err: err}
	}
	if in.Follows != "" && old != nil && old.Boot != in.Follows && old.Boot != in.Node.Boot {
		return Result{Err: refuse("node.copy", outside(old.Name), outside(old.Address))}
	}
	var res Result
	if other := s.named(in.Node.Name); other != nil && other.ID != in.Node.ID {
		res.Decisions = s.succeed(other)
	}
	n := &Node{Node: in.Node, State: NodeAlive, Since: s.clock, Key: in.Key, Ephemeral: in.Ephemeral, Worker: in.Worker}
	if old != nil {
		n.Draining, n.Health, n.Paused = old.Draining, old.Health, old.Paused
		if old.State == NodeAlive {
			n.Since = old.Since
			n.Stopping = old.Stopping && old.Boot == n.Boot
		}
	}
	n.takeKeys(old, in, &s.keys)
	s.putNode(n)
	s.nodesChanged = true
	switch {
	case old == nil, old.NeverStarted():
		s.recordNode(n, "node.joined")
	case old.State != NodeAlive:
		s.recordNode(n, "node.back")
	case old.Boot != n.Boot:
		s.recordNode(n, "node.restarted")
	}
	res.Decisions = append(res.Decisions, s.tellNodes()...)
	unreported := !in.Reported || s.level < 2 // the previous agent may have made restarts that the log lacks
	if old != nil && old.Boot != n.Boot && (old.State == NodeAlive || old.Unfenced()) {
		res.Decisions = append(res.Decisions, s.eachTree(tree.NodeLost{
			Node: n.ID, Reason: string(say("agent-restarted")), Keep: in.Lives, Restarted: true,
			Apart: in.Apart && unreported && old.State == NodeAlive, // otherwise this has been known since the node was lost
		})...)
	}
	if old != nil && old.Boot != n.Boot {
		s.void(n.ID, unreported)
	}
	return res
}

// takeKeys gives the record of a node that is back its key, and an envelope for the present state key. That
// in the command may be for an earlier one, or the command may be older than the keys.
func (n *Node) takeKeys(old *Node, in *NodeUp, k *Keys) {
	switch {
	case in.StateKey == k.State && len(in.Envelope) > 0:
		n.Envelope = in.Envelope
	case old != nil && (len(in.Key) == 0 || bytes.Equal(in.Key, old.Key)):
		if n.Key = old.Key; bytes.Equal(k.Recipient(n), k.Recipient(old)) {
			n.Envelope = old.Envelope
		}
	}
}

// admissible refuses a node that looks like another one, or that is older than a newer start of
// itself.
func (s *state) admissible(old *Node, n link.Node) error {
	if old != nil && old.State == NodeGone {
		return message.Refuse(ErrLeft, "node.left", outside(n.Name))
	}
	if old != nil && n.BootSeq < old.BootSeq {
		return message.Refuse(tree.ErrStale, "node.newer", outside(n.Name), text(strconv.FormatUint(old.BootSeq, 10)), text(strconv.FormatUint(n.BootSeq, 10)))
	}
	if old != nil && n.BootSeq == old.BootSeq && n.Boot != old.Boot && old.Boot != "" {
		return refuse("node.twice", outside(n.ID))
	}
	other := s.named(n.Name)
	if other != nil && other.ID == n.ID {
		other = nil
	}
	if other != nil && other.State == NodeAlive {
		return refuse("node.name", outside(n.Name), outside(other.ID))
	}
	frees := other != nil && !other.Unfenced()
	if old == nil && !frees && len(s.nodes) >= MaxNodes && !s.forgetLeft() {
		return refuse("node.many", num(MaxNodes))
	}
	return s.roomForNode(old)
}

// succeed lets a node with a new disk take the name of one that is no longer in the cluster. As
// long as the old one may run exclusive children, its record is kept under its id, since the new
// node cannot answer for it. A pause of the old node ends: it was for the machine, and that is
// back.
func (s *state) succeed(old *Node) []tree.Decision {
	next := *old
	next.Succeeded = true
	s.putNode(&next)
	ds := s.endPause(&next, say("by-cluster"), say("pause.succeeded"))
	s.drop(&next)
	return ds
}

// forgetLeft makes room: it drops the node that left first, if one has left and nothing can run
// there any more.
func (s *state) forgetLeft() bool {
	var first *Node
	for _, id := range s.nodeIDs() {
		if n := s.nodes[id]; n.State == NodeGone && n.Fenced && (first == nil || n.Since < first.Since) {
			first = n
		}
	}
	if first == nil {
		return false
	}
	s.dropNode(first.ID)
	return true
}

// forget takes a node that has left off the lists.
func (s *state) forget(key, by string) Result {
	n, err := s.findNode(key)
	switch {
	case err != nil:
		return Result{Err: err}
	case n.State != NodeGone:
		return Result{Err: refuse("forget.member", outside(n.Name), text(n.State))}
	case n.Forgotten:
		return Result{}
	}
	next := *n
	next.Forgotten = true
	s.putNode(&next)
	s.recordNode(&next, "node.forgotten", outside(by))
	return Result{}
}

// named returns the node with this name, or nil. Names are unique, except for nodes whose name
// was taken over.
func (s *state) named(name string) *Node {
	for _, n := range s.nodes { // order-free: names are unique
		if n.Name == name && !n.Succeeded {
			return n
		}
	}
	return nil
}

func (s *state) nodeLost(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil || n.Boot != in.Boot || n.State != NodeAlive {
		return Result{Err: tree.ErrStale}
	}
	return s.leave(n, NodeDown, in)
}

func (s *state) nodeLeft(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil {
		return Result{Err: message.Refuse(ErrUnknownNode, "node.unknown", outside(in.ID))}
	}
	if n.State == NodeGone {
		return Result{Err: tree.ErrStale}
	}
	return s.leave(n, NodeGone, in)
}

// leave takes a node out of the cluster, for now or for good. While its lease may still hold, the
// exclusive lives that it may have stay there. A node that has none is fenced at once.
func (s *state) leave(n *Node, to NodeState, in *NodeRef) Result {
	next := *n
	next.State, next.Since, next.Reason, next.Stopping = to, s.clock, in.Reason, false
	if to == NodeGone {
		next.Envelope, s.left = nil, s.index
	}
	s.putNode(&next)
	s.nodesChanged = true
	s.recordNode(&next, "node.gone", text(to), outside(in.Reason))
	res := Result{Decisions: s.tellNodes()}
	if n.State == NodeAlive || n.Unfenced() && !in.Leased {
		// A node that was fenced has got no lease since, so it runs nothing exclusive.
		res.Decisions = append(res.Decisions, s.eachTree(tree.NodeLost{
			Node: n.ID, Reason: string(outside(in.Reason)), Leased: in.Leased && !n.Fenced, Apart: in.Apart,
		})...)
	}
	if to == NodeGone {
		res.Decisions = append(res.Decisions, s.endPause(&next, say("by-cluster"), say("pause.left"))...)
		s.void(n.ID, true)
	}
	next.Fenced = n.Fenced || !s.leased(n.ID)
	s.drop(&next)
	return res
}

// leased reports whether exclusive lives may run on the node.
func (s *state) leased(id string) bool {
	for _, t := range s.trees { // order-free: any of them
		if t.Leased(id) {
			return true
		}
	}
	return false
}

// drop removes the record of a node when its name was taken over and nothing can run there any
// more.
func (s *state) drop(n *Node) {
	if n.Succeeded && !n.Unfenced() {
		s.void(n.ID, true)
		s.dropNode(n.ID)
	}
}

// returned handles that a node which was lost has obeyed its present orders.
func (s *state) returned(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil || n.Boot != in.Boot || n.State != NodeAlive || !s.void(n.ID, false) {
		return Result{Err: tree.ErrStale}
	}
	return Result{}
}

// void ends the reservations of restarts for a node (tree.Returned). This makes no decisions and
// no epochs, so it needs no stamp of its own.
func (s *state) void(id string, unreported bool) (found bool) {
	for _, name := range slices.Sorted(maps.Keys(s.trees)) {
		_, err := s.stepHere(s.trees[name], tree.Returned{Node: id, Unreported: unreported})
		found = found || err == nil
	}
	return found
}

// nodeFenced ends the exclusive lives of a node, since its lease has certainly run out. The node
// itself may be alive.
func (s *state) nodeFenced(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil || n.Boot != in.Boot || n.Fenced {
		return Result{Err: tree.ErrStale}
	}
	next := *n
	next.Fenced = true
	s.putNode(&next)
	s.nodesChanged = true
	reason := cmp.Or(outside(in.Reason), say("lease-over"))
	s.recordNode(&next, "node.fenced", reason)
	// If the node is not alive, everything on it is over: an exclusive life that ended there
	// meanwhile may have been followed by one that is not exclusive.
	res := Result{Decisions: s.tellNodes()}
	res.Decisions = append(res.Decisions, s.eachTree(tree.NodeLost{Node: n.ID, Reason: string(reason), Fenced: n.State == NodeAlive})...)
	s.drop(&next)
	return res
}

func (s *state) drain(in *NodeRef, by string) Result {
	n, err := s.findNode(in.ID)
	if err != nil {
		return Result{Err: err}
	}
	if n.Draining == in.On {
		return Result{}
	}
	next := *n
	next.Draining = in.On
	s.putNode(&next)
	s.nodesChanged = true
	if !in.On {
		s.recordNode(&next, "node.undrained", outside(by))
		return Result{Decisions: s.tellNodes()}
	}
	s.recordNode(&next, "node.draining", outside(by))
	ds := s.tellNodes()
	return Result{Decisions: append(ds, s.eachTree(tree.Drain{Node: n.ID})...)}
}

// nodeStops has each child of a node that stops start elsewhere as soon as it has ended. Children of
// a paused node stay with it. If no other node takes children, all is as if it had said nothing.
func (s *state) nodeStops(in *NodeRef) Result {
	n := s.nodes[in.ID]
	if n == nil || n.Boot != in.Boot || n.State != NodeAlive || n.Stopping || n.Paused != nil {
		return Result{Err: tree.ErrStale}
	}
	if !slices.ContainsFunc(s.nodeIDs(), func(id string) bool { return id != n.ID && s.nodes[id].Eligible() }) {
		return Result{Err: tree.ErrStale}
	}
	next := *n
	next.Stopping = true
	s.putNode(&next)
	s.recordNode(&next, "node.stops")
	ds := s.tellNodes()
	return Result{Decisions: append(ds, s.eachTree(tree.Drain{Node: n.ID, Why: string(say("stopping"))})...)}
}

// findNode finds a node by id or name.
func (s *state) findNode(key string) (*Node, error) {
	if n := s.nodes[key]; n != nil {
		return n, nil
	}
	if n := s.named(key); n != nil {
		return n, nil
	}
	return nil, message.Refuse(ErrUnknownNode, "node.unknown.key", outside(key))
}

// nodeIDs returns the ids of all nodes, sorted.
func (s *state) nodeIDs() []string {
	ids := make([]string, 0, len(s.nodes))
	for id := range s.nodes { // order-free: sorted below
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}
