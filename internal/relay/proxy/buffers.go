package proxy

import (
	"errors"
	"io"
	"sync"
)

// This file has the buffers through which bodies are copied. Streams are mostly quiet, so they wait with a small one.

const (
	bufferSize      = 32 << 10
	smallBufferSize = 2 << 10
)

// bufferPool implements httputil.BufferPool.
type bufferPool struct{ pool sync.Pool }

// Get implements httputil.BufferPool.
func (p *bufferPool) Get() []byte {
	if b, found := p.pool.Get().(*[bufferSize]byte); found {
		return b[:]
	}
	return make([]byte, bufferSize)
}

// Put implements httputil.BufferPool.
func (p *bufferPool) Put(b []byte) { p.pool.Put((*[bufferSize]byte)(b)) }

// copyStream is like io.Copy, but holds a large buffer only while the data comes in large pieces.
func (p *bufferPool) copyStream(to io.Writer, from io.Reader) (total int64, err error) {
	small := make([]byte, smallBufferSize)
	for b := small; ; {
		n, readErr := from.Read(b)
		if n > 0 {
			n, err = to.Write(b[:n])
			total += int64(n)
		}
		switch {
		case err != nil || errors.Is(readErr, io.EOF):
			return total, err
		case readErr != nil:
			return total, readErr
		case len(b) == smallBufferSize && n == smallBufferSize:
			b = p.Get()
		case len(b) == bufferSize && n < smallBufferSize:
			p.Put(b)
			b = small
		}
	}
}

// smallBuffers is the httputil.BufferPool for event streams.
type smallBuffers struct{}

// Get implements httputil.BufferPool.
func (smallBuffers) Get() []byte { return make([]byte, smallBufferSize) }

// Put implements httputil.BufferPool.
func (smallBuffers) Put([]byte) {}

// upgradedConn is the program's side of a WebSocket. Its methods keep io.Copy from allocating its own buffers.
type upgradedConn struct {
	io.ReadWriteCloser
	buffers *bufferPool
}

// WriteTo implements io.WriterTo.
func (c upgradedConn) WriteTo(client io.Writer) (int64, error) {
	return c.buffers.copyStream(client, c.ReadWriteCloser)
}

// ReadFrom implements io.ReaderFrom.
func (c upgradedConn) ReadFrom(client io.Reader) (int64, error) {
	return c.buffers.copyStream(c.ReadWriteCloser, client)
}
