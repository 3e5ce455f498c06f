package cluster

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
)

// Leases: why an exclusive child never runs twice at the same time (P13).
//
// A run of a child is called a life in this code; epochs number the runs. The keeper is the
// process that forks the children and outlives the agent. (If the node is embedded in a
// program, package function/table does the keeper's part for functions.)
//
// An agent sends a renewal at t0 of its own clock. The leader receives it at r, then verifies
// that it still leads, and only then answers with t0. The agent gives the deadline t0+F to the
// keeper, which kills the node's exclusive children at that moment of its own clock, whether
// the agent still runs or not. The times F (Fence), K (Kill) and W are those of the profile;
// rho is drift.
//
// Assumptions: (A1) In any window of W, the clock rates of two machines differ by at most rho.
// (A2) The keeper gets to run, and its kill takes effect, within K of the deadline. (A3) A
// majority of the voters keeps its votes on disk. (A4) A data dir is used on one machine at a
// time. Nothing is assumed about delays, losses, repetition and order of messages, about the
// scheduling of agents, or about what gossip believes.
//
// Claim: while a process of run e of an exclusive child exists, no later run of that child
// starts. A run starts only by an order, and the order exists only after the log says that run
// e is over. The log says so for one of four reasons:
//
//  1. Its agent reported its end. The keeper had reaped the process and its process group.
//  2. Its agent restarted and listed the runs it holds (NodeUp), and e was not among them. A
//     new agent gets that list from the keeper that holds the children; a new keeper first
//     kills what the previous one left.
//  3. Its agent said that it stops and holds nothing.
//  4. NodeFenced: the leader found that the lease has expired.
//
// Only reason 4 depends on time. Let L be the leader that proposes NodeFenced, in term T at
// time p. Let t0 be when the node sent its newest renewal that any leader ever answered.
//
// If L answered it, L received it at r >= t0 and proposed no earlier than r+W. From the
// proposal until the log has decided, L answers no renewal of that node (proposeLoss), and
// after that only those of its next session, whose orders do not contain e.
//
// If another leader answered it, in term T' < T, that leader first verified (confirm) that a
// majority of its voters had answered, in T', requests sent after it received the renewal at r'
// >= t0. One of these voters also voted for L, or for a leader between the two whose entries L
// has. It did so after that answer, since a voter in term T answers no request of T'. So t0 <=
// r' < the barrier of L, and L waited W from its barrier. (Any two majorities of successive
// configurations share a voter, since raft changes one server at a time.) A leader of a term
// above T cannot have answered before L lost its own term; the entry of L, if it is in the log
// at all, was proposed before that.
//
// In both cases p >= t0 + W on L's clock, with W = (F+K)(1+rho)+Slack. So at least F+K have
// passed on the node's clock since t0 (A1). The keeper killed e at t0+F, and e was dead by
// t0+F+K (A2). What follows e starts after p.
//
// A restored snapshot or a forced recovery takes back decisions, so the log no longer knows
// which runs were started in the discarded time. Both therefore set a quarantine: for W no
// lease is renewed, all exclusive runs end, and none starts, not even where a lease still holds.
//
// Limits: If a whole machine is frozen (agent, keeper and child together) for longer than its
// lease, A2 is broken. Until the keeper's timer fires when the machine continues, in practice
// at once, the old run may exist beside the new one. The same can happen, for as long as it
// lasts, if agent and keeper are stopped and the child is not. No supervisor can prevent
// either; a resource that checks epochs can (package fence). A2 covers only what the keeper can
// reach: where there is no writable cgroup v2 tree, a helper process that left its child's
// process group escapes. If the keeper itself is killed, its watcher kills what is left. Only if
// both are killed at once, nothing enforces the deadline of programs behind a shell, of daemons and
// of those that have changed their user, until the next keeper starts (package keeper).
//
// Package internal/test/leasemodel checks this protocol exhaustively in a small scope,
// internal/test/simtest under random faults, and jepsen-lite with real processes.

// leases is what a leader must know about leases. The loop owns it.
type leases struct {
	// asked are renewals that wait for the next verification, proving those that wait for the
	// one in progress.
	asked, proving []renewal
	// last is when the node's newest answered renewal was received. For a node without an entry
	// the barrier counts: a former leader may have answered one.
	last map[string]time.Duration
	// ending are nodes for which an entry in progress ends all exclusive runs.
	ending map[string]bool
	// barrier is when this leader had caught up with the log.
	barrier time.Duration
	// since is when a node that is alive was first seen with exclusive children, or opened its
	// session with them. From then on it is expected to renew.
	since map[string]time.Duration
}

