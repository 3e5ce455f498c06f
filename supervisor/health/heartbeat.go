package health

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Heartbeat is a passive check: the program that it watches must call Beat. The status is Degraded when
// the last beat is more than one timeout old. It is Unhealthy and Critical after two timeouts, or if no
// beat has come at all.
type Heartbeat struct {
	mu      sync.Mutex
	timeout time.Duration
	last    time.Time // zero if no beat has come
}

// NewHeartbeat returns a check that expects a beat within every timeout.
func NewHeartbeat(timeout time.Duration) *Heartbeat { return &Heartbeat{timeout: timeout} }

// Beat reports that the program is healthy.
func (h *Heartbeat) Beat() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = time.Now()
}

// SetTimeout changes the timeout. It also counts as a beat.
func (h *Heartbeat) SetTimeout(timeout time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.timeout, h.last = timeout, time.Now()
}

// discountDelay reduces the age of the last beat by the time that a check was late. This process was
// suspended during that time, so the watched program may have been suspended too, or its beats may not
// have been received.
func (h *Heartbeat) discountDelay(late time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.last.IsZero() {
		h.last = h.last.Add(min(late, time.Since(h.last)))
	}
}

// Name returns "heartbeat".
func (h *Heartbeat) Name() string { return "heartbeat" }

// Check compares the time of the last beat with the timeout.
func (h *Heartbeat) Check(context.Context) HealthStatus {
	h.mu.Lock()
	defer h.mu.Unlock()
	age := time.Since(h.last)
	switch {
	case h.last.IsZero():
		return Unhealthy("no heartbeat came", Critical)
	case age > 2*h.timeout:
		return Unhealthy(h.describeLateBeat(age), Critical)
	case age > h.timeout:
		return Degraded(h.describeLateBeat(age))
	}
	return Healthy()
}

func (h *Heartbeat) describeLateBeat(age time.Duration) string {
	return fmt.Sprintf("the last heartbeat came %s ago, one is due every %s", age.Round(time.Millisecond), h.timeout)
}
