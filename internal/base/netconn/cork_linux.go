package netconn

import (
	"net"
	"syscall"
)

// tlsRecordSize is the most data that TLS passes to its socket at once.
const tlsRecordSize = 16 << 10

// WriteCorked writes p to conn, and lets TCP collect the records of TLS until all of p is written. Otherwise each record
// leaves by itself, and wakes up the receiver.
func WriteCorked(conn net.Conn, p []byte) (int, error) {
	if socket, isTCP := Innermost(conn).(*net.TCPConn); isTCP && len(p) > tlsRecordSize {
		setCork(socket, 1)
		defer setCork(socket, 0)
	}
	return conn.Write(p)
}

// setCork ignores errors: it fails only if the socket is closed, which a write reports.
func setCork(socket *net.TCPConn, value int) {
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_CORK, value) })
	}
}
