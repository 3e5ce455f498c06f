//go:build !linux

package netconn

import "net"

// WithRawCalls returns conn. Only Linux has a stable interface for raw system calls.
func WithRawCalls(conn net.Conn) net.Conn { return conn }
