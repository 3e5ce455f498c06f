package host

import (
	"cmp"
	"log/slog"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// The store's process has the node's priority, and lowers it only in the threads that do background work. Linux keeps
// a priority for each thread. A process that is not root cannot raise one again, so each such thread exits when its
// work is done.

const (
	// niceness gives a thread about a tenth of the share of a busy program, so it still makes progress when the machine
	// is fully loaded.
	niceness = 10
	// ioPriority is the lowest level of the best-effort class; see ioprio_set(2). The idle class could starve.
	ioPriority     = 2<<13 | 7
	ioprioOfThread = 1 // IOPRIO_WHO_PROCESS

	// spareProcs is added to GOMAXPROCS. A thread with a low priority keeps its place in Go's scheduler while it waits
	// for a processor, and urgent goroutines must not have to wait for that place.
	spareProcs = 16
)

// newBackgroundRunner returns the function for store.Config.InBackground. It logs the first failure to lower a priority.
func newBackgroundRunner(log *slog.Logger) func(work func()) {
	var warning sync.Once
	return func(work func()) {
		var thread sync.WaitGroup
		thread.Go(func() {
			// The thread is never unlocked. So it exits with this goroutine, and Go clones no other thread from it.
			runtime.LockOSThread()
			if err := lowerThreadPriority(); err != nil {
				warning.Do(func() { log.Warn("cannot lower the priority of the store's background work", "why", err) })
			}
			work()
		})
		thread.Wait()
	}
}

// lowerThreadPriority lowers the processor and I/O priority of the calling thread.
func lowerThreadPriority() error {
	// The system call returns 20 minus the nice value. A node that is even nicer stays as it is.
	inverse, err := unix.Getpriority(unix.PRIO_PROCESS, 0)
	if err == nil && 20-inverse < niceness {
		err = unix.Setpriority(unix.PRIO_PROCESS, 0, niceness)
	}
	if _, _, errno := unix.Syscall(unix.SYS_IOPRIO_SET, ioprioOfThread, 0, ioPriority); errno != 0 {
		return cmp.Or(err, error(errno))
	}
	return err
}
