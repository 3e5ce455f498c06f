package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/execstream"
)

// ExecTarget returns the worker at path, or one of its instances, in which Exec can run a command.
func (c *Client) ExecTarget(ctx context.Context, path string) (apitype.ExecTarget, error) {
	return callJSON[apitype.ExecTarget](ctx, c, request{method: http.MethodGet, path: "/v1/exec", query: url.Values{"path": {path}}})
}

// Exec starts a command, and returns the connection that carries its input and output in the frames that
// docs/reference/programs.md describes. Closing the connection kills the command. ctx applies only to the start.
func (c *Client) Exec(ctx context.Context, command apitype.Exec) (io.ReadWriteCloser, error) {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	r := request{method: http.MethodPost, path: "/v1/exec", upgrade: execstream.Protocol, keyless: true}
	r.setJSONBody(command)
	res, err := c.sendWithoutTimeout(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: growSendBuffer}), r)
	if err != nil {
		return nil, err
	}
	conn, switched := res.Body.(io.ReadWriteCloser)
	if !switched {
		res.Body.Close()
		return nil, errors.New("cannot run the command: a proxy between here and the node does not pass on the Upgrade header")
	}
	return conn, nil
}

// growSendBuffer makes room for several writes of input in a Unix socket. By default it holds less than one, so the client and
// the node would take turns. TCP adjusts its own buffer.
func growSendBuffer(info httptrace.GotConnInfo) {
	if socket, isUnix := info.Conn.(*net.UnixConn); isUnix {
		_ = socket.SetWriteBuffer(4 * execstream.MaxWrite) // a smaller buffer is only slower
	}
}
