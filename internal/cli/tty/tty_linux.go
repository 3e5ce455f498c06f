package tty

import (
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

const getTermios, setTermios = unix.TCGETS, unix.TCSETS

// Suspend does what Ctrl-Z does outside raw mode. It sends the signal to the calling thread, so that the process stops
// before the call returns.
func Suspend() error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	return unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGTSTP)
}
