package history

import (
	"time"

	"golang.org/x/sys/unix"
)

// Now returns the current time of CLOCK_MONOTONIC.
func Now() Time {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts) // fails for unknown clocks only
	return Time(ts.Nano())
}

// At converts a time that this process got from time.Now. It returns 0 for the zero time.
func At(t time.Time) Time {
	if t.IsZero() {
		return 0
	}
	return Now().Add(-time.Since(t))
}
