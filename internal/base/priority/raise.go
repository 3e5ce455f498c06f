//go:build linux

package priority

import (
	"os"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"
)

// maxRounds limits how often raiseThreads looks for threads that were created meanwhile.
const maxRounds = 8

// RaiseAgent raises all threads of this process, which must not start children. It does nothing if the process lacks
// the right, or if it was started with a low priority on purpose.
func RaiseAgent() {
	if _, ok := schedulingIfNotLowered(); !ok || !raiseThreads(0) {
		return
	}
	// Outside of cgroups, Linux may first divide the processors between sessions, and apply nice values only within
	// each. So the session is raised too, if it is the agent's own. The file is missing if the kernel does not do this.
	session, _ := unix.Getsid(0)
	if session == os.Getpid() {
		_ = os.WriteFile("/proc/self/autogroup", []byte(strconv.Itoa(Highest)), 0)
	}
}

// RaiseKeeper is like RaiseAgent for a process whose main thread forks children. Their priority stays as it would be
// without this call. Only the main thread may call it.
func RaiseKeeper() {
	now, ok := schedulingIfNotLowered()
	if !ok {
		return
	}
	// The kernel can reset a child's nice value only to 0. So with any other value, the main thread stays as it is.
	if now.Nice == 0 {
		_ = unix.SchedSetAttr(0, &unix.SchedAttr{Nice: Highest, Flags: unix.SCHED_FLAG_RESET_ON_FORK}, 0) // if that is allowed
	}
	raiseThreads(os.Getpid())
}

// PassOn raises a process that was just forked, if this process is raised. An agent then need not compete with the
// children until it calls RaiseAgent.
func PassOn(pid int) {
	if raised.Load() {
		_ = unix.Setpriority(unix.PRIO_PROCESS, pid, Highest) // it may have exited already
	}
}

// schedulingIfNotLowered returns how the calling thread is scheduled. ok is false if somebody has given it a positive
// nice value or another policy than the normal one.
func schedulingIfNotLowered() (now *unix.SchedAttr, ok bool) {
	now, err := unix.SchedGetAttr(0, 0)
	return now, err == nil && now.Policy == unix.SCHED_NORMAL && now.Nice <= 0
}

// raiseThreads raises all threads except one, and reports whether that was allowed.
func raiseThreads(except int) bool {
	done := map[int]bool{except: true}
	for range maxRounds {
		before := len(done)
		threads, _ := os.ReadDir("/proc/self/task")
		for _, thread := range threads {
			id, _ := strconv.Atoi(thread.Name())
			if done[id] {
				continue
			}
			if err := unix.Setpriority(unix.PRIO_PROCESS, id, Highest); err != nil && err != unix.ESRCH {
				return false
			}
			done[id] = true
		}
		if len(done) == before {
			break
		}
	}
	raised.Store(len(done) > 1)
	return raised.Load()
}

// The arguments of ioprio_set(2).
const (
	ioOfThread = 1         // IOPRIO_WHO_PROCESS
	ioUrgent   = 1<<13 | 7 // the lowest level of the real-time class
)

// WithUrgentIO calls write, whose requests to a disk go before those of the children if this process is raised. That
// needs the I/O scheduler mq-deadline or BFQ.
func WithUrgentIO(write func() error) error {
	if !raised.Load() {
		return write()
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, _, errno := unix.Syscall(unix.SYS_IOPRIO_GET, ioOfThread, 0, 0)
	if errno == 0 {
		unix.Syscall(unix.SYS_IOPRIO_SET, ioOfThread, 0, ioUrgent)
		defer unix.Syscall(unix.SYS_IOPRIO_SET, ioOfThread, 0, before)
	}
	return write()
}
