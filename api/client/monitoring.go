package client

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/view"
)

// Usage returns what the children at and below a path use, by node. Without a path: all nodes and children.
func (c *Client) Usage(ctx context.Context, path string) ([]api.NodeUsage, error) {
	return read[[]api.NodeUsage](ctx, c, "/v1/usage", url.Values{"all": {"true"}, "path": {path}})
}

// Notify tells where problems are posted, and whether that works.
func (c *Client) Notify(ctx context.Context) (api.NotifyStatus, error) {
	return call[api.NotifyStatus](ctx, c, request{method: http.MethodGet, path: "/v1/notify"})
}

// SetNotify has the cluster post to a URL when a problem to act on begins and ends.
func (c *Client) SetNotify(ctx context.Context, to api.Notify) (api.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/notify"}
	r.json(to)
	return call[api.Done](ctx, c, r)
}

// RemoveNotify ends that.
func (c *Client) RemoveNotify(ctx context.Context) (api.Done, error) {
	return call[api.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/notify"})
}

// TestNotify has the leader post a test message.
func (c *Client) TestNotify(ctx context.Context) (api.Done, error) {
	return call[api.Done](ctx, c, request{method: http.MethodPost, path: "/v1/notify/test", keyless: true, slow: true})
}

// Problems returns what is wrong with the cluster. Only a Stale client gets an answer without a quorum.
func (c *Client) Problems(ctx context.Context) (view.Overview, error) {
	r := request{method: http.MethodGet, path: "/v1/problems"}
	if !c.stale {
		r.query = url.Values{"fresh": {"true"}}
	}
	return call[view.Overview](ctx, c, r)
}

// DryRun returns what an action would stop and start. Nothing is done.
func (c *Client) DryRun(ctx context.Context, a view.Action) (view.Preview, error) {
	r := request{method: http.MethodPost, path: "/v1/dry-run", read: true}
	r.json(a)
	return call[view.Preview](ctx, c, r)
}

// Children returns a page of children. Unlike Status, it may be asked every second of a large cluster.
func (c *Client) Children(ctx context.Context, q api.ChildQuery) (api.ChildPage, error) {
	return read[api.ChildPage](ctx, c, "/v1/children", url.Values{
		"path": {q.Path}, "node": {q.Node}, "filter": {q.Filter}, "supervisors": {strconv.FormatBool(q.Supervisors)},
		"sort": {cmp.Or(q.Sort, "worst")}, "offset": {strconv.Itoa(q.Offset)}, "limit": {strconv.Itoa(cmp.Or(q.Limit, 100))},
	})
}

// MachineUsage is Usage with only those children that are Notable.
func (c *Client) MachineUsage(ctx context.Context) ([]api.NodeUsage, error) {
	return read[[]api.NodeUsage](ctx, c, "/v1/usage", nil)
}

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
