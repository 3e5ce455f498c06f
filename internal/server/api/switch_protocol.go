package api

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// switchedConn is the connection of a request that was answered with 101.
type switchedConn struct {
	io.Reader // begins with the bytes that the HTTP server had already read
	conn      net.Conn
}

// switchProtocol answers a request with 101, and takes its connection over from the HTTP server.
func switchProtocol(w http.ResponseWriter, protocol string) (*switchedConn, error) {
	w.Header().Set("Connection", "Upgrade")
	w.Header().Set("Upgrade", protocol)
	w.WriteHeader(http.StatusSwitchingProtocols)
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, err
	}
	_ = conn.SetDeadline(time.Time{})
	return &switchedConn{io.MultiReader(io.LimitReader(buffered, int64(buffered.Reader.Buffered())), conn), conn}, nil
}

// Write implements io.Writer.
func (c *switchedConn) Write(p []byte) (int, error) { return c.conn.Write(p) }

// Close closes the connection without waiting for the other side to read.
func (c *switchedConn) Close() error {
	closeAllLayers(c.conn)
	return nil
}

// copyBothWays copies bytes between two connections until one of them ends, or ctx does. Then it closes both.
// It copies up to bufferSize bytes at a time.
func copyBothWays(ctx context.Context, a, b io.ReadWriteCloser, bufferSize int) {
	end := func() { a.Close(); b.Close() }
	defer context.AfterFunc(ctx, end)()
	var both sync.WaitGroup
	both.Go(func() { _, _ = io.CopyBuffer(a, b, make([]byte, bufferSize)); end() })
	both.Go(func() { _, _ = io.CopyBuffer(b, a, make([]byte, bufferSize)); end() })
	both.Wait()
}
