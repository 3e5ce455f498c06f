package netconn

import "net"

// Wrapper is a layer on top of another connection, as a tls.Conn is.
type Wrapper interface {
	NetConn() net.Conn
}

// HalfCloser is a connection that can stop sending while it still receives.
type HalfCloser interface {
	CloseWrite() error
}

// Lingerer is a connection whose Close is a reset after SetLinger(0).
type Lingerer interface {
	SetLinger(seconds int) error
}

// Authenticated is a connection from the cluster port; see mux.Conn.
type Authenticated interface {
	Peer() string
	ByToken() bool
}

// Innermost returns the connection below all Wrappers.
func Innermost(conn net.Conn) net.Conn {
	if wrapper, ok := conn.(Wrapper); ok {
		return Innermost(wrapper.NetConn())
	}
	return conn
}
