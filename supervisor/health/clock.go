package health

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"
)

// Defaults of Clock.
const (
	DefaultJump = time.Second
	DefaultHold = time.Minute
)

// Clock checks whether the wall clock of the machine has jumped. That happens if somebody sets the
// clock, or if the machine was suspended, because only the wall clock runs during a suspend. After a
// jump of more than Jump between two checks, the status is Unhealthy and Critical for the duration Hold.
// Slewing changes a clock by at most half a millisecond per second, and does not count as a jump. Use a
// Clock for one monitor only.
type Clock struct {
	Jump time.Duration // 0 means DefaultJump
	Hold time.Duration // 0 means DefaultHold
	// Read returns the wall clock and a monotonic clock. If it is nil, the clocks of this machine are
	// used.
	Read func() (wall, steady time.Duration)

	mu             sync.Mutex
	hasBaseline    bool
	lastOffset     time.Duration // how far the wall clock was ahead at the last check
	unhealthyUntil time.Duration // on the monotonic clock; 0 if there has been no jump yet
	reason         string
}

// Name returns "clock".
func (c *Clock) Name() string { return "clock" }

// Check compares the offset between the two clocks with the offset at the previous check.
func (c *Clock) Check(context.Context) HealthStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	read := c.Read
	if read == nil {
		read = readMachineClocks
	}
	wall, steady := read()
	jump := wall - steady - c.lastOffset
	if c.hasBaseline && jump.Abs() > cmp.Or(c.Jump, DefaultJump) {
		way := "forward"
		if jump < 0 {
			way = "back"
		}
		c.reason = fmt.Sprintf("clock: it jumped %s by %v", way, jump.Abs().Round(time.Millisecond))
		c.unhealthyUntil = steady + cmp.Or(c.Hold, DefaultHold)
	}
	c.hasBaseline, c.lastOffset = true, wall-steady
	if c.unhealthyUntil > 0 && steady < c.unhealthyUntil {
		return Unhealthy(c.reason, Critical)
	}
	return Healthy()
}

// monotonicOrigin can be any time with a monotonic reading, because only differences count.
var monotonicOrigin = time.Now()

func readMachineClocks() (wall, steady time.Duration) {
	now := time.Now()
	return time.Duration(now.UnixNano()), now.Sub(monotonicOrigin)
}
