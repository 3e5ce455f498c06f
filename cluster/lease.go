package cluster

import (
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// Leases: why an exclusive child never runs twice at the same time (P13).
//
// A run of a child is called a life in this code; epochs number the runs. The keeper is the
// process that forks the children and outlives the agent. (If the node is embedded in a
// program, package internal/agent/table does the keeper's part for functions.)
//
// An agent sends a renewal at t0 of its own clock. The leader receives it at r, then verifies that
// it still leads, and only then answers with t0. The agent gives the deadline t0+F to the keeper,
// which kills the node's exclusive children at that moment of its own clock, whether the agent
// still runs or not. The agent and the watcher share that deadline, and each of them kills what the
// keeper has left after 100 ms, which is part of K (package leaseguard). The times F (Fence), K
// (Kill) and W are those of the node's profile (see profile.go); rho is drift.
//
// Assumptions: (A1) In any window of W, the clock rates of two machines differ by at most rho. (A2)
// One of keeper, agent and watcher gets to run, and its kill takes effect, within K of the
// deadline. (A3) A majority of the voters keeps its votes on disk. (A4) A data dir is used on one
// machine at a time. Nothing is assumed about delays, losses, repetition and order of messages,
// about the scheduling of agents, or about what gossip reports.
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
// If another leader answered it, in term T' < T, that leader first verified (confirmLeadership) that a
// majority of its voters had answered, in T', requests sent after it received the renewal at r' >= t0.
// One of these voters also voted for L, or for a leader between the two whose entries L has. It cast
// that vote after its answer, since a voter in term T answers no request of T'. So t0 <= r' < the
// barrier of L, and L waited W from its barrier. (Any two majorities of successive configurations share
// a voter, since raft changes one server at a time.) A leader of a term above T cannot have answered
// before L lost its own term; the entry of L, if it is in the log at all, was proposed before that.
//
// In both cases p >= t0 + W on L's clock, with W = (F+K)(1+rho)+Slack. So at least F+K have passed
// on the node's clock since t0 (A1). So the deadline t0+F has passed, and e was dead by t0+F+K
// (A2). What follows e starts after p.
//
// A restored snapshot or a forced recovery discards decisions, so the log no longer shows which runs
// were started in the discarded time. Both therefore set a quarantine: for W no lease is renewed, all
// exclusive runs end, and none starts, not even where a lease still holds.
//
// Limits: If a whole machine is frozen (agent, keeper and child together) for longer than its
// lease, A2 is broken. Until the keeper's timer fires when the machine continues, in practice at
// once, the old run may exist beside the new one. The same can happen, for as long as it lasts, if
// agent, keeper and watcher are all stopped and the child is not. No supervisor can prevent either;
// a resource that checks epochs can (package fence). A2 covers only what the keeper can reach:
// where there is no writable cgroup v2 tree, a helper process that left its child's process group
// escapes. If the keeper itself is killed, the agent and the watcher each kill the exclusive
// children. Only if all three are killed at once, nothing enforces the deadline of programs behind
// a shell, of daemons and of those that have changed their user, until the next keeper starts
// (package keeper).
//
// Package internal/test/leasemodel checks this protocol exhaustively in a small scope,
// internal/test/simtest under random faults, and jepsen-lite with real processes.

// leases is what a leader must know about leases. The loop owns it.
type leases struct {
	// queued are the renewals that wait for the next verification of the leadership. verifying are the
	// renewals that wait for the verification in progress.
	queued, verifying []renewal
	// lastRenewed is when the newest answered renewal of each node was received. For a node that is not
	// in the map, barrier is used instead, because a previous leader may have answered a renewal.
	lastRenewed map[string]time.Duration
	// ending holds the nodes whose exclusive runs will all be ended by an entry that is being committed.
	ending map[string]bool
	// barrier is when this leader had caught up with the log.
	barrier time.Duration
	// quarantineEnd, a cluster time, extends the quarantine of the state for this leader.
	quarantineEnd time.Duration
	// expectedSince is when a live node was first seen with exclusive children, or opened its session
	// with them. From then on the node is expected to renew its lease.
	expectedSince map[string]time.Duration
}

// renewal is a node's request to extend its lease. at is when it was received, on the leader's clock.
// sent is when it was sent, on the node's clock; the answer repeats that value.
type renewal struct {
	s    *session
	node string
	sent int64
	at   time.Duration
}

// expiresAt returns the time, on the leader's clock, up to which the exclusive children of a node may
// run.
func (ls *leases) expiresAt(node string, w time.Duration) time.Duration {
	return max(ls.barrier, ls.lastRenewed[node]) + w
}

// onNewSession gives a node that opens a new session more time to renew, but only if it has renewed
// since it last got more time. A node that reconnects again and again without renewing must not keep its
// exclusive children from running elsewhere.
func (ls *leases) onNewSession(node string) {
	if ls.lastRenewed[node] >= ls.expectedSince[node] {
		delete(ls.expectedSince, node)
	}
}

// queueRenewal queues a renewal. It replaces an older renewal of the same node.
func (l *leader) queueRenewal(m sessionEvent) {
	r := renewal{s: m.s, node: m.s.hello.Node.ID, sent: m.up.Renew, at: l.sinceBoot()}
	for i := range l.leases.queued {
		if l.leases.queued[i].node == r.node {
			l.leases.queued[i] = r
			return
		}
	}
	l.leases.queued = append(l.leases.queued, r)
}

// verifyForRenewals starts one verification that this node still leads, for all queued renewals. The
// verification must begin after the renewals were received.
func (l *leader) verifyForRenewals() {
	ls := &l.leases
	if ls.verifying != nil || len(ls.queued) == 0 {
		return
	}
	ls.verifying, ls.queued = ls.queued, nil
	l.n.wg.Go(func() {
		err := l.n.confirmLeadership(l.ctx, l)
		select {
		case l.verified <- err:
		case <-l.ctx.Done():
		}
	})
}

// onLeadershipVerified answers the renewals that waited for the verification. If it failed, none is
// answered: this leadership is about to end, or the majority cannot be reached.
func (l *leader) onLeadershipVerified(err error) {
	proving := l.leases.verifying
	l.leases.verifying = nil
	if err != nil {
		return
	}
	l.n.rep.m.View(func(v fsm.View) {
		for _, r := range proving {
			l.grantRenewal(v, r)
		}
	})
}

// grantRenewal answers one renewal, unless the node may have lost its exclusive children. What a node
// may run follows from its last NodeUp, not from anything before that.
func (l *leader) grantRenewal(v fsm.View, r renewal) {
	c, ls := l.contacts[r.node], &l.leases
	node, err := v.Node(r.node)
	switch {
	case c == nil, c.session != r.s, !c.admitted, ls.ending[r.node]:
		return
	case err != nil || node.State != fsm.NodeAlive || node.Fenced, l.inQuarantine(v), decide.HoldsUpFailover(v, r.node):
		return
	case node.Profile != r.s.hello.Node.Profile: // a halted leader admits nodes without a NodeUp
		return
	}
	ls.lastRenewed[r.node] = max(ls.lastRenewed[r.node], r.at) // before the answer is given
	r.s.updateOutbox(func(o *outbox) { o.grant = max(o.grant, r.sent) })
}

// observeLeases returns a Seen for each node with two fields set. Leased says that the node may still
// run exclusive children. Overdue says that a live node has not renewed for so long that it must lose
// them. A quarantine does not count, because no node can renew during it.
func (l *leader) observeLeases(v fsm.View) map[string]decide.Seen {
	ls, now, w := &l.leases, l.sinceBoot(), l.n.times.W()
	seen, leased, quarantined := l.liveness.seen, v.AllLeased(), l.inQuarantine(v)
	clear(seen)
	if seen == nil {
		seen = make(map[string]decide.Seen)
	}
	for _, n := range v.Roster().All() {
		s := decide.Seen{Leased: now < ls.expiresAt(n.ID, leaseWait(n, l.n.times))}
		if n.State != fsm.NodeAlive || !leased[n.ID] || quarantined || !s.Leased && l.waitsOnlyForConversion(v, n.ID) {
			delete(ls.expectedSince, n.ID)
			seen[n.ID] = s
			continue
		}
		since, known := ls.expectedSince[n.ID]
		if !known {
			since, ls.expectedSince[n.ID] = now, now
		}
		s.Overdue = !s.Leased && now >= since+w
		seen[n.ID] = s
	}
	return seen
}

// waitsOnlyForConversion reports whether a connected node has no reason to ask for a lease yet. An exclusive worker gets no
// order while its volume is converted to a mirror or back, and an agent without an exclusive order does not renew.
func (l *leader) waitsOnlyForConversion(v fsm.View, id string) bool {
	if c := l.contacts[id]; c == nil || c.session == nil || decide.HoldsUpFailover(v, id) {
		return false
	}
	isConverting := slices.ContainsFunc(v.VolumeRecords(), func(volume *fsm.Volume) bool {
		return volume.Home == id && (volume.Mirror.IsConverting() || v.IsConversionDue(*volume))
	})
	return isConverting && !slices.ContainsFunc(v.Orders(id), func(o tree.Order) bool { return o.Exclusive })
}

// endsExclusiveRuns reports whether a command ends all exclusive runs of its node.
func endsExclusiveRuns(c fsm.Command) bool {
	return c.Type == fsm.TypeNodeFenced || c.Type == fsm.TypeNodeLost && !c.Node.Leased
}

// proposeLoss proposes that a node is lost or fenced. From now until the log has decided, its
// renewals are not answered; otherwise one could be answered at the moment in which other nodes
// take over its children.
func (l *leader) proposeLoss(cmd fsm.Command) {
	id := cmd.Node.ID
	stopped := cmd.Type == fsm.TypeNodeLost && l.announcedStop(id)
	if endsExclusiveRuns(cmd) {
		l.leases.ending[id] = true
	}
	l.propose(&proposal{cmd: cmd, onResult: func(r fsm.Result, err error) {
		// After ErrUncertain this leadership is over, and the mark may stay. The exception is a
		// restore, which the leader survives; the quarantine covers whatever became of the
		// entry.
		if !errors.Is(err, ErrUncertain) || errors.Is(err, raft.ErrAbortedByRestore) {
			delete(l.leases.ending, id)
		}
		if err == nil && r.Err == nil {
			l.logNodeLost(cmd, stopped)
		}
		l.closeSessionAfterLoss(id, err)
	}})
}

// inQuarantine reports whether lease renewals are suspended. During a quarantine, nodes may still run
// exclusive children that were started in the time that a restore discards.
func (l *leader) inQuarantine(v fsm.View) bool {
	return l.n.restoring.Load() > 0 || l.clusterTime() < max(v.Quarantine(), l.leases.quarantineEnd)
}
