package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/api/apitype"
)

// Ports lists all ports, with the workers that serve them.
func (c *Client) Ports(ctx context.Context) ([]apitype.Port, error) {
	return getJSON[[]apitype.Port](ctx, c, "/v1/ports", nil)
}

// Connections counts the clients on the node that answers, for each port by PATH:NAME.
func (c *Client) Connections(ctx context.Context) (map[string]apitype.PortClients, error) {
	return getJSON[map[string]apitype.PortClients](ctx, c, "/v1/connections", nil)
}

// CheckConnect returns the port that Connect would connect to, or why it may not.
func (c *Client) CheckConnect(ctx context.Context, port string) (apitype.PortAddress, error) {
	return callJSON[apitype.PortAddress](ctx, c, request{method: http.MethodGet, path: "/v1/connect", query: url.Values{"path": {port}}})
}

// Connect opens a connection to a port: PATH:NAME, or PATH for the first port of a child. ctx applies
// only to opening the connection.
func (c *Client) Connect(ctx context.Context, port string) (*apitype.Tunnel, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	own := *c
	own.stale = false
	res, err := own.sendWithoutTimeout(ctx, request{method: http.MethodPost, path: "/v1/connect", query: url.Values{"path": {port}}, read: true, upgrade: apitype.TunnelProtocol})
	if err != nil {
		return nil, err
	}
	conn, switched := res.Body.(io.ReadWriteCloser)
	if !switched {
		res.Body.Close()
		return nil, errors.New("cannot connect: a proxy between here and the node does not pass on the Upgrade header")
	}
	return apitype.NewTunnel(conn, conn), nil
}
