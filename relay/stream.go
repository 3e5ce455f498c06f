package relay

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
)

// stream is the socket of a client or of a program.
type stream struct {
	conn    net.Conn
	raw     *rawConn // nil if it is none of the kernel
	packets bool
	// The kernel reports a reset once. If a write gets that, the next read looks like an end in order.
	reset atomic.Bool
	// shut: the other side has been told that nothing more comes.
	shut bool
	// closed is for the first of cut and release.
	closed sync.Once
}

// lingerer is a connection whose Close is a reset after SetLinger(0).
type lingerer interface{ SetLinger(seconds int) error }

func newStream(conn net.Conn, packets bool) *stream {
	if l, can := conn.(lingerer); can {
		_ = l.SetLinger(0) // from the beginning, since this process may be killed
	}
	return &stream{conn: conn, raw: newRawConn(conn), packets: packets}
}

func (s *stream) read() (*piece, error) { return s.readUpTo(maxPiece) }

func (s *stream) readUpTo(most int) (p *piece, err error) {
	if s.raw != nil {
		p, err = s.raw.readPiece(most)
	} else {
		p = pieceFor(most)
		p.n, err = io.ReadAtLeast(s.conn, p.room()[:most], 1)
	}
	switch {
	case err == nil && (p.n > 0 || s.packets):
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

func (s *stream) write(p *piece) (err error) {
	if s.raw != nil {
		_, err = s.raw.Write(p.data())
	} else {
		_, err = s.conn.Write(p.data())
	}
	return s.wrote(err)
}

func (s *stream) wrote(err error) error {
	switch {
	case err == syscall.ECONNRESET:
		s.reset.Store(true)
	case err == syscall.EMSGSIZE: // a datagram of IPv6 that is too large for IPv4
		return nil
	case err != nil && s.packets:
		s.cut() // nobody listens any more, and its reader is not told
	}
	return err
}

func (s *stream) closeWrite() error {
	if half, can := s.conn.(interface{ CloseWrite() error }); can {
		err := half.CloseWrite()
		s.shut = err == nil
		return err
	}
	s.release()
	return nil
}

func (s *stream) abort() error {
	s.cut()
	return nil
}

func (s *stream) cut() { s.closed.Do(func() { s.conn.Close() }) }

func (s *stream) release() {
	s.closed.Do(func() {
		if l, can := s.conn.(lingerer); can {
			_ = l.SetLinger(-1)
		}
		if s.raw != nil && s.shut {
			finished.add(s.conn)
		} else {
			s.conn.Close()
		}
	})
}
