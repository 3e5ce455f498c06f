package cluster

import (
	"errors"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// A leader may base decisions only on a state that a majority of the voters could have. If its own
// replica is found to differ, it transfers its leadership. If no state has a majority, nobody can tell
// which state is right, and the leader halts. A halted leader proposes only checksums, so that it
// notices a majority as soon as there is one. It still renews leases, so that exclusive children keep
// running. repair.go describes how replicas are repaired.

// ErrNoMajority: the voters' replicas differ, and no state has a majority.
var ErrNoMajority = errors.New("no decisions are made at the moment, and children keep running: the voters' replicas of the state differ, " +
	"and no version has a majority. Decisions continue once a majority agrees, so bring back voters that are away. " +
	"If none is away: `selfware-node raft transfer NODE` to a node whose state is right (compare their `status --stale`), then " +
	"`raft snapshot save FILE` and `raft snapshot restore FILE`")

// haltedError is the reason why a leader makes no decisions. Commands that arrive meanwhile fail with
// it.
type haltedError struct{ diverged *fsm.Diverged } // this leader's own replica differs; nil: no state has a majority

func (u *haltedError) Error() string {
	if u.diverged != nil {
		return ErrNotLeader.Error() + ": it is handing over its leadership, because " + u.diverged.Error()
	}
	return ErrNoMajority.Error()
}

// Is makes callers wait for the next leader if this one hands over.
func (u *haltedError) Is(target error) bool {
	return u.diverged != nil && target == ErrNotLeader || u.diverged == nil && target == ErrNoMajority
}

// NoMajority returns ErrNoMajority while no state is held by a majority of the voters, as far
// as this node knows.
func (n *Node) NoMajority() error {
	if n.rep.m.Split() > 0 {
		return ErrNoMajority
	}
	return nil
}

// Differed describes, by node id, how each replica last differed from the majority. On the leader it
// covers all nodes that have had a session with it. On other nodes it covers only the node itself.
func (n *Node) Differed() map[string]string {
	all := make(map[string]string)
	if l := n.leading.Load(); l != nil {
		l.replicas.differences.Range(func(id, says any) bool { all[id.(string)] = says.(string); return true })
	}
	if r := n.replicaReport(); r.Says != "" {
		all[n.cfg.Self.ID] = r.Says
	}
	return all
}

// updateHalted stops this leader's decisions or resumes them, depending on its own replica.
func (l *leader) updateHalted() {
	m, was := l.n.rep.m, l.replicas.halted.Load()
	diverged, split := m.Odd(), m.Split() > 0
	switch {
	case diverged == nil && !split && was != nil:
		l.replicas.halted.Store(nil)
		l.n.log.Warn("a majority of the voters has the same state again: decisions continue")
		l.restartSessions() // the nodes report again what happened meanwhile
	case diverged == nil && !split:
	case was == nil || was.diverged != diverged:
		l.replicas.halted.Store(&haltedError{diverged})
		l.n.log.Error("this leader makes no decisions", "why", l.replicas.halted.Load())
		if diverged == nil {
			l.closeUnleasedSessions()
		}
	}
	if diverged != nil {
		l.stepDown(diverged)
	}
}

// stepDown transfers the leadership to a voter whose replica is not known to differ, preferably one with
// the majority's hash. If there is no such voter, all replicas differ from an earlier majority, for
// example after an upgrade of all nodes. The leader then stays, and the hashes are counted again.
func (l *leader) stepDown(diverged *fsm.Diverged) {
	if time.Since(l.replicas.lastStepDown) < 20*l.n.times.Election {
		return
	}
	to := ""
	for _, s := range l.n.voters() {
		id := string(s.ID)
		c := l.contacts[id]
		if id == l.n.cfg.Self.ID || c == nil || c.session == nil || c.replica.Odd {
			continue
		}
		if holds := c.sum.Index == diverged.Index && c.sum.Hash == diverged.Theirs; to == "" || holds {
			to = id
		}
	}
	if to == "" {
		return
	}
	l.replicas.lastStepDown = time.Now()
	l.n.wg.Go(func() {
		if err := l.n.Transfer(l.ctx, to); err != nil && l.ctx.Err() == nil {
			l.n.log.Warn("cannot hand over the leadership yet", "to", to, "why", err)
		}
	})
}

// rejectWaitingIfHalted fails all waiting commands except checksums while the leader is halted.
func (l *leader) rejectWaitingIfHalted() {
	if l.replicas.halted.Load() == nil {
		return
	}
	l.updateHalted() // a restore may have ended this state
	why := l.replicas.halted.Load()
	if why == nil {
		return
	}
	all := l.queue.waiting
	l.queue.waiting = nil
	for _, p := range all {
		if p.cmd.Type == fsm.TypeChecksum {
			l.queue.waiting = append(l.queue.waiting, p)
		} else if p.onResult != nil {
			p.onResult(fsm.Result{}, why)
		}
	}
}

// restartSessions ends all sessions. The nodes dial again and get all their orders.
func (l *leader) restartSessions() {
	l.n.rep.m.ForgetChanged()
	clear(l.ordered)
	l.ports = portTable{gates: l.ports.gates}
	for _, c := range l.contacts {
		if c.session != nil {
			c.session.conn.Close()
		}
	}
}

// closeUnleasedSessions closes the sessions of nodes without exclusive children. These nodes reconnect
// but get no orders, so they restart crashed children by themselves, as they do without a leader.
func (l *leader) closeUnleasedSessions() {
	l.n.rep.m.View(func(v fsm.View) {
		for id, c := range l.contacts { // order-free: each by itself
			if c.session != nil && !v.Leased(id) {
				c.session.conn.Close()
			}
		}
	})
}

// admitWhileHalted handles a node that opens a session while the leader is halted. If the node has
// exclusive children, and the state has every run that the node holds, the node is ordered to keep
// exactly these runs, and then renews its lease. This starts no run. Any other node gets no orders and
// acts as if there were no leader.
func (l *leader) admitWhileHalted(id string, c *contact) {
	held := make(map[tree.Ref]bool)
	for _, life := range c.session.hello.Lives {
		held[life.Ref] = true
	}
	l.n.rep.m.View(func(v fsm.View) {
		node, err := v.Node(id)
		if err != nil || node.State != fsm.NodeAlive || node.Fenced || !v.Leased(id) {
			return
		}
		var orders []tree.Order
		for _, o := range v.Orders(id) {
			if held[o.Ref] {
				orders = append(orders, o)
				delete(held, o.Ref)
			}
		}
		if len(held) > 0 || len(orders) == 0 {
			return
		}
		c.admitted = true
		c.session.updateOutbox(func(o *outbox) {
			o.full, o.index = true, v.Index()
			for _, ord := range orders {
				o.addOrder(ord)
			}
		})
	})
}

// onReplicaReport handles a node's report on its replica.
func (l *leader) onReplicaReport(id string, c *contact, up link.Up) {
	if up.Sum != nil {
		c.sum = *up.Sum
	}
	if up.Replica == nil {
		return
	}
	c.replica = *up.Replica
	if c.replica.Says != "" {
		l.replicas.recordDifference(id, c.replica)
	}
}