// renewal is a node's request to extend its lease, received at a moment of our clock. sent is
// the node's own clock, which the answer repeats.
type renewal struct {
	s    *session
	node string
	sent int64
	at   time.Duration
}

// until is the time of our clock up to which the exclusive children of a node may run.
func (ls *leases) until(node string, w time.Duration) time.Duration {
	return max(ls.barrier, ls.last[node]) + w
}

// hello gives a node that opens a new session time to renew, but only if it has renewed since
// the last time. A node that reconnects again and again without renewing must not keep its
// exclusive children from running elsewhere.
func (ls *leases) hello(node string) {
	if ls.last[node] >= ls.since[node] {
		delete(ls.since, node)
	}
}

// ask queues a renewal. It replaces an older one of the same node.
func (l *leader) ask(m sessionNews) {
	r := renewal{s: m.s, node: m.s.hello.Node.ID, sent: m.up.Renew, at: l.clock()}
	for i := range l.leases.asked {
		if l.leases.asked[i].node == r.node {
			l.leases.asked[i] = r
			return
		}
	}
	l.leases.asked = append(l.leases.asked, r)
}

// prove starts to verify that this node still leads, once for all renewals that wait. The
// verification must begin after they were received.
func (l *leader) prove() {
	ls := &l.leases
	if ls.proving != nil || len(ls.asked) == 0 {
		return
	}
	ls.proving, ls.asked = ls.asked, nil
	l.n.wg.Go(func() {
		err := l.n.confirm(l.ctx, l)
		select {
		case l.proved <- err:
		case <-l.ctx.Done():
		}
	})
}

// onProved answers the renewals that a verification was for. If it failed, none is answered:
// this leadership is about to end, or the majority cannot be reached.
func (l *leader) onProved(err error) {
	proving := l.leases.proving
	l.leases.proving = nil
	if err != nil {
		return
	}
	l.n.rep.m.View(func(v fsm.View) {
		for _, r := range proving {
			l.grant(v, r)
		}
	})
}

// grant answers one renewal, unless the node may have lost its exclusive children. What a node
// may run follows from its last NodeUp, not from anything before that.
func (l *leader) grant(v fsm.View, r renewal) {
	c, ls := l.contacts[r.node], &l.leases
	node, err := v.Node(r.node)
	switch {
	case c == nil, c.session != r.s, !c.admitted, ls.ending[r.node]:
		return
	case err != nil || node.State != fsm.NodeAlive || node.Fenced, l.quarantined(v):
		return
	}
	ls.last[r.node] = max(ls.last[r.node], r.at) // before the answer is given
	r.s.put(func(o *outbox) { o.grant = max(o.grant, r.sent) })
}

// leased tells which nodes may still run exclusive children, and which of those that are alive
// have not renewed for so long that they must lose them.
func (l *leader) leased(v fsm.View) map[string]decide.Seen {
	ls, now, w := &l.leases, l.clock(), l.n.times.W()
	seen, leased := l.sights, v.AllLeased()
	if clear(seen); seen == nil {
		seen = make(map[string]decide.Seen)
	}
	for _, n := range v.Roster().All() {
		s := decide.Seen{Leased: now < ls.until(n.ID, w)}
		if n.State != fsm.NodeAlive || !leased[n.ID] {
			delete(ls.since, n.ID)
			seen[n.ID] = s
			continue
		}
		since, known := ls.since[n.ID]
		if !known {
			since, ls.since[n.ID] = now, now
		}
		s.Overdue = !s.Leased && now >= since+w
		seen[n.ID] = s
	}
	return seen
}

// endsExclusive is true if a command ends all exclusive runs of its node.
func endsExclusive(c fsm.Command) bool {
	return c.Type == fsm.TypeNodeFenced || c.Type == fsm.TypeNodeLost && !c.Node.Leased
}

// proposeLoss proposes that a node is lost or fenced. From now until the log has decided, its
// renewals are not answered; otherwise one could be answered at the moment in which other nodes
// take over its children.
func (l *leader) proposeLoss(cmd fsm.Command) {
	id := cmd.Node.ID
	stopped := cmd.Type == fsm.TypeNodeLost && l.stopped(id)
	if endsExclusive(cmd) {
		l.leases.ending[id] = true
	}
	l.propose(&proposal{cmd: cmd, then: func(r fsm.Result, err error) {
		// After ErrUncertain this leadership is over, and the mark may stay. The exception is a
		// restore, which the leader survives; the quarantine covers whatever became of the
		// entry.
		if !errors.Is(err, ErrUncertain) || errors.Is(err, raft.ErrAbortedByRestore) {
			delete(l.leases.ending, id)
		}
		if err == nil && r.Err == nil {
			l.logLoss(cmd, stopped)
		}
		l.endSession(id, err)
	}})
}
