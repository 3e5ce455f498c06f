package client

import (
	"context"
	"errors"
	"net/url"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/doctor"
)

// Examine has a node check its machine and probe the ports of the others.
func (c *Client) Examine(ctx context.Context, node string) (doctor.Report, error) {
	r, err := read[doctor.Report](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/doctor", nil)
	if p := new(api.Problem); errors.As(err, &p) && strings.HasPrefix(p.Detail, "there is no GET ") {
		err = doctor.ErrTooOld
	}
	return r, err
}

// Details returns log, goroutines, limits and metrics of a node; with brief only the metrics.
func (c *Client) Details(ctx context.Context, node string, brief bool) (doctor.NodeDetails, error) {
	return read[doctor.NodeDetails](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/details", url.Values{"brief": {strconv.FormatBool(brief)}})
}
