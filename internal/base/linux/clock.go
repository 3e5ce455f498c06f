//go:build linux

package linux

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// BootTime returns CLOCK_BOOTTIME, the clock of all leases. It never goes back, and it keeps running
// while the machine is suspended.
func BootTime() time.Duration {
	var ts unix.Timespec
	// The relay reads this clock for each request. unix.ClockGettime would wake the monitor thread of Go's scheduler.
	if _, _, err := unix.RawSyscall(unix.SYS_CLOCK_GETTIME, unix.CLOCK_BOOTTIME, uintptr(unsafe.Pointer(&ts)), 0); err != 0 {
		panic("cannot read CLOCK_BOOTTIME: " + err.Error()) // Linux has had it since 2.6.39
	}
	return time.Duration(ts.Nano())
}
