package client

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
)

// Network returns the range from which containers get their addresses, and each node's block.
func (c *Client) Network(ctx context.Context) (apitype.Network, error) {
	return getJSON[apitype.Network](ctx, c, "/v1/network", nil)
}

// SetNetworkRange changes the range from which new containers get their addresses.
func (c *Client) SetNetworkRange(ctx context.Context, cidr string) (apitype.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/network"}
	r.setJSONBody(apitype.NetworkRange{Range: cidr})
	return callJSON[apitype.Done](ctx, c, r)
}

// SetNetworkFirewall changes how the firewalls of the machines treat containers.
func (c *Client) SetNetworkFirewall(ctx context.Context, settings apitype.NetworkFirewall) (apitype.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/network/firewall"}
	r.setJSONBody(settings)
	return callJSON[apitype.Done](ctx, c, r)
}
