package wait

import (
	"context"
	"time"
)

// Sleep waits for d and returns true. It returns false as soon as ctx ends.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Wake wakes the goroutine that receives from c, which must have a capacity of 1. It does nothing if
// a wake-up is already pending.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// SleepUntilWoken waits until it receives from wake, ctx ends, or d has passed. If d is 0, there is no time limit.
func SleepUntilWoken(ctx context.Context, wake <-chan struct{}, d time.Duration) {
	var timeout <-chan time.Time
	if d != 0 {
		timeout = time.After(d)
	}
	select {
	case <-ctx.Done():
	case <-wake:
	case <-timeout:
	}
}
