package drbdmodel

import "github.com/selfware/selfware/internal/storage/mirror/steps"

// Rescue does what the guard does to a frozen device: it fails all writes, and marks the copy if that is current.
func (c *Copy) Rescue() {
	if c.IsFrozen {
		c.IsMarkedCurrent = c.Disk == steps.UpToDate
		c.Link, c.Disk, c.IsFrozen = steps.StandAlone, steps.Diskless, false
	}
}
