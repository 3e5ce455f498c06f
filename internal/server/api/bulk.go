package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
)

// This file serves requests of the kind bulk, whose bodies and answers may have any size and are never held in memory.
//
// A node that forwards such a request sends "Expect: 100-continue". So it reads nothing from its client until the
// leader's handler reads, and until then it can still try another leader.

const (
	// stallTimeout is how long the client of a bulk request may send nothing, or read nothing.
	stallTimeout = 2 * time.Minute
	// lingerTimeout is how long the rest of a body is discarded after an early answer. A client that is still sending
	// would otherwise get a broken connection instead of the answer.
	lingerTimeout = time.Second
)

// bulkBodyOf returns the body of a bulk request whose input has no Body or RawBody. The handler must limit how much of
// it is kept in memory, and must not read it after it has returned.
func bulkBodyOf(ctx context.Context) io.Reader { return requestInfoOf(ctx).body }

// bulkAnswer returns an answer whose body is written by write. If write fails before it has written anything, the
// client gets the error. If it fails later, the connection is broken, so that the client notices.
func (s *Server) bulkAnswer(contentType string, write func(io.Writer) error) *huma.StreamResponse {
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		r, w := humago.Unwrap(hc)
		w.Header().Set("Content-Type", contentType)
		out := &watchedWriter{Writer: w}
		err := write(out)
		switch {
		case err == nil:
		case !out.used:
			writeProblem(w, s.toProblem(err))
		default:
			s.log.Warn("an answer broke off", "path", r.URL.Path, "why", err)
			panic(http.ErrAbortHandler)
		}
	}}
}

// watchedWriter records whether anything was written.
type watchedWriter struct {
	io.Writer
	used bool
}

// Write implements io.Writer.
func (w *watchedWriter) Write(p []byte) (int, error) {
	w.used = true
	return w.Writer.Write(p)
}

// bulkConn is the connection of a bulk request. It is the ResponseWriter, and it hands out the request's body.
type bulkConn struct {
	http.ResponseWriter
	body     io.Reader
	answered bool
	reads    sync.WaitGroup // an http.Transport may still be reading after its RoundTrip has returned

	mu       sync.Mutex
	attempt  int  // only the reader of this attempt may read
	started  bool // something has been read
	complete bool // everything has been read
}

func newBulkConn(w http.ResponseWriter, r *http.Request) *bulkConn {
	return &bulkConn{ResponseWriter: w, body: r.Body, complete: r.ContentLength == 0}
}

// WriteHeader implements http.ResponseWriter.
func (c *bulkConn) WriteHeader(status int) {
	if c.answered {
		return
	}
	c.answered = true
	c.mu.Lock()
	if !c.complete {
		c.Header().Set("Connection", "close") // or else net/http would wait for the body
	}
	c.mu.Unlock()
	c.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (c *bulkConn) Write(p []byte) (int, error) {
	c.WriteHeader(http.StatusOK)
	_ = http.NewResponseController(c.ResponseWriter).SetWriteDeadline(time.Now().Add(stallTimeout))
	return c.ResponseWriter.Write(p)
}

// FlushError is for http.ResponseController. During an upload it leaves the flush to endReading, because
// net/http sends no headers while a read waits for a client with "Expect: 100-continue".
func (c *bulkConn) FlushError() error {
	c.mu.Lock()
	isUploading := c.started && !c.complete
	c.mu.Unlock()
	if isUploading {
		return nil
	}
	return http.NewResponseController(c.ResponseWriter).Flush()
}

// Unwrap is for http.ResponseController.
func (c *bulkConn) Unwrap() http.ResponseWriter { return c.ResponseWriter }

// openBody returns the request's body for the current attempt.
func (c *bulkConn) openBody() io.ReadCloser {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.complete {
		return http.NoBody
	}
	return io.NopCloser(bulkReader{c, c.attempt})
}

// endAttempt keeps the current attempt from reading more. It reports whether the body is still untouched.
func (c *bulkConn) endAttempt() (untouched bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.attempt++
	return !c.started
}

// endReading waits for the reads in progress, and discards the rest of the body for a moment. It must be called before
// the handler returns, because nothing may read the body afterwards.
func (c *bulkConn) endReading() {
	untouched := c.endAttempt()
	rc := http.NewResponseController(c.ResponseWriter)
	_ = rc.SetWriteDeadline(time.Now().Add(stallTimeout))
	c.mu.Lock()
	complete := c.complete
	c.mu.Unlock()
	if complete {
		return
	}
	_ = rc.SetReadDeadline(time.Now().Add(lingerTimeout))
	c.reads.Wait()
	if c.answered && !untouched && rc.Flush() == nil {
		_, _ = io.Copy(io.Discard, c.body)
	}
}

// bulkReader reads the body of a bulk request for one attempt.
type bulkReader struct {
	conn    *bulkConn
	attempt int
}

var errAttemptEnded = errors.New("the request has already been answered")

// Read implements io.Reader.
func (r bulkReader) Read(p []byte) (int, error) {
	if err := r.beginRead(); err != nil {
		return 0, err
	}
	defer r.conn.reads.Done()
	n, err := r.conn.body.Read(p)
	if errors.Is(err, io.EOF) {
		r.conn.mu.Lock()
		defer r.conn.mu.Unlock()
		r.conn.complete = true
	}
	return n, err
}

func (r bulkReader) beginRead() error {
	r.conn.mu.Lock()
	defer r.conn.mu.Unlock()
	switch {
	case r.conn.complete: // a deadline would now end the request while the handler works
		return io.EOF
	case r.attempt != r.conn.attempt:
		return errAttemptEnded
	}
	r.conn.started = true
	r.conn.reads.Add(1)
	_ = http.NewResponseController(r.conn.ResponseWriter).SetReadDeadline(time.Now().Add(stallTimeout))
	return nil
}
