package relay

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/selfware/selfware/internal/base/netconn"
)

// stream is the socket of a client or of a program.
type stream struct {
	conn  net.Conn
	raw   *rawConn // nil if conn is not a kernel socket
	isUDP bool
	// reset is set when a write got ECONNRESET. The kernel reports a reset only once, so the next read
	// would look like a clean EOF.
	reset atomic.Bool
	// shut is true once closeWrite has half-closed the socket.
	shut bool
	// closed makes sure that only the first call of cut or closeCleanly takes effect.
	closed sync.Once
}

func newStream(conn net.Conn, isUDP bool) *stream {
	if l, can := conn.(netconn.Lingerer); can {
		_ = l.SetLinger(0) // set at once, so that the peer gets a reset if this process is killed
	}
	return &stream{conn: conn, raw: newRawConn(conn), isUDP: isUDP}
}

func (s *stream) readPiece() (*piece, error) { return s.readUpTo(maxPiece) }

func (s *stream) readUpTo(most int) (p *piece, err error) {
	if s.raw != nil {
		p, err = s.raw.readPiece(most)
	} else {
		p = allocPiece(most)
		p.n, err = io.ReadAtLeast(s.conn, p.payloadBuffer()[:most], 1)
	}
	switch {
	case err == nil && (p.n > 0 || s.isUDP):
		return p, nil
	case err == nil && s.reset.Load():
		err = syscall.ECONNRESET
	case err == nil:
		err = io.EOF
	}
	if p != nil {
		p.free()
	}
	return nil, err
}

func (s *stream) writePiece(p *piece) (err error) {
	if s.raw != nil {
		_, err = s.raw.Write(p.data())
	} else {
		_, err = s.conn.Write(p.data())
	}
	return s.handleWriteError(err)
}

func (s *stream) handleWriteError(err error) error {
	switch {
	case errors.Is(err, syscall.ECONNRESET):
		s.reset.Store(true)
	case errors.Is(err, syscall.EMSGSIZE): // an IPv6 datagram that is too large for IPv4
		return nil
	case err != nil && s.isUDP:
		s.cut() // the program no longer listens, and the reading goroutine would not notice
	}
	return err
}

func (s *stream) closeWrite() error {
	if half, can := s.conn.(netconn.HalfCloser); can {
		err := half.CloseWrite()
		s.shut = err == nil
		return err
	}
	s.closeCleanly()
	return nil
}

func (s *stream) abortWrite() error {
	s.cut()
	return nil
}

func (s *stream) cut() { s.closed.Do(func() { s.conn.Close() }) }

func (s *stream) closeCleanly() {
	s.closed.Do(func() {
		if l, can := s.conn.(netconn.Lingerer); can {
			_ = l.SetLinger(-1)
		}
		if s.raw != nil && s.shut {
			finishedSockets.closeLater(s.conn)
		} else {
			s.conn.Close()
		}
	})
}
