package keeper

import (
	"os"
	"os/signal"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file keeps children from inheriting the descriptors and signal settings with which the node was
// started.

// hideInheritedFDs sets close-on-exec on the descriptors that this process was started with, and returns
// them. Agents still inherit them, because a flag may name one, as in --flag <(command).
func hideInheritedFDs() (fds []int) {
	all, _ := os.ReadDir("/proc/self/fd")
	for _, entry := range all {
		fd, _ := strconv.Atoi(entry.Name())
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); fd > 2 && err == nil && flags&unix.FD_CLOEXEC == 0 {
			fds = append(fds, fd)
		}
	}
	keepOpenOnExec(fds, false)
	return fds
}

// resetSignals makes sure that processes forked by the main thread neither ignore nor block any signal.
// A signal that was ignored is now caught and dropped, since exec resets handlers but keeps signals
// ignored.
func resetSignals() {
	for _, sig := range ignoredSignals() {
		signal.Notify(make(chan os.Signal, 1), sig)
	}
	// Go does not touch the signals that C libraries use, so reset them directly. Reset SIGCHLD too:
	// Go's handler would wake a thread for nothing.
	for _, sig := range append(ignoredSignals(), unix.SIGCHLD) {
		var byDefault [4]uint64 // a struct sigaction
		unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(sig), uintptr(unsafe.Pointer(&byDefault)), 0, 8, 0, 0)
	}
	_ = unix.PthreadSigmask(unix.SIG_SETMASK, new(unix.Sigset_t), nil)
}

func ignoredSignals() (all []unix.Signal) {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "SigIgn:\t")
	hex, _, _ := strings.Cut(rest, "\n")
	set, _ := strconv.ParseUint(hex, 16, 64)
	for bit := range 64 {
		if set>>bit&1 != 0 {
			all = append(all, unix.Signal(bit+1))
		}
	}
	return all
}

// HasTerminal reports whether this process has a controlling terminal. If the keeper has one, each child
// gets its own session. Otherwise a child only gets its own process group, because a session leader
// cannot call setpgid(2).
func HasTerminal() bool {
	tty, err := unix.Open("/dev/tty", unix.O_RDONLY|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	unix.Close(tty)
	return true
}
