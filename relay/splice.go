package relay

import (
	"cmp"
	"sync"

	"golang.org/x/sys/unix"
)

// This file lets the kernel move long streams between two sockets. That takes a pipe, of which a user has few:
// a connection has one only while bytes are in it.

const (
	pipeSize = 512 << 10
	maxPipes = 64
)

// pipes are those of this process.
var pipes struct {
	sync.Mutex
	idle [][2]int
	all  int
}

func takePipe() (p [2]int, ok bool) {
	pipes.Lock()
	defer pipes.Unlock()
	if last := len(pipes.idle) - 1; last >= 0 {
		p, pipes.idle = pipes.idle[last], pipes.idle[:last]
		return p, true
	}
	if pipes.all >= maxPipes || unix.Pipe2(p[:], unix.O_CLOEXEC|unix.O_NONBLOCK) != nil {
		return p, false
	}
	pipes.all++
	_, _ = unix.FcntlInt(uintptr(p[0]), unix.F_SETPIPE_SZ, pipeSize) // a smaller one works too
	return p, true
}

func returnPipe(p [2]int, empty bool) {
	pipes.Lock()
	defer pipes.Unlock()
	if empty {
		pipes.idle = append(pipes.idle, p)
		return
	}
	pipes.all--
	unix.Close(p[0])
	unix.Close(p[1])
}

// splicer moves pieces through a pipe.
type splicer struct {
	pipe [2]int
	held int // bytes in the pipe; without any, it has none
	err  error
}

// splice passes pieces on for as long as they are large. It returns nil if copying is to go on.
func splice(to, from end, allowed func() bool) error {
	dst, _ := to.(*stream)
	src, _ := from.(*stream)
	if dst == nil || src == nil || dst.raw == nil || src.raw == nil {
		return nil
	}
	s := new(splicer)
	fill, empty := s.fill, s.empty
	for large := true; large; {
		if err := src.raw.sys.Read(fill); err != nil || s.held == 0 {
			return cmp.Or(err, s.err)
		}
		if large = s.held >= maxPiece/4; !allowed() {
			returnPipe(s.pipe, false)
			return errLease
		}
		_ = dst.raw.sys.Write(empty) // then some are still held
		if returnPipe(s.pipe, s.held == 0); s.held > 0 {
			_ = dst.wrote(s.err)
			return errUnwritten
		}
	}
	return nil
}

func (s *splicer) fill(fd uintptr) (done bool) {
	s.err = nil
	if s.pipe, done = takePipe(); !done {
		return true
	}
	if s.held = s.move(int(fd), s.pipe[1], pipeSize); s.held == 0 {
		returnPipe(s.pipe, true)
	}
	return s.err != unix.EAGAIN
}

func (s *splicer) empty(fd uintptr) (done bool) {
	for s.err = nil; s.held > 0 && s.err == nil; {
		s.held -= s.move(s.pipe[0], int(fd), s.held)
	}
	return s.err != unix.EAGAIN
}

func (s *splicer) move(from, to, most int) int {
	for {
		n, _, errno := unix.RawSyscall6(unix.SYS_SPLICE, uintptr(from), 0, uintptr(to), 0, uintptr(most), unix.SPLICE_F_NONBLOCK)
		if errno == 0 {
			return int(n)
		}
		if errno != unix.EINTR {
			s.err = errno
			return 0
		}
	}
}
