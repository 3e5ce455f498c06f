package leaseguard

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

const (
	// keeperMargin is how long after the deadline the guards leave the kill to the keeper. The leader expects the
	// processes to be dead after decide.Times.Kill, which is at least 250 ms.
	keeperMargin = 100 * time.Millisecond
	// A guard repeats the kill as long as overdue processes are listed, because they may have forked meanwhile. The pause
	// doubles from minKillPause to maxKillPause, since a frozen keeper never removes them from the list.
	minKillPause = 5 * time.Millisecond
	maxKillPause = 5 * time.Second
)

// Package syscall lacks these constants.
const (
	clockBoottime = 7       // CLOCK_BOOTTIME
	timerAbstime  = 1       // TFD_TIMER_ABSTIME
	edgeTriggered = 1 << 31 // EPOLLET as an unsigned number
)

// Guard kills the listed processes whenever they are overdue. It returns when one of the descriptors in until is
// readable. After each round of kills it calls onKill with the number of running processes that it has found. onKill must
// not block. While the lease is renewed, Guard sleeps.
func (t *Table) Guard(onKill func(found int), until ...int) error {
	poll, err := t.newEpoll(until)
	if err != nil {
		return err
	}
	defer syscall.Close(poll)
	events := make([]syscall.EpollEvent, 1)
	for pause := time.Duration(0); ; {
		timeout := -1
		if listed := t.listOverdueProcesses(); len(listed) > 0 {
			onKill(t.killProcesses(listed, t.isOverdue))
			pause = min(max(2*pause, minKillPause), maxKillPause)
			timeout = int(pause.Milliseconds())
		} else {
			pause = 0
		}
		n, err := syscall.EpollWait(poll, events, timeout)
		if err != nil && err != syscall.EINTR {
			return os.NewSyscallError("epoll_wait", err)
		}
		if n > 0 && int(events[0].Fd) != t.files.Timer {
			return nil
		}
	}
}

// newEpoll returns an epoll descriptor for the timer and for other descriptors. Nobody reads the timer, since that would
// hide its expiry from the other guard. So it is edge-triggered.
func (t *Table) newEpoll(others []int) (int, error) {
	poll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return -1, os.NewSyscallError("epoll_create1", err)
	}
	for _, fd := range append([]int{t.files.Timer}, others...) {
		event := syscall.EpollEvent{Events: syscall.EPOLLIN | edgeTriggered, Fd: int32(fd)}
		if err := syscall.EpollCtl(poll, syscall.EPOLL_CTL_ADD, fd, &event); err != nil {
			syscall.Close(poll)
			return -1, os.NewSyscallError("epoll_ctl", err)
		}
	}
	return poll, nil
}

// listOverdueProcesses returns the listed processes if they are overdue. Otherwise it sets the timer, because the writer
// of the deadline may have been frozen before it could do that.
func (t *Table) listOverdueProcesses() []Process {
	if t.isOverdue() {
		return t.listProcesses()
	}
	t.scheduleGuards()
	return nil
}

// isOverdue reports whether the keeper should have killed the listed processes by now.
func (t *Table) isOverdue() bool {
	deadline := t.Deadline()
	return deadline != 0 && bootTime() >= deadline+keeperMargin
}

// scheduleGuards sets the timer to the moment at which the listed processes are overdue.
func (t *Table) scheduleGuards() {
	deadline := t.Deadline()
	if deadline == 0 {
		return
	}
	setting := struct{ interval, value syscall.Timespec }{value: syscall.NsecToTimespec(int64(deadline + keeperMargin))}
	// It cannot fail for a timerfd and a positive time.
	_, _, _ = syscall.Syscall6(syscall.SYS_TIMERFD_SETTIME, uintptr(t.files.Timer), timerAbstime, uintptr(unsafe.Pointer(&setting)), 0, 0, 0)
}

func bootTime() time.Duration {
	var now syscall.Timespec
	// The keeper has panicked already if the kernel lacks this clock.
	_, _, _ = syscall.Syscall(syscall.SYS_CLOCK_GETTIME, clockBoottime, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}
