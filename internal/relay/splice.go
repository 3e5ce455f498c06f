package relay

import (
	"cmp"
	"sync"

	"golang.org/x/sys/unix"
)

// This file lets the kernel move bulk transfers between two sockets with splice(2). That needs a pipe,
// and a user may only have a few pipes. So a connection holds a pipe only while there are bytes in it.

const (
	pipeSize = 512 << 10
	maxPipes = 64
)

// pipes is the pool of pipes of this process.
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
	held int // bytes in the pipe; if 0, the splicer holds no pipe
	err  error
}

// spliceWhileLarge forwards data with splice(2) as long as it arrives in large pieces. It returns nil if
// the caller should continue by copying. It calls allowed before it passes each piece on.
func spliceWhileLarge(to, from endpoint, allowed func() bool) error {
	dst, _ := to.(*stream)
	src, _ := from.(*stream)
	if dst == nil || src == nil || dst.raw == nil || src.raw == nil {
		return nil
	}
	s := new(splicer)
	fill, empty := s.fillPipe, s.emptyPipe
	for large := true; large; {
		if err := src.raw.Socket().Read(fill); err != nil || s.held == 0 {
			return cmp.Or(err, s.err)
		}
		large = s.held >= maxPiece/4
		if !allowed() {
			returnPipe(s.pipe, false)
			return errLease
		}
		_ = dst.raw.Socket().Write(empty) // after an error, s.held is not 0
		returnPipe(s.pipe, s.held == 0)
		if s.held > 0 {
			_ = dst.handleWriteError(s.err)
			return errUnwritten
		}
	}
	return nil
}

func (s *splicer) fillPipe(fd uintptr) (done bool) {
	s.err = nil
	s.pipe, done = takePipe()
	if !done {
		return true
	}
	s.held = s.spliceBytes(int(fd), s.pipe[1], pipeSize)
	if s.held == 0 {
		returnPipe(s.pipe, true)
	}
	return s.err != unix.EAGAIN
}

func (s *splicer) emptyPipe(fd uintptr) (done bool) {
	for s.err = nil; s.held > 0 && s.err == nil; {
		s.held -= s.spliceBytes(s.pipe[0], int(fd), s.held)
	}
	return s.err != unix.EAGAIN
}

func (s *splicer) spliceBytes(from, to, most int) int {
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
