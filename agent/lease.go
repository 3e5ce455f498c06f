package agent

import (
	"errors"
	"sync/atomic"
	"time"
)

// Lease has the times of the node's lease. decide.Times has them for each profile. They count from
// the moment at which the agent sent the renewal that was granted.
type Lease struct {
	// Renew is the pause between two renewals.
	Renew time.Duration
	// After Soft, exclusive children do not start any more, and those that run are stopped. After
	// Fence, the table of processes kills them.
	Soft, Fence time.Duration
}

// check returns an error if the times are wrong. The zero Lease is allowed: then exclusive children
// never run.
func (l Lease) check() error {
	if l != (Lease{}) && (l.Renew <= 0 || l.Soft <= l.Renew || l.Fence <= l.Soft) {
		return errors.New("cannot use agent config: a lease needs 0 < Renew < Soft < Fence")
	}
	return nil
}

// lease is the right of the node to run exclusive children, as far as the agent can prove it. All
// times are those of Config.Clock.
type lease struct {
	// wanted: some order of this session is exclusive. Else the node needs no lease.
	wanted bool
	// from is when the last renewal was sent that was granted, and asked when the last one was sent
	// at all. 0: never.
	from, asked time.Duration
	state       leaseState
}

// leaseState is what the lease means for exclusive children.
type leaseState int

const (
	// leaseUnknown: a new agent knows of no lease. It starts no exclusive child. Those that it has
	// adopted go on until the moment that the last agent gave to Hold.
	leaseUnknown leaseState = iota
	leaseHeld               // they may start and run
	leaseExpired            // they must end
)

// sharedLease is the part of the lease that other goroutines may read.
type sharedLease struct {
	needed atomic.Bool
	from   atomic.Int64 // lease.from
}

// shareLease updates what LeaseAge returns.
func (a *Agent) shareLease() {
	a.shared.from.Store(int64(a.lease.from))
	if hasOrders := a.seen != (position{}); hasOrders {
		a.shared.needed.Store(a.lease.wanted && a.lease.state != leaseExpired)
	}
}

// LeaseAge returns the time since this agent last renewed the node's lease, which is the time since
// the machine booted if it never did. needed is false if no running child depends on the lease.
// Any goroutine may call it.
func (a *Agent) LeaseAge() (age time.Duration, needed bool) {
	return a.cfg.Clock() - time.Duration(a.shared.from.Load()), a.shared.needed.Load()
}

// renewal returns the time for Up.Renew, or 0 if it is too early for a renewal. The time is read
// before the message is sent, so the lease ends for the agent before it ends for the leader.
func (a *Agent) renewal() int64 {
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

// granted handles the leader's answer to the renewal that was sent at from. Answers may be late,
// repeated or in any order.
func (a *Agent) granted(from time.Duration) {
	now, l := a.cfg.Clock(), &a.lease
	if from <= l.from || from > now {
		return
	}
	l.from = from
	a.cfg.Runner.Hold(from + a.cfg.Lease.Fence)
	a.cfg.Ports.Hold(from + a.cfg.Lease.Fence)
	if l.state != leaseHeld && now < from+a.cfg.Lease.Soft {
		l.state = leaseHeld
		a.table.touchAll()
	}
}

// expireLease ends the lease after Lease.Soft. The leader starts these children elsewhere only when
// they must be dead.
func (a *Agent) expireLease() {
	l := &a.lease
	if l.state != leaseHeld || a.cfg.Clock() < l.from+a.cfg.Lease.Soft {
		return
	}
	l.state = leaseExpired
	a.log.Warn("the lease has expired: stopping exclusive children", "since", a.cfg.Clock()-l.from)
	a.table.touchAll()
}

// leaseTimes returns when the lease expires, and when it must be renewed.
func (a *Agent) leaseTimes() (at []time.Time) {
	in := func(moment time.Duration) time.Time {
		return time.Now().Add(max(0, moment-a.cfg.Clock()))
	}
	if a.lease.state == leaseHeld {
		at = append(at, in(a.lease.from+a.cfg.Lease.Soft))
	}
	if s := a.ses; s != nil && s.settled && !s.writing && a.lease.wanted && a.cfg.Lease != (Lease{}) {
		at = append(at, in(a.lease.asked+a.cfg.Lease.Renew))
	}
	return at
}
