package tty

import (
	"os"

	"golang.org/x/sys/unix"
)

const getTermios, setTermios = unix.TIOCGETA, unix.TIOCSETA

// Suspend does what Ctrl-Z does outside raw mode.
func Suspend() error { return unix.Kill(os.Getpid(), unix.SIGTSTP) }
