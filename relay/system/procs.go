package system

import (
	"context"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// loadStep is how often a relay looks at how busy it is.
const loadStep = 200 * time.Millisecond

// followLoad gives the process as many threads as it keeps busy. With one that is idle, each new connection
// would wake it, which takes longer than the work that it could take over.
func followLoad(ctx context.Context) {
	most, procs := runtime.GOMAXPROCS(1), 1
	var before time.Duration
	for look := time.Tick(loadStep); ; {
		select {
		case <-look:
		case <-ctx.Done():
			return
		}
		var usage unix.Rusage
		_ = unix.Getrusage(unix.RUSAGE_SELF, &usage)
		used := time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		procs, before = nextProcs(procs, most, float64(used-before)/float64(loadStep)), used
		runtime.GOMAXPROCS(procs)
	}
}

// nextProcs doubles at once, and goes back one by one. load is in processors.
func nextProcs(procs, most int, load float64) int {
	switch {
	case load > 0.8*float64(procs):
		return min(2*procs, most)
	case load < 0.6*float64(procs-1):
		return procs - 1
	}
	return procs
}
