package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api"
)

const (
	// maxAnswer limits an answer that is read into memory.
	maxAnswer = 256 << 20
	// slowTimeout is for requests that transfer the whole state.
	slowTimeout = 2 * time.Minute
)

// request is a request to the node.
type request struct {
	method, path string
	query        url.Values
	body         []byte
	contentType  string
	by           string
	upgrade      string // the protocol to switch to
	read         bool   // may be answered by any replica, if the client is Stale
	slow         bool   // may take longer than others
	patient      bool   // has no timeout: the node limits it
	expects      bool   // uses the condition of If
	keyless      bool   // has no key, so it must not be sent twice
}

// changes: the request may change something, so it matters whether it was carried out.
func (r *request) changes() bool { return !r.read && r.method != http.MethodGet }

func (r *request) json(v any) {
	r.body, _ = json.Marshal(v) // plain structs of strings
	r.contentType = "application/json"
}

// send sends a request and returns the answer, unless it is an error. The timeout covers the
// reading of the body, and ends when the body is closed.
func (c *Client) send(ctx context.Context, r request) (*http.Response, error) {
	if r.patient {
		return c.open(ctx, r)
	}
	limit := c.cfg.Timeout
	if r.slow {
		limit = max(limit, slowTimeout)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	res, err := c.open(ctx, r)
	if err != nil {
		cancel()
		return nil, err
	}
	res.Body = &closer{res.Body, cancel}
	return res, nil
}

// open is like send without a timeout: only ctx ends it.
func (c *Client) open(ctx context.Context, r request) (*http.Response, error) {
	var sent atomic.Int32 // net/http itself repeats requests that have a key
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { sent.Add(1) }})
	res, err := c.ask(ctx, r, &sent)
	if err != nil {
		if r.changes() && sent.Load() > 0 {
			err = uncertainError{err}
		}
		return nil, err
	}
	if res.StatusCode >= 300 && !isHealth(res, r) {
		defer res.Body.Close()
		p := c.problem(res)
		if r.changes() && sent.Load() > 1 && !p.Settles() {
			p = resent()
		}
		return nil, p
	}
	return res, nil
}

// ask sends a request to the node that answered last, or else to the next one that can be reached. A
// change that was sent is not sent to another node.
func (c *Client) ask(ctx context.Context, r request, sent *atomic.Int32) (*http.Response, error) {
	var errs []error
	for i := range c.nodes.inTurn() {
		req, err := c.prepare(ctx, c.nodes.urls[i], r)
		if err != nil {
			return nil, fmt.Errorf("cannot ask the node: %w", err)
		}
		res, err := c.do(req)
		if err == nil {
			c.nodes.last.Store(int32(i))
			return res, nil
		}
		errs = append(errs, fmt.Errorf("cannot reach the node at %s: %w%s", c.nodes.names[i], unwrapURL(err), c.detour(req)))
		if ctx.Err() != nil || r.changes() && sent.Load() > 0 {
			break
		}
	}
	return nil, errors.Join(errs...)
}

// prepare returns the HTTP request for r to a node.
func (c *Client) prepare(ctx context.Context, base string, r request) (*http.Request, error) {
	if c.stale && r.read {
		if r.query == nil {
			r.query = url.Values{}
		}
		r.query.Set("stale", "true")
	}
	target := base + r.path
	if len(r.query) > 0 {
		target += "?" + r.query.Encode()
	}
	var body io.Reader
	if len(r.body) > 0 {
		body = bytes.NewReader(r.body)
	}
	req, err := http.NewRequestWithContext(ctx, r.method, target, body)
	if err == nil {
		c.setHeader(req.Header, r)
	}
	return req, err
}

// setHeader sets the headers of the API: the condition, who asks, and the key by which a change
// is carried out only once.
func (c *Client) setHeader(h http.Header, r request) {
	if r.upgrade != "" {
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", r.upgrade)
	}
	if r.contentType != "" {
		h.Set("Content-Type", r.contentType)
	}
	switch {
	case c.tag == api.TagNone && r.expects:
		h.Set("If-None-Match", "*")
	case c.tag != "" && r.expects:
		h.Set("If-Match", strconv.Quote(c.tag))
	}
	if c.cfg.Credential != "" {
		h.Set("Authorization", "Bearer "+c.cfg.Credential)
	}
	if !r.read {
		h.Set(api.HeaderBy, cmp.Or(r.by, c.cfg.By, "api"))
	}
	if c.key != "" && r.changes() && !r.keyless {
		h.Set(api.HeaderKey, c.key)
	}
}

// do sends a request if the circuit breaker allows it, and tells the breaker whether the node
// was reached. If the caller gave up, that says nothing about the node.
func (c *Client) do(req *http.Request) (res *http.Response, err error) {
	if c.cfg.Breaker == nil {
		return c.http.Do(req)
	}
	err = c.cfg.Breaker.Call(req.Context(), func(context.Context) error { // not with its context, which ends before the answer is read
		res, err = c.http.Do(req)
		return err
	})
	return res, err
}

