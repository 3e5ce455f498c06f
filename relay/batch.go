package relay

import (
	"cmp"
	"net"
	"sync"
)

// maxRecord is the most that TLS encrypts, and writes, at a time.
const maxRecord = 16 << 10

// batchConn lies below the TLS of a tunnel, and sends the records of a large frame with one system call.
type batchConn struct {
	net.Conn
	mu      sync.Mutex // TLS also writes while it reads or closes
	records *[]byte    // nil outside of batch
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

// batch writes a frame to a connection that lies above c.
func (c *batchConn) batch(above net.Conn, frame []byte) error {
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
