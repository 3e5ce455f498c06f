package client

import (
	"cmp"
	"context"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api"
)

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
