package image

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/textutil"
)

// transportError says why guardedTransport has ended a request. The text follows "the registry HOST".
type transportError struct{ text string }

func (e *transportError) Error() string { return "the registry " + e.text }

// guardedTransport ends a request when the server sends nothing for stallTimeout. It also keeps credentials off the network
// if there is no TLS: go-containerregistry falls back to plain HTTP for all private addresses.
type guardedTransport struct {
	next         http.RoundTripper
	stallTimeout time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t guardedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	hasCredentials := req.Header.Get("Authorization") != "" || req.Method == http.MethodPost
	if hasCredentials && req.URL.Scheme != "https" && !isLoopback(req.URL.Hostname()) {
		return nil, &transportError{"asks for a login without TLS; give it a certificate, or reach it through a tunnel on localhost"}
	}
	ctx, cancel := context.WithCancelCause(req.Context())
	body := &watchedBody{ctx: ctx, cancel: cancel, timeout: t.stallTimeout}
	body.stalled = time.AfterFunc(t.stallTimeout, func() {
		cancel(&transportError{"has sent nothing for " + textutil.Duration(t.stallTimeout) + "; check the network, and try again"})
	})
	response, err := t.next.RoundTrip(req.WithContext(ctx))
	body.stalled.Stop()
	if err != nil {
		defer cancel(nil)
		return nil, body.causeOf(err)
	}
	body.from, response.Body = response.Body, body
	return response, nil
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsLoopback() || host == "localhost" || strings.HasSuffix(host, ".localhost")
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
