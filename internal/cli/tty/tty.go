package tty

import (
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// WaitForInput reports whether one of the descriptors can be read without blocking. It waits until that is so, or until the
// timeout has passed; a negative timeout never passes. It uses select(2), because poll(2) does not work for terminals
// on macOS.
func WaitForInput(timeout time.Duration, descriptors ...int) (bool, error) {
	var set unix.FdSet
	for _, fd := range descriptors {
		if fd >= unix.FD_SETSIZE {
			return false, unix.EMFILE
		}
		set.Set(fd)
	}
	var limit *unix.Timeval
	if timeout >= 0 {
		limit = new(unix.NsecToTimeval(timeout.Nanoseconds()))
	}
	ready, err := unix.Select(slices.Max(descriptors)+1, &set, nil, nil, limit)
	return ready > 0, err
}

// DisableEcho hides what the user types at a terminal, until restore is called.
func DisableEcho(f *os.File) (restore func(), err error) {
	fd := int(f.Fd())
	was, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return nil, err
	}
	quiet := *was
	quiet.Lflag &^= unix.ECHO
	return func() { _ = unix.IoctlSetTermios(fd, setTermios, was) }, unix.IoctlSetTermios(fd, setTermios, &quiet)
}
