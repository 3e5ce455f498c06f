package client

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/view"
)

// Usage returns what the children at and below a path use, by node. Without a path: all nodes and children.
func (c *Client) Usage(ctx context.Context, path string) ([]apitype.NodeUsage, error) {
	return getJSON[[]apitype.NodeUsage](ctx, c, "/v1/usage", omitIfEmpty(url.Values{"all": {"true"}, "path": {path}}, "path"))
}

// Notify returns where notifications are posted, and whether that works.
func (c *Client) Notify(ctx context.Context) (apitype.NotifyStatus, error) {
	return callJSON[apitype.NotifyStatus](ctx, c, request{method: http.MethodGet, path: "/v1/notify"})
}

// SetNotify makes the cluster post to a URL when a serious problem begins or ends.
func (c *Client) SetNotify(ctx context.Context, to apitype.Notify) (apitype.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/notify"}
	r.setJSONBody(to)
	return callJSON[apitype.Done](ctx, c, r)
}

// RemoveNotify turns notifications off.
func (c *Client) RemoveNotify(ctx context.Context) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/notify"})
}

// TestNotify has the leader post a test message.
func (c *Client) TestNotify(ctx context.Context) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodPost, path: "/v1/notify/test", keyless: true, slow: true})
}

// SetHeartbeat makes the leader request a URL every minute.
func (c *Client) SetHeartbeat(ctx context.Context, to apitype.Heartbeat) (apitype.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/notify/heartbeat"}
	r.setJSONBody(to)
	return callJSON[apitype.Done](ctx, c, r)
}

// RemoveHeartbeat turns the heartbeat off.
func (c *Client) RemoveHeartbeat(ctx context.Context) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/notify/heartbeat"})
}

// Problems returns what is wrong with the cluster. Only a Stale client gets an answer without a quorum.
func (c *Client) Problems(ctx context.Context) (view.Overview, error) {
	r := request{method: http.MethodGet, path: "/v1/problems"}
	if !c.stale {
		r.query = url.Values{"fresh": {"true"}}
	}
	return callJSON[view.Overview](ctx, c, r)
}

// DryRun returns what an action would stop and start. Nothing is done.
func (c *Client) DryRun(ctx context.Context, a view.Action) (view.Preview, error) {
	r := request{method: http.MethodPost, path: "/v1/dry-run", read: true}
	r.setJSONBody(a)
	return callJSON[view.Preview](ctx, c, r)
}

// Children returns a page of children. Unlike Status, it is cheap enough to call every second on a large
// cluster.
func (c *Client) Children(ctx context.Context, q apitype.ChildQuery) (apitype.ChildPage, error) {
	return getJSON[apitype.ChildPage](ctx, c, "/v1/children", omitIfEmpty(url.Values{
		"path": {q.Path}, "node": {q.Node}, "filter": {q.Filter}, "supervisors": {strconv.FormatBool(q.Supervisors)},
		"sort": {cmp.Or(q.Sort, "worst")}, "offset": {strconv.Itoa(q.Offset)}, "limit": {strconv.Itoa(cmp.Or(q.Limit, 100))},
	}, "path", "node"))
}

// MachineUsage is Usage with only those children that are Notable.
func (c *Client) MachineUsage(ctx context.Context) ([]apitype.NodeUsage, error) {
	return getJSON[[]apitype.NodeUsage](ctx, c, "/v1/usage", nil)
}

// Examine has a node check its machine and probe the ports of the others.
func (c *Client) Examine(ctx context.Context, node string) (doctor.Report, error) {
	return getJSON[doctor.Report](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/doctor", nil)
}

// ExamineOutside is the quick part of Examine that is about traffic from and to the internet.
func (c *Client) ExamineOutside(ctx context.Context, node string) (doctor.Report, error) {
	return getJSON[doctor.Report](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/doctor", url.Values{"outside": {"true"}})
}

// TryContainer has a node start a container with a network. Ask only a node whose report has CanTryContainer.
// Config.Timeout does not apply.
func (c *Client) TryContainer(ctx context.Context, node string) (doctor.Report, error) {
	path := "/v1/nodes/" + url.PathEscape(node) + "/doctor"
	return callJSON[doctor.Report](ctx, c, request{method: http.MethodGet, path: path, query: url.Values{"container": {"true"}}, read: true, noTimeout: true})
}

// Details returns the log, goroutines, limits and metrics of a node. With brief it returns only the
// metrics.
func (c *Client) Details(ctx context.Context, node string, brief bool) (doctor.NodeDetails, error) {
	return getJSON[doctor.NodeDetails](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/details", url.Values{"brief": {strconv.FormatBool(brief)}})
}
