package relay

import (
	"cmp"
	"net"
	"sync"
)

// maxTLSRecord is the most bytes that TLS encrypts and writes at a time.
const maxTLSRecord = 16 << 10

// batchConn is the connection below the TLS layer of a tunnel. It sends all TLS records of a large frame
// with one system call.
type batchConn struct {
	net.Conn
	mu      sync.Mutex // TLS also writes while it reads or closes
	records *[]byte    // nil outside of writeBatched
}

var batches = sync.Pool{New: func() any { return new([]byte) }}

// Write implements net.Conn.
func (c *batchConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.records == nil {
		return c.Conn.Write(b)
	}
	*c.records = append(*c.records, b...)
	return len(b), nil
}

// writeBatched writes frame to above, a connection layered on c, and sends the resulting records with
// one write.
func (c *batchConn) writeBatched(above net.Conn, frame []byte) error {
	records := batches.Get().(*[]byte)
	defer batches.Put(records)
	c.mu.Lock()
	c.records = records
	c.mu.Unlock()
	_, err := above.Write(frame)
	c.mu.Lock()
	defer c.mu.Unlock()
	_, unsent := c.Conn.Write(*records)
	*records, c.records = (*records)[:0], nil
	return cmp.Or(err, unsent)
}
