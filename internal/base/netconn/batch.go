package netconn

import (
	"cmp"
	"net"
	"sync"
)

// MaxTLSRecord is the most bytes that TLS encrypts and writes at a time.
const MaxTLSRecord = 16 << 10

// batchConn is the connection below a TLS layer. It collects the records of one WriteBatched.
type batchConn struct {
	net.Conn
	mu      sync.Mutex // TLS also writes while it reads or closes
	records *[]byte    // nil outside of WriteBatched
}

var _ Wrapper = (*batchConn)(nil)

var batches = sync.Pool{New: func() any { return new([]byte) }}

// WithBatching adds the layer that WriteBatched needs below TLS, unless conn has it already.
func WithBatching(conn net.Conn) net.Conn {
	if findBatchConn(conn) != nil {
		return conn
	}
	return &batchConn{Conn: conn}
}

// findBatchConn returns nil if no layer of conn is a batchConn.
func findBatchConn(conn net.Conn) *batchConn {
	switch layer := conn.(type) {
	case *batchConn:
		return layer
	case Wrapper:
		return findBatchConn(layer.NetConn())
	}
	return nil
}

// NetConn implements Wrapper.
func (c *batchConn) NetConn() net.Conn { return c.Conn }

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

// WriteBatched writes p to conn. If conn has a layer from WithBatching, all TLS records of p leave with one system call. Calls
// for one connection must not overlap. After an error it is unknown how much has left, and the caller must close conn.
func WriteBatched(conn net.Conn, p []byte) (int, error) {
	if len(p) <= MaxTLSRecord {
		return conn.Write(p)
	}
	c := findBatchConn(conn)
	if c == nil {
		return conn.Write(p)
	}
	records := batches.Get().(*[]byte)
	defer batches.Put(records)
	c.mu.Lock()
	c.records = records
	c.mu.Unlock()
	n, err := conn.Write(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	_, unsent := c.Conn.Write(*records)
	*records, c.records = (*records)[:0], nil
	return n, cmp.Or(err, unsent)
}
