package fsm

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file handles worker nodes, which run children and are trusted with nothing else. The record of a
// worker node is created from its token before the node first starts. What the node reports later
// changes neither its name, nor the labels and the trust from its token.

// MaxWorkerTokens is how many tokens for worker nodes may be valid at a time.
const MaxWorkerTokens = 1_000

// WorkerToken lets worker nodes join. All tokens become invalid when the CA is replaced.
type WorkerToken struct {
	Hash   []byte            `cbor:"1,keyasint"` // hash of the token's secret
	Labels map[string]string `cbor:"2,keyasint,omitempty"`
	Until  time.Duration     `cbor:"3,keyasint,omitempty"` // cluster time; 0 means that it never expires
	Once   bool              `cbor:"4,keyasint,omitempty"`
	// Trusted makes the nodes that join with the token trusted.
	Trusted bool `cbor:"5,keyasint,omitempty" json:"trusted" level:"9"`
}

func (t WorkerToken) isExpired(now time.Duration) bool { return t.Until > 0 && now >= t.Until }

// Enrollment adds a worker node.
type Enrollment struct {
	Token []byte `cbor:"1,keyasint"` // hash of the token
	ID    string `cbor:"2,keyasint"`
	Name  string `cbor:"3,keyasint"`
	Key   []byte `cbor:"4,keyasint"`
}

// WorkerToken returns the index in WorkerTokens of the valid token with this hash, or -1.
func (a *Access) WorkerToken(hash []byte, now time.Duration) int {
	return slices.IndexFunc(a.WorkerTokens, func(t WorkerToken) bool { return access.Same(t.Hash, hash) && !t.isExpired(now) })
}

// NeverStarted is true for a worker node between its enrollment and its first session.
func (n *Node) NeverStarted() bool { return n.Worker && n.BootSeq == 0 }

func (s *state) addWorkerToken(t WorkerToken, by string) Result {
	valid := slices.DeleteFunc(slices.Clone(s.access.WorkerTokens), func(t WorkerToken) bool { return t.isExpired(s.clock) })
	switch {
	case !s.access.Closed:
		return Result{Err: refusalError("worker.open")}
	case len(valid) >= MaxWorkerTokens:
		return Result{Err: refusalError("worker.tokens", numberText(MaxWorkerTokens))}
	}
	s.access.WorkerTokens = append(valid, t)
	s.appendRecord(Record{Kind: KindNode, Sentence: s.storedText(newMessage("worker.token", plainText(by)))})
	return Result{}
}

func (s *state) enrollWorkerNode(e *Enrollment) (res Result) {
	i := s.access.WorkerToken(e.Token, s.clock)
	if i < 0 || s.nodes[e.ID] != nil {
		return Result{Err: refusalError("worker.ended")}
	}
	token := s.access.WorkerTokens[i]
	n := &Node{
		Node: link.Node{ID: e.ID, Name: e.Name, Labels: token.Labels}, Worker: true, Trust: trustOf(token.Trusted), Key: e.Key,
		State: NodeDown, Since: s.clock, Fenced: true, Reason: "it has not started yet",
	}
	if s.oldRulesLackTrust() {
		n.Trust = ""
	}
	other := s.nodeByName(e.Name)
	if other != nil && other.State != NodeGone && !n.mayTakeNameOf(other) {
		return Result{Err: refusalError("worker.name", plainText(e.Name))}
	}
	if err := s.checkAdmission(nil, n.Node); err != nil {
		return Result{Err: err}
	}
	if other != nil {
		res.Decisions = s.reuseNodeName(other)
	}
	if token.Once {
		s.access.WorkerTokens = slices.Delete(slices.Clone(s.access.WorkerTokens), i, i+1)
	}
	s.putNode(n)
	s.nodesChanged = true
	s.appendNodeRecord(n, "worker.enrolled")
	res.Decisions = append(res.Decisions, s.sendMembersToTrees()...)
	return res
}

// mayTakeNameOf reports whether the new worker node n may replace a member. Children ask for nodes by name, so n must be a node of
// the same kind.
func (n *Node) mayTakeNameOf(other *Node) bool {
	return other.Worker && maps.Equal(tree.WithoutPortLabels(other.Labels), n.Labels) && (other.IsUntrusted() || !n.IsUntrusted())
}

// withEnrolledIdentity replaces the name, labels and key that a worker node reports with the values in
// its record. It returns nil if the node has no record, or if another node has taken its name.
func withEnrolledIdentity(in NodeUp, record *Node) *NodeUp {
	if record == nil || record.Succeeded {
		return nil
	}
	in.Node.Name = record.Name
	in.Node.Labels = withPortLabels(record.Labels, in.Node.Labels)
	in.Node.Gossip = ""
	in.Key = record.Key
	return &in
}

// permittedEvents returns the events of a command that may be applied. A worker node may report only on
// its own children, and on restarts of earlier runs, which it may have made while it was disconnected.
func (s *state) permittedEvents(c *Command) []tree.ChildEvent {
	if c.Worker == "" {
		return c.Events
	}
	return slices.DeleteFunc(slices.Clone(c.Events), func(ev tree.ChildEvent) bool {
		node, order, ordered := View{s: s}.Order(ev.Path)
		earlier := ev.Type == tree.EventRestarted && (!ordered || ev.Epoch < order.Epoch)
		return node != c.Worker && !earlier
	})
}
