package lentbody

import (
	"io"
	"net/http"
	"sync/atomic"
)

// New returns a reader of body whose Close never waits, and only makes later reads fail. The server closes the body
// itself after the answer.
func New(body io.Reader) io.ReadCloser { return &reader{body: body} }

type reader struct {
	body     io.Reader
	isClosed atomic.Bool
}

// Read implements io.Reader.
func (r *reader) Read(b []byte) (int, error) {
	if r.isClosed.Load() {
		return 0, http.ErrBodyReadAfterClose
	}
	return r.body.Read(b)
}

// Close implements io.Closer.
func (r *reader) Close() error {
	r.isClosed.Store(true)
	return nil
}
