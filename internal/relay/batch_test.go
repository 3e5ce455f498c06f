package relay

import (
	"bytes"
	"io"
	"net"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/base/netconn"
)

// inRecords writes as TLS does.
type inRecords struct{ net.Conn }

func (c inRecords) NetConn() net.Conn { return c.Conn }

func (c inRecords) Write(b []byte) (int, error) {
	for record := range slices.Chunk(b, netconn.MaxTLSRecord) {
		if _, err := c.Conn.Write(record); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

func TestFrameIsOneWrite(t *testing.T) {
	near, far := net.Pipe() // a read gets no more than one write
	tunnel := newTunnel(t.Context(), inRecords{netconn.WithBatching(near)}, nil, nil)
	c := tunnel.openChannel()
	c.credit = maxWindow
	p, got, sent := allocPiece(maxPiece), make([]byte, 2*maxPiece), make(chan error, 1)
	for i, size := range []int{maxPiece, smallPiece + 1, netconn.MaxTLSRecord} {
		p.n = copy(p.payloadBuffer(), bytes.Repeat([]byte{byte(i)}, size))
		go func() { sent <- c.writePiece(p) }()
		if n, err := far.Read(got); err != nil || !bytes.Equal(got[frameHeader:n], p.data()) || <-sent != nil {
			t.Fatalf("a piece of %d bytes came as %d: %v", size, n, err)
		}
	}
	far.Close()
	if err := c.writePiece(p); err != io.ErrClosedPipe {
		t.Errorf("a write after the end: %v", err)
	}
}
