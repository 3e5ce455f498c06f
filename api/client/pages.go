package client

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
)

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
