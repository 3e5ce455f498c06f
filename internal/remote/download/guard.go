package download

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
)

// StallError is the time for which a server has sent nothing.
type StallError time.Duration

func (e StallError) Error() string {
	return "the server has sent nothing for " + textutil.Duration(time.Duration(e))
}

// Guard returns a transport that ends a request with a StallError when the server sends nothing, and that reports a failed
// TLS handshake as a *TLSError.
func (p Policy) Guard(next http.RoundTripper) http.RoundTripper {
	return guardedTransport{next, p.StallTimeout}
}

type guardedTransport struct {
	next         http.RoundTripper
	stallTimeout time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t guardedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(req.Context())
	body := &watchedBody{ctx: ctx, cancel: cancel, timeout: t.stallTimeout}
	body.stalled = time.AfterFunc(t.stallTimeout, func() { cancel(StallError(t.stallTimeout)) })
	response, err := t.next.RoundTrip(req.WithContext(ctx))
	body.stalled.Stop()
	if err != nil {
		defer cancel(nil)
		return nil, classifyTLSError(req.URL, body.causeOf(err))
	}
	body.from, response.Body = response.Body, body
	return response, nil
}

// watchedBody is the body of an answer. It cancels its request if one read takes longer than timeout.
type watchedBody struct {
	from    io.ReadCloser
	ctx     context.Context
	cancel  context.CancelCauseFunc
	stalled *time.Timer
	timeout time.Duration
}

func (b *watchedBody) Read(p []byte) (int, error) {
	b.stalled.Reset(b.timeout)
	defer b.stalled.Stop()
	n, err := b.from.Read(p)
	return n, b.causeOf(err)
}

func (b *watchedBody) Close() error {
	defer b.cancel(nil)
	return b.from.Close()
}

// causeOf replaces the error of a cancelled request by the reason for which it was cancelled.
func (b *watchedBody) causeOf(err error) error {
	if err != nil && !errors.Is(err, io.EOF) && b.ctx.Err() != nil {
		return context.Cause(b.ctx)
	}
	return err
}
