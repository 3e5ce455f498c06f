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

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/base/textutil"
)

// defaultAuthor is the author of a request if Config.By is empty.
const defaultAuthor = "api"

const (
	// maxAnswer limits an answer that is read into memory.
	maxAnswer = 256 << 20
	// maxProblem limits an error answer.
	maxProblem = 1 << 20
	// slowTimeout is for requests that transfer the whole state.
	slowTimeout = 2 * time.Minute
)

// request is a request to the node.
type request struct {
	method, path string
	query        url.Values
	body         []byte
	stream       io.Reader // a body of any size, instead of body
	contentType  string
	accept       string // the media types that the answer may have
	by           string
	lastEventID  string // set if the request resumes a stream
	upgrade      string // the protocol to switch to
	read         bool   // may be answered by any replica, if the client is Stale
	slow         bool   // may take longer than others
	noTimeout    bool   // has no timeout: the node limits it
	conditional  bool   // uses the condition of If
	keyless      bool   // has no key, so it must not be sent twice
}

// isWrite reports whether the request may change something, so that it matters whether it was carried
// out.
func (r *request) isWrite() bool { return !r.read && r.method != http.MethodGet }

func (r *request) setJSONBody(v any) {
	r.body, _ = json.Marshal(v) // plain structs of strings
	r.contentType = "application/json"
}

// sendRequest sends a request and returns the answer, unless it is an error. The timeout covers the
// reading of the body, and ends when the body is closed.
func (c *Client) sendRequest(ctx context.Context, r request) (*http.Response, error) {
	if r.noTimeout {
		return c.sendWithoutTimeout(ctx, r)
	}
	limit := c.cfg.Timeout
	if r.slow {
		limit = max(limit, slowTimeout)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	res, err := c.sendWithoutTimeout(ctx, r)
	if err != nil {
		cancel()
		return nil, err
	}
	res.Body = &cancelOnClose{res.Body, cancel}
	return res, nil
}

// sendWithoutTimeout is like sendRequest, but only ctx ends the request.
func (c *Client) sendWithoutTimeout(ctx context.Context, r request) (*http.Response, error) {
	if err := r.checkNames(); err != nil {
		return nil, err
	}
	var sent atomic.Int32 // net/http itself repeats requests that have a key
	res, err := c.sendToAnyNode(ctx, r, &sent)
	if err != nil {
		if r.isWrite() && sent.Load() > 0 {
			err = uncertainError{err}
		}
		return nil, err
	}
	if res.StatusCode >= 300 && !isHealthAnswer(res, r) {
		defer res.Body.Close()
		p := c.decodeProblem(res)
		if r.isWrite() && sent.Load() > 1 && !p.Settles() {
			p = resentProblem()
		}
		return nil, errorFromProblem(p)
	}
	return res, nil
}

// sendToAnyNode sends a request to the node that answered last, or else to the next node that can be
// reached. Once a change has been sent, it is not sent to another node.
func (c *Client) sendToAnyNode(ctx context.Context, r request, sent *atomic.Int32) (*http.Response, error) {
	var errs []error
	counted := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteHeaders: func() { sent.Add(1) }})
	for i := range c.nodes.inTryOrder() {
		req, err := c.newHTTPRequest(counted, c.nodes.urls[i], r)
		if err != nil {
			return nil, fmt.Errorf("cannot ask the node: %w", err)
		}
		began := time.Now()
		res, err := c.sendChecked(ctx, i, r, req)
		if err == nil || isProblem(err) {
			c.nodes.tryFirst(i)
			return res, err
		}
		errs = append(errs, fmt.Errorf("cannot reach the node at %s: %w%s", c.nodes.names[i], unwrapURL(err), c.describeProxy(req)))
		if errors.Is(ctx.Err(), context.DeadlineExceeded) { // the next request must not use up its time in the same way
			next := i
			if time.Since(began) >= min(dialTimeout, c.cfg.Timeout/2) {
				next = (i + 1) % len(c.nodes.urls)
			}
			c.nodes.tryFirst(next)
		}
		if ctx.Err() != nil || r.isWrite() && sent.Load() > 0 {
			break
		}
	}
	return nil, errors.Join(errs...)
}

