//go:build linux

package linux

import "golang.org/x/sys/unix"

// CanForkIntoCgroup reports whether clone3 is available. Docker's default seccomp profile hides it.
func CanForkIntoCgroup() bool {
	_, _, errno := unix.Syscall(unix.SYS_CLONE3, 0, 0, 0)
	return errno == unix.EINVAL
}
