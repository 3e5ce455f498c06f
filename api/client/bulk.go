package client

import (
	"context"
	"io"
	"net/url"
)

// Stream sends a request to a route that has no method of its own, such as the routes for the files of a tree, and
// returns the body of the answer, which the caller must close. body may be nil. Neither body is held in memory, and
// Config.Timeout does not apply.
func (c *Client) Stream(ctx context.Context, method, path string, query url.Values, contentType string, body io.Reader) (io.ReadCloser, error) {
	r := bulkRequest(method, path, query, body)
	r.contentType = contentType
	res, err := c.sendRequest(ctx, r)
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}
