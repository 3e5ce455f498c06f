package relay

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
	"github.com/selfware/selfware/internal/relay/proxy"
)

// This file decides when a program that is about to stop may get its stop signal.

const (
	// Draining waits for connections that are younger than recentConnAge, for at most DrainTime.
	recentConnAge = time.Second
	// Draining checks the connections every drainPollInterval, and those in use every slowDrainPollInterval.
	drainPollInterval     = time.Millisecond
	slowDrainPollInterval = 5 * time.Millisecond
	// answerPause is how long a program may pause in the middle of an answer. Many send the first part of a page while
	// they compute the rest.
	answerPause = 500 * time.Millisecond
	// lateRequestTime is for how long after the start of a drain a request still gets answerPause. A client that keeps
	// its connection busy would otherwise never seem to be between two requests.
	lateRequestTime = time.Second
)

// connUsage records who sent last on a connection to a program of this node.
type connUsage struct {
	began time.Time
	// requestAt and answerAt are the times since began at which the client and the program last sent data. requestAt
	// is 0 if the client has sent nothing, and answerAt is 0 if the client sent last.
	requestAt, answerAt atomic.Int64
}

// noteData records that data is about to be passed on.
func (u *connUsage) noteData(fromClient bool) {
	now := max(1, int64(time.Since(u.began)))
	if fromClient {
		u.requestAt.Store(now)
		now = 0
	}
	u.answerAt.Store(now)
}

// isInUse reports whether the client waits for an answer, or for the rest of it. shutAt is when the drain began.
func (u *connUsage) isInUse(shutAt time.Time) bool {
	requestAt, answerAt := time.Duration(u.requestAt.Load()), time.Duration(u.answerAt.Load())
	if requestAt == 0 || answerAt == 0 {
		return requestAt != 0
	}
	return time.Since(u.began)-answerAt < answerPause && requestAt < shutAt.Sub(u.began)+lateRequestTime
}

// drainRun waits until a shut run may get its stop signal, and then reports the run as drained. The wait
// is needed because a program that closes its listener resets the connections in its accept queue, and
// many programs drop the requests that they are working on.
func (r *relay) drainRun(x *run, ports []sockets.Port) {
	shutAt := time.Now()
	var requestDrain time.Duration
	r.withLock(func() { requestDrain = r.requestDrainOf(x) })
	for time.Since(shutAt) < DrainTime && r.hasPendingConns(x, ports) && sleepOrWake(r.ctx, drainPollInterval, nil) {
	}
	for r.hasConnsInUse(x, shutAt, requestDrain) && sleepOrWake(r.ctx, slowDrainPollInterval, nil) {
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	x.drained = true
	x.dropUDPClients(anyFlow)
	r.reportChanged.fire()
}

// hasPendingConns reports whether connections have just arrived, or the program has yet to accept them.
func (r *relay) hasPendingConns(x *run, ports []sockets.Port) bool {
	r.mu.Lock()
	open, fresh := len(x.entered) > 0, false
	for f, at := range x.entered {
		fresh = fresh || !f.isUDP && time.Since(at) < recentConnAge
	}
	r.mu.Unlock()
	return fresh || open && slices.ContainsFunc(ports, r.cfg.Network.Queued)
}

// hasConnsInUse reports whether a TCP connection is in use, and its port's drain time has not passed. A port with the
// shortest drain time waits only for pending connections. requestDrain is the default drain time for the proxy's connections.
func (r *relay) hasConnsInUse(x *run, shutAt time.Time, requestDrain time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	waited := max(time.Since(shutAt), DrainTime)
	for f := range x.entered {
		hasRequest := f.use != "" && f.use != proxy.Stream && waited < cmp.Or(f.drain, requestDrain)
		isInUse := f.use == "" && !f.isUDP && waited < cmp.Or(f.drain, x.DefaultDrain) && f.usage.isInUse(shutAt)
		if hasRequest || isInUse {
			return true
		}
	}
	return false
}
