package health

import (
	"cmp"
	"context"
	"fmt"
	"syscall"
)

// Defaults for Memory and Disk: the shares in use above which they are Degraded and Unhealthy.
const (
	DefaultDegraded  = 0.80
	DefaultUnhealthy = 0.95
)

// Disk checks how full the file system of Path is, as df does: blocks reserved for root count as
// used. Above the share Degraded the status is Degraded; above Unhealthy it is Unhealthy and
// Critical.
type Disk struct {
	Path                string
	Degraded, Unhealthy float64 // 0 to 1; 0 means the defaults
}

// Name returns "disk" and the path.
func (c Disk) Name() string { return "disk " + c.Path }

// Check reads the usage of the file system.
func (c Disk) Check(context.Context) HealthStatus {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(c.Path, &fs); err != nil {
		return statusFromError(fmt.Errorf("cannot look at the disk of %s: %w", c.Path, err))
	}
	used := fs.Blocks - fs.Bfree
	return statusForUsage(c.Name(), used*uint64(fs.Bsize), (used+fs.Bavail)*uint64(fs.Bsize), c.Degraded, c.Unhealthy)
}

// statusForUsage returns the status for a resource of which used out of total bytes are in use.
func statusForUsage(what string, used, total uint64, degraded, unhealthy float64) HealthStatus {
	if total == 0 {
		return Healthy() // a file system without blocks, such as /proc, is never full
	}
	share := float64(used) / float64(total)
	words := fmt.Sprintf("%s: %.1f%% of %d MiB is in use", what, 100*share, total>>20)
	switch {
	case share > cmp.Or(unhealthy, DefaultUnhealthy):
		return Unhealthy(words, Critical)
	case share > cmp.Or(degraded, DefaultDegraded):
		return Degraded(words)
	}
	return Healthy()
}
