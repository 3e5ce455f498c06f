package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/selfware/selfware/internal/wire/plan"
)

// baseURL has a host that is never looked up, because the dial function decides where a request goes.
const baseURL = "http://store"

// Client calls the store of one node. It keeps connections open between calls, and may be used concurrently. It sets no
// time limits: the caller's context ends a call, and the reading of a body that the call returned.
type Client struct {
	transport *http.Transport
	// urgent asks the store to answer with its normal priority.
	urgent bool
	// readsAllTrees is set by ReadingAllTrees.
	readsAllTrees bool
	shared        *sharedLists
}

// NewClient returns a client that reaches a store through dial. The other end must call SetCaller.
func NewClient(dial func(ctx context.Context) (net.Conn, error)) *Client {
	return &Client{shared: new(sharedLists), transport: &http.Transport{
		DialContext:         func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		DisableCompression:  true,
		MaxIdleConnsPerHost: 4,
		IdleConnTimeout:     time.Minute,
	}}
}

// Close closes the connections that are idle, and the others when their calls end.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

// SendPlan gives the store a plan, and returns its report once the plan is in effect. If the store ignored the plan,
// Report.Plan is the newer version that it follows. The caller must modify neither the plan nor Report.Copies.
func (c *Client) SendPlan(ctx context.Context, p plan.Plan) (plan.Report, error) {
	base, known := c.shared.get()
	c.shared.setPlan(nil)
	request, path := planMessage{Plan: p, KnownCopies: known.id}, pathPlan
	if base != nil {
		request.abridge(base)
		path = pathPlanChanges
	}
	answer, err := postMessage[reportMessage](ctx, c, path, request)
	if base != nil && errors.Is(err, ErrNotFound) { // the store has restarted, or has had a plan from another leader
		answer, err = postMessage[reportMessage](ctx, c, pathPlan, planMessage{Plan: p, KnownCopies: known.id})
	}
	if err != nil {
		return plan.Report{}, err
	}
	if answer.CopiesID != 0 && answer.Plan == p.Version {
		c.shared.setPlan(&p)
	}
	return c.shared.completeReport(answer, known)
}

// WaitReport returns the store's report as soon as it differs from last, and at the latest after PollTime. With the zero
// Report it returns at once.
func (c *Client) WaitReport(ctx context.Context, last plan.Report) (plan.Report, error) {
	_, known := c.shared.get()
	answer, err := postMessage[reportMessage](ctx, c, pathReport, knownReport{Run: last.Run, Seq: last.Seq, Plan: last.Plan, KnownCopies: known.id})
	if err != nil {
		return plan.Report{}, err
	}
	return c.shared.completeReport(answer, known)
}

// postMessage sends a message and returns the answer.
func postMessage[Answer, Message any](ctx context.Context, c *Client, path string, m Message) (Answer, error) {
	data, err := encodeMessage(m)
	if err != nil {
		var none Answer
		return none, err
	}
	return postForAnswer[Answer](ctx, c, path, bytes.NewReader(data))
}

// postForAnswer sends a body and decodes the answer.
func postForAnswer[Answer any](ctx context.Context, c *Client, path string, body io.Reader) (Answer, error) {
	answer, err := c.post(ctx, path, body)
	if err != nil {
		var none Answer
		return none, err
	}
	defer answer.Close()
	return readMessage[Answer](answer)
}

// postOnly sends a body to a route that has no answer.
func (c *Client) postOnly(ctx context.Context, path string, body io.Reader) error {
	answer, err := c.post(ctx, path, body)
	if err != nil {
		return err
	}
	return answer.Close()
}

// post sends a request and returns the body of a successful answer. It does not close body.
func (c *Client) post(ctx context.Context, path string, body io.Reader) (io.ReadCloser, error) {
	if _, closes := body.(io.Closer); closes {
		body = struct{ io.Reader }{body}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, baseURL+path, body)
	if err != nil {
		return nil, err
	}
	// Every request may be repeated. With this key, the transport repeats it if an idle connection turns out to be closed.
	req.Header["Idempotency-Key"] = nil
	if c.urgent {
		req.Header.Set(headerUrgent, "true")
	}
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		return nil, readError(resp)
	}
	return resp.Body, nil
}

// folderPath returns the path of a route that is about one folder.
func folderPath(route string, f plan.Folder) string {
	return route + "?" + url.Values{"tree": {f.Tree}, "digest": {f.Digest}}.Encode()
}
