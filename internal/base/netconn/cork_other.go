//go:build !linux

package netconn

import "net"

// WriteCorked writes p to conn. Only Linux has TCP_CORK.
func WriteCorked(conn net.Conn, p []byte) (int, error) { return conn.Write(p) }
