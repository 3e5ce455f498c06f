package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
)

// This file refuses nodes that run a release before the previous one. Each node is checked once.

const versionPath = "/v1/version"

// Version returns the version of the node. It is the only request that works with a node of any version.
func (c *Client) Version(ctx context.Context) (apitype.Version, error) {
	return callJSON[apitype.Version](ctx, c, request{method: http.MethodGet, path: versionPath})
}

// sendChecked sends r as req to the node with the index i, unless that node is too old. A short read is sent first, because
// a node that is recent enough names its level in a header of the answer. All other requests wait for the check.
func (c *Client) sendChecked(ctx context.Context, i int, r request, req *http.Request) (*http.Response, error) {
	if c.nodes.isChecked[i].Load() || r.path == versionPath {
		return c.doWithBreaker(req)
	}
	if r.isWrite() || r.slow || r.noTimeout || r.upgrade != "" {
		if err := c.checkVersion(ctx, i); err != nil {
			return nil, err
		}
		return c.doWithBreaker(req)
	}
	res, err := c.doWithBreaker(req)
	if err != nil {
		return nil, err
	}
	level, err := strconv.Atoi(res.Header.Get(apitype.HeaderLevel))
	if err == nil && level >= release.PreviousLevel {
		c.nodes.isChecked[i].Store(true)
		return res, nil
	}
	if err := c.checkVersion(ctx, i); err != nil {
		res.Body.Close()
		return nil, err
	}
	return res, nil
}

// checkVersion asks the node with the index i for its version, which needs neither a credential nor a leader. If the node is
// too old, or refuses to tell, the error is an *apitype.Problem. Other errors concern the connection.
func (c *Client) checkVersion(ctx context.Context, i int) error {
	if c.nodes.isChecked[i].Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	req, err := c.newHTTPRequest(ctx, c.nodes.urls[i], request{method: http.MethodGet, path: versionPath})
	if err != nil {
		return err
	}
	res, err := c.doWithBreaker(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusNotFound {
		return c.decodeProblem(res)
	}
	body, err := io.ReadAll(io.LimitReader(res.Body, maxProblem))
	if err != nil {
		return err
	}
	// Every release answers with its version of Go. What does not is no old node, and the request itself will show what it is.
	var v apitype.Version
	if json.Unmarshal(body, &v) == nil && v.Go != "" && v.Level < release.PreviousLevel {
		return refuseOldNode(&release.TooOldError{Who: "the node at " + c.nodes.names[i], Level: v.Level})
	}
	c.nodes.isChecked[i].Store(true)
	return nil
}

// oldNodeError is a release.TooOldError that is also a refusal, so that callers do not try again.
type oldNodeError struct {
	*release.TooOldError
	refusal *apitype.Problem
}

func refuseOldNode(cause *release.TooOldError) error {
	const status = http.StatusConflict
	return oldNodeError{cause, &apitype.Problem{Title: http.StatusText(status), Status: status, Code: apitype.CodeRefused, Detail: cause.Error()}}
}

func (e oldNodeError) Unwrap() []error { return []error{e.TooOldError, e.refusal} }

// isProblem reports whether a node was reached, and err is the result.
func isProblem(err error) bool { return errors.As(err, new(*apitype.Problem)) }
