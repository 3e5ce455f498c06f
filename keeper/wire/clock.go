package wire

import (
	"time"

	"golang.org/x/sys/unix"
)

// BootTime returns CLOCK_BOOTTIME, which the keeper and the agent use for all times. It never goes back,
// and it keeps running while the machine is suspended.
func BootTime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
		panic("keeper: cannot read CLOCK_BOOTTIME: " + err.Error()) // Linux has it since 2.6.39
	}
	return time.Duration(ts.Nano())
}
