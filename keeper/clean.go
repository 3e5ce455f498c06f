package keeper

import (
	"os"
	"os/signal"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file keeps from the children what the keeper has from whoever started the node.

// hideFiles has the descriptors that this process was started with closed on exec, and returns them.
// Agents still get them: a flag may name one, as in --flag <(command).
func hideFiles() (fds []int) {
	all, _ := os.ReadDir("/proc/self/fd")
	for _, entry := range all {
		fd, _ := strconv.Atoi(entry.Name())
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); fd > 2 && err == nil && flags&unix.FD_CLOEXEC == 0 {
			fds = append(fds, fd)
		}
	}
	keepOpen(fds, false)
	return fds
}

// resetSignals sees to it that what the main thread forks neither ignores nor blocks a signal. What
// was ignored is caught and dropped instead, which exec does not pass on.
func resetSignals() {
	for _, sig := range ignoredSignals() {
		signal.Notify(make(chan os.Signal, 1), sig)
	}
	// Go leaves those alone that C libraries use. Its handler of SIGCHLD would wake a thread for nothing.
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

// HasTerminal tells whether this process has a controlling terminal. If a keeper has, each child gets a
// session of its own. Otherwise it only gets a group: the leader of a session cannot call setpgid(2).
func HasTerminal() bool {
	tty, err := unix.Open("/dev/tty", unix.O_RDONLY|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	unix.Close(tty)
	return true
}
