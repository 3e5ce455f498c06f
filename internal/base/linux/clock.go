//go:build linux

package linux

import (
	"time"

	"golang.org/x/sys/unix"
)

// BootTime returns CLOCK_BOOTTIME, the clock of all leases. It never goes back, and it keeps running
// while the machine is suspended.
func BootTime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
		panic("cannot read CLOCK_BOOTTIME: " + err.Error()) // Linux has had it since 2.6.39
	}
	return time.Duration(ts.Nano())
}
