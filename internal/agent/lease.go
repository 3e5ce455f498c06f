package agent

import (
	"errors"
	"sync/atomic"
	"time"
)

// Lease holds the durations of the node's lease. decide.Times has them for each profile. They count from
// the moment at which the agent sent the renewal that was granted.
type Lease struct {
	// Renew is the pause between two renewals.
	Renew time.Duration
	// After Soft, exclusive children no longer start, and those that run are stopped. After Fence, the
	// process table kills them.
	Soft, Fence time.Duration
}

// validate returns an error if the durations are inconsistent. The zero Lease is allowed: then exclusive
// children never run.
func (l Lease) validate() error {
	if l != (Lease{}) && (l.Renew <= 0 || l.Soft <= l.Renew || l.Fence <= l.Soft) {
		return errors.New("cannot use agent config: a lease needs 0 < Renew < Soft < Fence")
	}
	return nil
}

// lease is the right of the node to run exclusive children, as far as the agent can prove it. All
// times are those of Config.Clock.
type lease struct {
	// wanted is true if some order of this session is exclusive. Otherwise the node needs no lease.
	wanted bool
	// from is when the last granted renewal was sent. asked is when the last renewal was sent, granted
	// or not. 0 means never.
	from, asked time.Duration
	state       leaseState
}

// leaseState is what the lease means for exclusive children.
type leaseState int

const (
	// leaseUnknown is the state of a new agent, which knows of no lease. It starts no exclusive child.
	// Adopted exclusive children run until the deadline that the previous agent passed to Hold.
	leaseUnknown leaseState = iota
	leaseHeld               // exclusive children may start and run
	leaseExpired            // exclusive children must stop
)

// sharedLease is the part of the lease that other goroutines may read.
type sharedLease struct {
	needed atomic.Bool
	from   atomic.Int64 // lease.from
}

// publishLeaseState updates what LeaseAge returns.
func (a *Agent) publishLeaseState() {
	a.shared.from.Store(int64(a.lease.from))
	if hasOrders := a.seen != (logPosition{}); hasOrders {
		a.shared.needed.Store(a.lease.wanted && a.lease.state != leaseExpired)
	}
}

// LeaseAge returns the time since this agent last renewed the node's lease, which is the time since
// the machine booted if it never did. needed is false if no running child depends on the lease.
// Any goroutine may call it.
func (a *Agent) LeaseAge() (age time.Duration, needed bool) {
	return a.cfg.Clock() - time.Duration(a.shared.from.Load()), a.shared.needed.Load()
}

// takeDueRenewal returns the time for Up.Renew, or 0 if no renewal is due. The time is read before the
// message is sent, so the lease ends for the agent before it ends for the leader.
func (a *Agent) takeDueRenewal() int64 {
	if !a.lease.wanted || a.ses == nil || !a.ses.settled || a.cfg.Lease == (Lease{}) {
		return 0
	}
	now := a.cfg.Clock()
	if a.lease.asked != 0 && now < a.lease.asked+a.cfg.Lease.Renew {
		return 0
	}
	a.lease.asked = now
	return int64(now)
}

// onLeaseGranted handles the leader's answer to the renewal that was sent at from. Answers may be late,
// repeated or out of order.
func (a *Agent) onLeaseGranted(from time.Duration) {
	now, l := a.cfg.Clock(), &a.lease
	if from <= l.from || from > now {
		return
	}
	l.from = from
	a.cfg.Runner.Hold(from + a.cfg.Lease.Fence)
	a.cfg.Ports.Hold(from + a.cfg.Lease.Fence)
	if l.state != leaseHeld && now < from+a.cfg.Lease.Soft {
		l.state = leaseHeld
		a.table.markAllDirty()
	}
}

// expireLeaseIfDue ends the lease after Lease.Soft, so that exclusive children are stopped. The leader
// starts them elsewhere only once they must be dead.
func (a *Agent) expireLeaseIfDue() {
	l := &a.lease
	if l.state != leaseHeld || a.cfg.Clock() < l.from+a.cfg.Lease.Soft {
		return
	}
	l.state = leaseExpired
	a.log.Warn("the lease has expired: stopping exclusive children", "since", a.cfg.Clock()-l.from)
	a.endExclusiveDrains()
	a.table.markAllDirty()
}

// leaseDeadlines returns when the lease expires, and when it must be renewed.
func (a *Agent) leaseDeadlines() (at []time.Time) {
	in := func(moment time.Duration) time.Time {
		return time.Now().Add(max(0, moment-a.cfg.Clock()))
	}
	if a.lease.state == leaseHeld {
		at = append(at, in(a.lease.from+a.cfg.Lease.Soft))
	}
	s := a.ses
	canSend := s != nil && s.settled && !s.writing && !s.isClosing()
	if canSend && a.lease.wanted && a.cfg.Lease != (Lease{}) {
		at = append(at, in(a.lease.asked+a.cfg.Lease.Renew))
	}
	return at
}
