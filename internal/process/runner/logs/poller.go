package logs

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Poller waits for many file descriptors with one goroutine and no thread, because Go's network poller
// watches its epoll descriptor. Package runner also uses it for other pipes and sockets.
type Poller struct {
	file   *os.File
	conn   syscall.RawConn
	events [128]unix.EpollEvent
}

// NewPoller returns a poller that watches nothing yet. The name appears in error messages.
func NewPoller(name string) (*Poller, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("cannot create epoll: %v", err)
	}
	// Go watches only descriptors that are marked as non-blocking.
	if err := unix.SetNonblock(fd, true); err != nil {
		unix.Close(fd)
		return nil, fmt.Errorf("cannot make epoll non-blocking: %v", err)
	}
	p := &Poller{file: os.NewFile(uintptr(fd), name)}
	if p.conn, err = p.file.SyscallConn(); err != nil {
		p.file.Close()
		return nil, fmt.Errorf("cannot watch epoll: %v", err)
	}
	return p, nil
}

// Add watches fd for input until Delete; its events carry id.
func (p *Poller) Add(fd int, id uint64) error {
	ev := unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(uint32(id)), Pad: int32(uint32(id >> 32))}
	return p.epollCtl(unix.EPOLL_CTL_ADD, fd, &ev)
}

// epollCtl calls epoll_ctl(2). It fails after Close, when the descriptor number may have been reused.
func (p *Poller) epollCtl(op, fd int, ev *unix.EpollEvent) (err error) {
	if closed := p.conn.Control(func(epoll uintptr) { err = unix.EpollCtl(int(epoll), op, fd, ev) }); closed != nil {
		return closed
	}
	return err
}

// Delete stops watching fd. It must be called before fd is closed: a child that is being forked holds a
// copy of fd, and the kernel would keep reporting fd for as long as that copy exists.
func (p *Poller) Delete(fd int) {
	p.epollCtl(unix.EPOLL_CTL_DEL, fd, nil)
}

// Wait calls on with the id of each ready descriptor until Close.
func (p *Poller) Wait(on func(id uint64)) {
	for {
		n := 0
		err := p.conn.Read(func(fd uintptr) bool {
			var err error
			n, err = unix.EpollWait(int(fd), p.events[:], 0)
			return n > 0 || (err != nil && err != unix.EINTR)
		})
		if err != nil {
			return // closed
		}
		for _, ev := range p.events[:max(n, 0)] {
			on(uint64(uint32(ev.Fd)) | uint64(uint32(ev.Pad))<<32)
		}
	}
}

// Close ends Wait.
func (p *Poller) Close() { p.file.Close() }
