package drbd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

const (
	pollInterval = 50 * time.Millisecond
	// idlePatience is how long detachByForce waits for the requests that the disk is working on.
	idlePatience = 5 * time.Second
)

// detachByForce takes the disk away from a primary device, and leaves the device frozen. It refuses while the disk hangs,
// because the kernel panics if a request completes after a forced detach.
func (d Device) detachByForce(ctx context.Context, isFrozen bool) error {
	data, _, err := d.findBackingDevices(ctx)
	if err == nil && !isFrozen { // no further request must reach the disk
		_, err = d.sendRequest(ctx, commandSuspend, uint32(d.Minor))
	}
	if err != nil {
		return err
	}
	patience, cancel := context.WithTimeout(ctx, idlePatience)
	defer cancel()
	for d.usesDisk() && patience.Err() == nil {
		wait.Sleep(patience, pollInterval)
	}
	// DRBD also counts the requests that wait for room in its activity log, which a freeze may keep full.
	if d.usesDisk() && (ctx.Err() != nil || !data.isIdle()) {
		return fmt.Errorf("the disk below %s does not answer", d.path())
	}
	_, err = d.sendRequest(ctx, commandDetach, uint32(d.Minor), newForceOption(groupDetach))
	return err
}

// usesDisk reports whether DRBD may have requests for the device's own disk.
func (d Device) usesDisk() bool {
	_, counters, found := strings.Cut(readLine(statusFile), fmt.Sprintf("\n%2d: cs:", d.Minor))
	return !found || numberAfter(counters, " lo:") > 0
}
