package wire

import (
	"os"

	"golang.org/x/sys/unix"
)

// watchInput returns an epoll that is readable whenever the socket is; nil if there can be none.
//
// With it a reader waits in Go's poller. In a system call it would keep its thread, so that what it has
// woken needs another one, and the runtime would look after it every 20 µs. The socket itself is not given
// to the poller, which would then also wake up whenever the peer has read something.
func watchInput(socket int) *os.File {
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

// read waits for input, and reads it into c.some and c.oob.
func (c *Conn) read() (n, oobn, flags int, err error) {
	try := func(how int) (done bool) {
		n, oobn, flags, _, err = unix.Recvmsg(c.fd, c.some[:], c.oob, how|unix.MSG_CMSG_CLOEXEC)
		return err != unix.EAGAIN
	}
	poller, none := c.input.SyscallConn()
	if none != nil || poller.Read(func(uintptr) bool { return try(unix.MSG_DONTWAIT) }) != nil {
		try(0)
	}
	return n, oobn, flags, err
}
