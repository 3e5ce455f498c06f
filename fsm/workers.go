package fsm

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// This file is about worker nodes, which run children and are trusted with nothing else. The record of one
// is made before it first starts, from its token. What it says later changes neither its name nor its labels.

// MaxWorkerTokens is how many tokens for worker nodes may be valid at a time.
const MaxWorkerTokens = 1_000

// WorkerToken lets worker nodes join, until the CA is new.
type WorkerToken struct {
	Hash   []byte            `cbor:"1,keyasint"` // of its secret
	Labels map[string]string `cbor:"2,keyasint,omitempty"`
	Until  time.Duration     `cbor:"3,keyasint,omitempty"` // cluster time; 0: it has no end
	Once   bool              `cbor:"4,keyasint,omitempty"`
}

func (t WorkerToken) ended(now time.Duration) bool { return t.Until > 0 && now >= t.Until }

// Enrollment adds a worker node.
type Enrollment struct {
	Token []byte `cbor:"1,keyasint"` // its hash
	ID    string `cbor:"2,keyasint"`
	Name  string `cbor:"3,keyasint"`
	Key   []byte `cbor:"4,keyasint"`
}

// WorkerToken returns the place of a valid token in WorkerTokens, or -1.
func (a *Access) WorkerToken(hash []byte, now time.Duration) int {
	return slices.IndexFunc(a.WorkerTokens, func(t WorkerToken) bool { return access.Same(t.Hash, hash) && !t.ended(now) })
}

// NeverStarted is true for a worker node between its enrollment and its first session.
func (n *Node) NeverStarted() bool { return n.Worker && n.BootSeq == 0 }

func (s *state) addWorkerToken(t WorkerToken, by string) Result {
	valid := slices.DeleteFunc(slices.Clone(s.access.WorkerTokens), func(t WorkerToken) bool { return t.ended(s.clock) })
	switch {
	case !s.access.Closed:
		return Result{Err: refuse("worker.open")}
	case len(valid) >= MaxWorkerTokens:
		return Result{Err: refuse("worker.tokens", num(MaxWorkerTokens))}
	}
	s.access.WorkerTokens = append(valid, t)
	s.record(Record{Kind: KindNode, Sentence: s.keep(say("worker.token", outside(by)))})
	return Result{}
}

func (s *state) enroll(e *Enrollment) (res Result) {
	i := s.access.WorkerToken(e.Token, s.clock)
	if i < 0 || s.nodes[e.ID] != nil {
		return Result{Err: refuse("worker.ended")}
	}
	token := s.access.WorkerTokens[i]
	n := &Node{
		Node: link.Node{ID: e.ID, Name: e.Name, Labels: token.Labels}, Worker: true, Key: e.Key,
		State: NodeDown, Since: s.clock, Fenced: true, Reason: "it has not started yet",
	}
	other := s.named(e.Name)
	if other != nil && other.State != NodeGone && !(other.Worker && maps.Equal(tree.WithoutPortLabels(other.Labels), n.Labels)) {
		return Result{Err: refuse("worker.name", outside(e.Name))}
	}
	if err := s.admissible(nil, n.Node); err != nil {
		return Result{Err: err}
	}
	if other != nil {
		res.Decisions = s.succeed(other)
	}
	if token.Once {
		s.access.WorkerTokens = slices.Delete(slices.Clone(s.access.WorkerTokens), i, i+1)
	}
	s.putNode(n)
	s.nodesChanged = true
	s.recordNode(n, "worker.enrolled")
	res.Decisions = append(res.Decisions, s.tellNodes()...)
	return res
}

// asEnrolled corrects what a worker node says of itself. It is nil if the node has no record, or has lost
// its name to a successor.
func asEnrolled(in NodeUp, record *Node) *NodeUp {
	if record == nil || record.Succeeded {
		return nil
	}
	in.Node.Name, in.Node.Labels, in.Node.Gossip, in.Key = record.Name, withPortLabels(record.Labels, in.Node.Labels), "", record.Key
	return &in
}

// eventsOf returns the events of a command. Those of a worker node count only for its own children, and for
// restarts of earlier runs, which it may have made while it was disconnected.
func (s *state) eventsOf(c *Command) []tree.ChildEvent {
	if c.Worker == "" {
		return c.Events
	}
	return slices.DeleteFunc(slices.Clone(c.Events), func(ev tree.ChildEvent) bool {
		node, order, ordered := View{s}.Order(ev.Path)
		earlier := ev.Type == tree.EventRestarted && (!ordered || ev.Epoch < order.Epoch)
		return node != c.Worker && !earlier
	})
}
