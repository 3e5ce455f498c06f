package pty

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Open returns the two ends of a new pseudo-terminal. person is the master side, where the user's input
// is written and the screen output is read. program is the slave side, to be passed to a program.
func Open(width, height uint16) (person, program *os.File, err error) {
	if person, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		return nil, nil, fmt.Errorf("cannot open a terminal: %w", err)
	}
	var n uint32
	err = withDescriptor(person, func(fd int) (err error) {
		n, err = unix.IoctlGetUint32(fd, unix.TIOCGPTN)
		return errors.Join(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	})
	err = errors.Join(err, Resize(person, width, height))
	if err == nil {
		program, err = os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("cannot set up a terminal: %w", err), person.Close())
	}
	return person, program, nil
}

// Resize sets the size of a terminal. The program in its foreground gets SIGWINCH.
func Resize(person *os.File, width, height uint16) error {
	return withDescriptor(person, func(fd int) error {
		return unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Col: width, Row: height})
	})
}

// PassInputThrough turns off the echo, line editing and translation of a terminal's input. It is for a program that
// copies its input to a second terminal. Keys such as Ctrl-C still send their signals.
func PassInputThrough(program *os.File) error {
	return withDescriptor(program, func(fd int) error {
		modes, err := unix.IoctlGetTermios(fd, unix.TCGETS)
		if err != nil {
			return err
		}
		modes.Iflag &^= unix.ICRNL | unix.IXON
		modes.Lflag &^= unix.ECHO | unix.ICANON | unix.IEXTEN
		return unix.IoctlSetTermios(fd, unix.TCSETS, modes)
	})
}

// withDescriptor calls use with the descriptor of f. Unlike f.Fd, it leaves f non-blocking, so that Close and
// deadlines still interrupt a read.
func withDescriptor(f *os.File, use func(fd int) error) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	closed := raw.Control(func(fd uintptr) { err = use(int(fd)) })
	return errors.Join(closed, err)
}
