package store

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	// sourceStallTime is how long a fetch waits for the next bytes before it asks another node.
	sourceStallTime = 15 * time.Second
	// callerStallTime is how long a store waits for a caller to send or take the next bytes.
	callerStallTime = 2 * time.Minute
)

// endWithStore returns a request that is canceled when running ends, even in the middle of a read or a write. The
// handler must call endRequest before it returns.
func endWithStore(running context.Context, w http.ResponseWriter, r *http.Request) (_ *http.Request, endRequest func()) {
	ctx, cancel := context.WithCancelCause(r.Context())
	interrupted := make(chan struct{})
	stop := context.AfterFunc(running, func() {
		defer close(interrupted)
		cancel(errStopping)
		conn := http.NewResponseController(w)
		_, _ = conn.SetReadDeadline(time.Now()), conn.SetWriteDeadline(time.Now())
	})
	return r.WithContext(ctx), func() {
		if !stop() {
			<-interrupted
		}
		cancel(nil)
	}
}

// withDeadline runs one read or write of a request with a time limit, if the server supports that.
func withDeadline(ctx context.Context, setDeadline func(time.Time) error, transfer func() (int, error)) (int, error) {
	_ = setDeadline(time.Now().Add(callerStallTime))
	defer func() { _ = setDeadline(time.Time{}) }()
	// The context is checked second, because this deadline may have replaced that of endWithStore.
	if err := context.Cause(ctx); err != nil {
		return 0, err
	}
	return transfer()
}

// requestBody is a body whose reads fail if the caller stalls.
type requestBody struct {
	io.ReadCloser
	ctx  context.Context
	conn *http.ResponseController
	err  error
}

func newRequestBody(w http.ResponseWriter, r *http.Request) *requestBody {
	b := &requestBody{ReadCloser: r.Body, ctx: r.Context(), conn: http.NewResponseController(w)}
	if r.ContentLength == 0 {
		b.err = io.EOF
	}
	return b
}

func (b *requestBody) Read(p []byte) (n int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	n, b.err = withDeadline(b.ctx, b.conn.SetReadDeadline, func() (int, error) { return b.ReadCloser.Read(p) })
	if b.err != nil && b.err != io.EOF {
		// Otherwise the server would wait for the rest of the body before it answers.
		_ = b.conn.SetReadDeadline(time.Now())
	}
	return n, b.err
}

// responseBody is a body whose writes fail if the caller stalls.
type responseBody struct {
	w    http.ResponseWriter
	ctx  context.Context
	conn *http.ResponseController
}

func newResponseBody(w http.ResponseWriter, r *http.Request) *responseBody {
	w.Header().Set("Content-Type", "application/octet-stream")
	return &responseBody{w: w, ctx: r.Context(), conn: http.NewResponseController(w)}
}

func (b *responseBody) Write(p []byte) (int, error) {
	const piece = 256 << 10
	written := 0
	for written < len(p) {
		next := p[written:min(len(p), written+piece)]
		n, err := withDeadline(b.ctx, b.conn.SetWriteDeadline, func() (int, error) { return b.w.Write(next) })
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// readFromSource passes the answer of another store to consume. It fails if the store sends nothing for
// sourceStallTime. The time that consume spends between its reads does not count.
func readFromSource(ctx context.Context, call func(context.Context) (io.ReadCloser, error), consume func(io.Reader) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(sourceStallTime, func() { cancel(fmt.Errorf("it sent nothing for %v", sourceStallTime)) })
	body, err := call(ctx)
	timer.Stop()
	if err == nil {
		defer body.Close()
		err = consume(readerFunc(func(p []byte) (int, error) {
			timer.Reset(sourceStallTime)
			defer timer.Stop()
			return body.Read(p)
		}))
	}
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

type readerFunc func(p []byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
