package wire

import (
	"os"

	"golang.org/x/sys/unix"
)

// newInputEpoll returns an epoll instance that is readable whenever the socket is readable. It returns
// nil if it cannot create one.
//
// It lets a reader wait in Go's poller. A reader that blocked in a system call would keep its thread.
// The goroutines that it has woken would then need another thread, and the runtime would check on it
// every 20 µs. The socket itself is not registered with the poller, which would then also wake up
// whenever the peer has read something.
func newInputEpoll(socket int) *os.File {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil
	}
	if unix.SetNonblock(fd, true) != nil || unix.EpollCtl(fd, unix.EPOLL_CTL_ADD, socket, &unix.EpollEvent{Events: unix.EPOLLIN}) != nil {
		unix.Close(fd)
		return nil
	}
	return os.NewFile(uintptr(fd), "input")
}

// readSocket waits for input, and reads it into c.scratch and c.oob.
func (c *Conn) readSocket() (n, oobn, flags int, err error) {
	try := func(how int) (done bool) {
		n, oobn, flags, _, err = unix.Recvmsg(c.fd, c.scratch[:], c.oob, how|unix.MSG_CMSG_CLOEXEC)
		return err != unix.EAGAIN
	}
	poller, none := c.input.SyscallConn()
	if none != nil || poller.Read(func(uintptr) bool { return try(unix.MSG_DONTWAIT) }) != nil {
		try(0)
	}
	return n, oobn, flags, err
}
