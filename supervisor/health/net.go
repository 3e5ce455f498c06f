package health

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/internal/base/proxyproto"
)

// TCP passes if Address (host:port) accepts a connection.
type TCP struct{ Address string }

// Name returns "tcp" and the address.
func (c TCP) Name() string { return "tcp " + c.Address }

// Check connects, and sends nothing.
func (c TCP) Check(ctx context.Context) HealthStatus {
	conn, err := proxyproto.Dial(ctx, "tcp", c.Address)
	if err == nil {
		err = conn.Close()
	}
	return statusFromError(err)
}

// HTTP passes if a GET of URL is answered with a status from 200 to 399. It follows no redirects
// and reads no body.
type HTTP struct{ URL string }

// httpClient follows no redirects and keeps no connections.
var httpClient = &http.Client{
	Transport:     &http.Transport{DialContext: proxyproto.Dial, ForceAttemptHTTP2: true, DisableKeepAlives: true, MaxResponseHeaderBytes: 64 << 10},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Name returns "http" and the URL.
func (c HTTP) Name() string { return "http " + c.redactedURL() }

// redactedURL returns the URL without its password and its query, which may have a token. The results of checks
// appear in events and logs.
func (c HTTP) redactedURL() string {
	u, err := url.Parse(c.URL)
	if err != nil {
		return c.URL
	}
	if u.RawQuery != "" {
		u.RawQuery = "xxxxx"
	}
	return u.Redacted()
}

// Check makes the request.
func (c HTTP) Check(ctx context.Context) HealthStatus { return statusFromError(c.sendGet(ctx)) }

func (c HTTP) sendGet(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL, nil)
	if err != nil {
		return err
	}
	resp, err := httpClient.Do(req)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		failed.URL = c.redactedURL()
	}
	if err != nil {
		return err
	}
	resp.Body.Close()
	if resp.StatusCode < 200 || resp.StatusCode > 399 {
		return fmt.Errorf("GET %s answers %s", c.redactedURL(), resp.Status)
	}
	return nil
}
