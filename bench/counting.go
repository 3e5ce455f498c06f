package bench

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// countBytes calls use with the address of a proxy in front of backend. It returns the bytes that the proxy has carried
// in both directions. use must close all its connections.
func countBytes(backend string, use func(addr string) error) (int64, error) {
	// The API answers only under its own host names, so the proxy listens on the same address.
	ip, _, err := net.SplitHostPort(backend)
	if err != nil {
		return 0, err
	}
	lis, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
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
	server, err := net.Dial("tcp", backend)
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