// isHealth: the health of a node without a leader has status 503, but is no error.
func isHealth(res *http.Response, r request) bool {
	return r.path == "/v1/health" && strings.HasPrefix(res.Header.Get("Content-Type"), "application/json")
}

// detour says that a request went to a proxy, and how to avoid that; empty if it did not.
func (c *Client) detour(r *http.Request) string {
	if c.cfg.HTTP != nil || c.cfg.Socket != "" {
		return ""
	}
	proxy, err := http.ProxyFromEnvironment(r)
	if err != nil || proxy == nil {
		return ""
	}
	name := strings.ToUpper(r.URL.Scheme) + "_PROXY"
	if os.Getenv(name) == "" {
		name = strings.ToLower(name)
	}
	return fmt.Sprintf("; %s is set, so the request went to the proxy %s: to reach the node without it, set NO_PROXY=%s", name, proxy.Host, r.URL.Hostname())
}

// unwrapURL removes the method and URL that net/http puts in front of an error.
func unwrapURL(err error) error {
	var ue *url.Error
	if errors.As(err, &ue) {
		return ue.Err
	}
	return err
}

// problem reads an error answer.
func (c *Client) problem(res *http.Response) *api.Problem {
	p := &api.Problem{}
	text, _ := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err := json.Unmarshal(text, p); err != nil || p.Code == "" {
		return &api.Problem{
			Title: http.StatusText(res.StatusCode), Status: res.StatusCode, Code: api.CodeInternal,
			Detail: fmt.Sprintf("cannot understand the answer (%s): is this a selfware API?%s", res.Status, c.detour(res.Request)),
		}
	}
	return p
}

// call sends a request and decodes its answer.
func call[T any](ctx context.Context, c *Client, r request) (T, error) {
	var v T
	res, err := c.send(ctx, r)
	if err != nil {
		return v, err
	}
	defer res.Body.Close()
	if err := json.NewDecoder(io.LimitReader(res.Body, maxAnswer)).Decode(&v); err != nil {
		err = c.broken(err)
		if r.changes() {
			err = uncertainError{err}
		}
		return v, err
	}
	return v, nil
}

// broken is the error for an incomplete answer.
func (c *Client) broken(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot read the answer of the node at %s: %w", c.nodes.where(), err)
}

// closer ends the timeout when the body is closed.
type closer struct {
	io.ReadCloser
	cancel context.CancelFunc
}

// Close closes the body.
func (c *closer) Close() error {
	defer c.cancel()
	return c.ReadCloser.Close()
}

const checkFirst = "; it may or may not have been done; check before you send it again"

// Uncertain is true if a change may have been carried out although it returned this error. To
// repeat a change without doing it twice, use the same key for both attempts: see Once.
func Uncertain(err error) bool {
	var p *api.Problem
	if errors.As(err, &p) {
		return p.Code == api.CodeUncertain || p.Code == api.CodeInternal
	}
	var d uncertainError
	return errors.As(err, &d)
}

// uncertainError is the error of a change that was sent but not answered.
type uncertainError struct{ error }

// Error adds what that means.
func (d uncertainError) Error() string { return d.error.Error() + checkFirst }

// Unwrap returns the cause.
func (d uncertainError) Unwrap() error { return d.error }

// resent replaces an answer that only tells about the last of several attempts.
func resent() *api.Problem {
	return &api.Problem{
		Title: http.StatusText(http.StatusServiceUnavailable), Status: http.StatusServiceUnavailable,
		Code: api.CodeUncertain, Detail: "the connection broke while the request was under way" + checkFirst,
	}
}

// Page sends a browser's request for a page of the dashboard to the first node that can be reached,
// with the credential of this client. The form of an action has its key, so it may be sent twice.
func (c *Client) Page(r *http.Request) (*http.Response, error) {
	form, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	var errs []error
	for i := range c.nodes.inTurn() {
		req, err := http.NewRequestWithContext(r.Context(), r.Method, c.nodes.urls[i]+r.URL.RequestURI(), bytes.NewReader(form))
		if err != nil {
			return nil, fmt.Errorf("cannot ask the node: %w", err)
		}
		c.setHeader(req.Header, request{contentType: r.Header.Get("Content-Type")})
		req.Header.Set("Accept-Encoding", r.Header.Get("Accept-Encoding"))
		direct := *c.http
		direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
		res, err := direct.Do(req)
		if err == nil {
			c.nodes.last.Store(int32(i))
			return res, nil
		}
		errs = append(errs, fmt.Errorf("cannot reach the node at %s: %w%s", c.nodes.names[i], unwrapURL(err), c.detour(req)))
	}
	return nil, errors.Join(errs...)
}
