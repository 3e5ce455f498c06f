package wire

import (
	"time"

	"github.com/selfware/selfware/internal/base/linux"
)

// BootTime returns CLOCK_BOOTTIME, which the keeper and the agent use for all times. It never goes back,
// and it keeps running while the machine is suspended.
func BootTime() time.Duration {
	return linux.BootTime()
}
