package bulkio

import (
	"io"
	"sync"
)

// BufferSize is the size of the largest piece.
const BufferSize = 256 << 10

var buffers = sync.Pool{New: func() any { return new([BufferSize]byte) }}

// Pool is an httputil.BufferPool of buffers with BufferSize bytes.
type Pool struct{}

// Get returns a buffer.
func (Pool) Get() []byte { return buffers.Get().(*[BufferSize]byte)[:] }

// Put takes back a buffer that Get has returned.
func (Pool) Put(b []byte) { buffers.Put((*[BufferSize]byte)(b)) }

// Copy is like io.Copy. It passes on whatever a read returns, and never waits for a buffer to fill.
func Copy(w io.Writer, r io.Reader) (int64, error) {
	buffer := Pool{}.Get()
	defer Pool{}.Put(buffer)
	// The structs hide ReadFrom and WriteTo, which would bring their own buffers.
	return io.CopyBuffer(struct{ io.Writer }{w}, struct{ io.Reader }{r}, buffer)
}

// Body returns a request body of unknown length that net/http sends with Copy. Closing it closes r.
func Body(r io.ReadCloser) io.ReadCloser { return body{r} }

type body struct{ io.ReadCloser }

// WriteTo implements io.WriterTo.
func (b body) WriteTo(w io.Writer) (int64, error) { return Copy(w, b.ReadCloser) }
