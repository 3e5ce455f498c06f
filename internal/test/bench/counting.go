package bench

import (
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
)

// countBytes calls use with the address of a proxy in front of backend, which is a TCP address or a unix socket. It
// returns the bytes that the proxy has carried in both directions. use must close all its connections.
func countBytes(backend string, use func(addr string) error) (int64, error) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	var total atomic.Int64
	var serving sync.WaitGroup
	serving.Go(func() {
		// acceptAll returns an error when the listener is closed.
		_ = acceptAll(lis, func(client net.Conn) { total.Add(carryAndCount(client, backend)) })
	})
	err = use(lis.Addr().String())
	lis.Close()
	serving.Wait()
	return total.Load(), err
}

// carryAndCount connects a client to backend, and returns the bytes of both directions when the connection has ended.
// The client notices any error.
func carryAndCount(client net.Conn, backend string) int64 {
	network := "unix"
	if _, err := netip.ParseAddrPort(backend); err == nil {
		network = "tcp"
	}
	server, err := net.Dial(network, backend)
	if err != nil {
		return 0
	}
	var sent int64
	var sending sync.WaitGroup
	sending.Go(func() {
		sent, _ = io.Copy(server, client)
		server.Close()
	})
	received, _ := io.Copy(client, server)
	client.Close()
	sending.Wait()
	return sent + received
}
