package apitype

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http/httputil"
	"sync"
	"time"
)

// TunnelProtocol is the value of the header Upgrade with which a client asks for a Tunnel.
const TunnelProtocol = "selfware-port"

// Tunnel is a connection to a port through the API. Its bytes travel in chunks, so that each direction
// can be closed separately, and a broken connection can be told from a closed one: Read returns io.EOF
// only after a clean close.
type Tunnel struct {
	io.Reader
	io.Closer
	out    *bufio.Writer
	chunks io.WriteCloser
}

// NewTunnel returns a Tunnel over the two directions of a connection that has switched protocols.
func NewTunnel(in io.Reader, out io.WriteCloser) *Tunnel {
	w := bufio.NewWriter(out)
	return &Tunnel{Reader: httputil.NewChunkedReader(in), Closer: out, out: w, chunks: httputil.NewChunkedWriter(w)}
}

// Write implements io.Writer.
func (t *Tunnel) Write(p []byte) (int, error) {
	n, _ := t.chunks.Write(p) // Flush has the same error
	return n, t.out.Flush()
}

// CloseWrite tells the other end that no more data follows.
func (t *Tunnel) CloseWrite() error {
	_ = t.chunks.Close()
	return t.out.Flush()
}

// halfCloseTimeout is how long one direction of a tunnel may continue after the other has failed.
const halfCloseTimeout = 100 * time.Millisecond

// Join passes bytes both ways until both directions have ended, and closes both connections. After an error, or
// when ctx ends, conn is reset.
func (t *Tunnel) Join(ctx context.Context, conn *net.TCPConn) (err error) {
	_ = conn.SetLinger(0)
	end := func() { conn.Close(); t.Close() }
	defer end()
	defer context.AfterFunc(ctx, end)()
	ended := make(chan error)
	pump := func(to io.Writer, from io.Reader, closeWrite func() error) {
		_, err := io.Copy(to, from)
		if err == nil {
			err = closeWrite()
		}
		ended <- err
	}
	var both sync.WaitGroup
	defer both.Wait()
	both.Go(func() { pump(t, conn, t.CloseWrite) })
	both.Go(func() { pump(conn, t, conn.CloseWrite) })
	if err = <-ended; err != nil {
		defer time.AfterFunc(halfCloseTimeout, end).Stop()
		<-ended
	} else if err = <-ended; err == nil {
		_ = conn.SetLinger(-1)
	}
	return err
}
