package runner

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

// This file finds the exit status of a main process that the keeper has not waited for. If a daemon exits before its starter,
// the keeper may learn only the starter's status.

// exitWatch reads the exit status of a process, whichever process reaps it. The zero value watches nothing.
type exitWatch struct {
	pid   int
	start uint64
	pidfd *os.File
}

// watchExit returns a watch for the process with this pid and start time. It returns the zero value if that process is gone.
func watchExit(pid int, start uint64) exitWatch {
	w := exitWatch{pid: pid, start: start}
	if fd, err := unix.PidfdOpen(pid, 0); err == nil {
		w.pidfd = os.NewFile(uintptr(fd), "pidfd")
	}
	if stat, err := leftover.ReadStat(pid); err != nil || stat.Start != start {
		w.close()
	}
	return w
}

// readStatus returns the wait status of the process, or 0 if it is not known. Once a process has been reaped, only Linux 6.15
// and later keep its status.
func (w *exitWatch) readStatus() syscall.WaitStatus {
	if stat, err := leftover.ReadStat(w.pid); err == nil && stat.Start == w.start && stat.ExitStatus != 0 {
		return syscall.WaitStatus(stat.ExitStatus)
	}
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	if w.pidfd == nil || unix.IoctlPidfdInfo(int(w.pidfd.Fd()), &info) != nil || info.Mask&unix.PIDFD_INFO_EXIT == 0 {
		return 0
	}
	return syscall.WaitStatus(info.Exit_code)
}

func (w *exitWatch) close() {
	if w.pidfd != nil {
		w.pidfd.Close()
	}
	*w = exitWatch{}
}

// exitStatus returns the wait status of p, given the status that the keeper has reported. A starter that exits with code 0 does
// not hide a failure of the main process.
func (p *proc) exitStatus(reported syscall.WaitStatus) syscall.WaitStatus {
	if reported != 0 || p.stop.requested {
		return reported
	}
	return p.main.exit.readStatus()
}