// newHTTPRequest builds the HTTP request for r, for the node with the URL base.
func (c *Client) newHTTPRequest(ctx context.Context, base string, r request) (*http.Request, error) {
	if r.query == nil {
		r.query = url.Values{}
	}
	if c.stale && r.read {
		r.query.Set("stale", "true")
	}
	if c.confirmation != "" && r.isWrite() {
		r.query.Set(apitype.ParamConfirm, c.confirmation)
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
	if err != nil {
		return nil, err
	}
	c.setHeader(req.Header, r)
	if r.stream != nil { // it stays unread if the request is refused, or the node cannot be reached
		req.Body, req.ContentLength = bulkio.Body(io.NopCloser(r.stream)), -1
		req.Header.Set("Expect", "100-continue")
	}
	return req, nil
}

// bulkRequest returns a request whose body and answer may have any size, and take any time. body may be nil. Send it with
// callJSON, or with sendRequest to read the answer as a stream.
func bulkRequest(method, path string, query url.Values, body io.Reader) request {
	r := request{method: method, path: path, query: query, stream: body, noTimeout: true, keyless: true}
	if body != nil {
		r.contentType = "application/octet-stream"
	}
	return r
}

// setHeader sets the headers of the API: the condition, who asks, and the key by which a change
// is carried out only once.
func (c *Client) setHeader(h http.Header, r request) {
	if r.upgrade != "" {
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", r.upgrade)
	}
	if r.lastEventID != "" {
		h.Set("Last-Event-Id", r.lastEventID)
	}
	if r.accept != "" {
		h.Set("Accept", r.accept)
	}
	if r.contentType != "" {
		h.Set("Content-Type", r.contentType)
	}
	switch {
	case c.tag == apitype.TagNone && r.conditional:
		h.Set("If-None-Match", "*")
	case c.tag != "" && r.conditional:
		h.Set("If-Match", strconv.Quote(c.tag))
	}
	if c.cfg.Credential != "" {
		h.Set("Authorization", "Bearer "+c.cfg.Credential)
	}
	if !r.read {
		h.Set(apitype.HeaderBy, cmp.Or(r.by, c.cfg.By, defaultAuthor))
	}
	if c.key != "" && r.isWrite() && !r.keyless {
		h.Set(apitype.HeaderKey, c.key)
	}
}

// doWithBreaker sends a request if the circuit breaker allows it, and tells the breaker whether the node
// was reached. A request that the caller cancels does not count.
func (c *Client) doWithBreaker(req *http.Request) (res *http.Response, err error) {
	if c.cfg.Breaker == nil {
		return c.http.Do(req)
	}
	err = c.cfg.Breaker.Call(req.Context(), func(context.Context) error { // the breaker's context would end before the answer is read
		res, err = c.http.Do(req)
		return err
	})
	return res, err
}

// isHealthAnswer reports whether res is an answer of /v1/health. A node without a leader sends it with
// status 503, but it is not an error.
func isHealthAnswer(res *http.Response, r request) bool {
	return r.path == "/v1/health" && strings.HasPrefix(res.Header.Get("Content-Type"), "application/json")
}

// describeProxy returns a hint that a request went to a proxy, and how to avoid that. It returns "" if
// no proxy was used.
func (c *Client) describeProxy(r *http.Request) string {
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
	if ue, ok := errors.AsType[*url.Error](err); ok {
		return ue.Err
	}
	return err
}

// decodeProblem reads an error answer.
func (c *Client) decodeProblem(res *http.Response) *apitype.Problem {
	p := &apitype.Problem{}
	text, _ := io.ReadAll(io.LimitReader(res.Body, maxProblem))
	if err := json.Unmarshal(text, p); err != nil || p.Code == "" {
		return &apitype.Problem{
			Title: http.StatusText(res.StatusCode), Status: res.StatusCode, Code: apitype.CodeInternal,
			Detail: fmt.Sprintf("cannot understand the answer (%s): is this a selfware API?%s", res.Status, c.describeProxy(res.Request)),
		}
	}
	return p
}

// callJSON sends a request and decodes its answer.
func callJSON[T any](ctx context.Context, c *Client, r request) (T, error) {
	var v T
	res, err := c.sendRequest(ctx, r)
	if err != nil {
		return v, err
	}
	defer res.Body.Close()
	if err := json.NewDecoder(io.LimitReader(res.Body, maxAnswer)).Decode(&v); err != nil {
		err = c.wrapReadError(err)
		if r.isWrite() {
			err = uncertainError{err}
		}
		return v, err
	}
	return v, nil
}

// wrapReadError adds the node's name to an error from reading an answer. It returns nil for nil.
func (c *Client) wrapReadError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot read the answer of the node at %s: %w", c.nodes.lastUsedName(), err)
}

// cancelOnClose is a response body that cancels its context when it is closed.
type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelFunc
}

// Close closes the body.
func (c *cancelOnClose) Close() error {
	defer c.cancel()
	return c.ReadCloser.Close()
}

const checkFirstAdvice = "; " + textutil.CheckFirstAdvice

// Uncertain is true if a change may have been carried out although it returned this error. To
// repeat a change without doing it twice, use the same key for both attempts: see Once.
func Uncertain(err error) bool {
	if p, ok := errors.AsType[*apitype.Problem](err); ok {
		return p.Code == apitype.CodeUncertain || p.Code == apitype.CodeInternal
	}
	var d uncertainError
	return errors.As(err, &d)
}

// uncertainError is the error of a change that was sent but not answered.
type uncertainError struct{ error }

// Error adds the advice to check before trying again.
func (d uncertainError) Error() string { return d.error.Error() + checkFirstAdvice }

// Unwrap returns the cause.
func (d uncertainError) Unwrap() error { return d.error }

// resentProblem returns the error for a change that was sent more than once. The actual answer describes
// only the last attempt.
func resentProblem() *apitype.Problem {
	return &apitype.Problem{
		Title: http.StatusText(http.StatusServiceUnavailable), Status: http.StatusServiceUnavailable,
		Code: apitype.CodeUncertain, Detail: "the connection broke while the request was under way" + checkFirstAdvice,
	}
}

// Page sends a browser's request for a dashboard page to the first node that can be reached, with the
// credential of this client. The form of an action contains an idempotency key, so it is safe to send
// twice.
func (c *Client) Page(r *http.Request) (*http.Response, error) {
	form, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	var errs []error
	for i := range c.nodes.inTryOrder() {
		req, err := http.NewRequestWithContext(r.Context(), r.Method, c.nodes.urls[i]+r.URL.RequestURI(), bytes.NewReader(form))
		if err != nil {
			return nil, fmt.Errorf("cannot ask the node: %w", err)
		}
		c.setHeader(req.Header, request{contentType: r.Header.Get("Content-Type")})
		req.Header.Set("Accept-Encoding", r.Header.Get("Accept-Encoding"))
		direct := *c.http
		direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
		var res *http.Response
		if err = c.checkVersion(r.Context(), i); err == nil {
			res, err = direct.Do(req)
		}
		if err == nil || isProblem(err) {
			c.nodes.tryFirst(i)
			return res, err
		}
		errs = append(errs, fmt.Errorf("cannot reach the node at %s: %w%s", c.nodes.names[i], unwrapURL(err), c.describeProxy(req)))
	}
	return nil, errors.Join(errs...)
}
