package system

import (
	"context"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// loadInterval is how often a relay measures its CPU usage.
const loadInterval = 200 * time.Millisecond

// adaptGOMAXPROCS gives the process only as many threads as it keeps busy. Each new connection would
// wake an idle thread, which takes longer than the work that the thread could take over.
func adaptGOMAXPROCS(ctx context.Context) {
	most, procs := runtime.GOMAXPROCS(1), 1
	var before time.Duration
	for look := time.Tick(loadInterval); ; {
		select {
		case <-look:
		case <-ctx.Done():
			return
		}
		var usage unix.Rusage
		_ = unix.Getrusage(unix.RUSAGE_SELF, &usage)
		used := time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		procs, before = nextGOMAXPROCS(procs, most, float64(used-before)/float64(loadInterval)), used
		runtime.GOMAXPROCS(procs)
	}
}

// nextGOMAXPROCS doubles procs under high load, and lowers it by one under low load. load is measured in
// processors.
func nextGOMAXPROCS(procs, most int, load float64) int {
	switch {
	case load > 0.8*float64(procs):
		return min(2*procs, most)
	case load < 0.6*float64(procs-1):
		return procs - 1
	}
	return procs
}
