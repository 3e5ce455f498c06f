package ssh

import (
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
)

// This file is the node's end of a tunnel.

const (
	// DialCommand is the command of selfware-node that calls ServeTunnel. Users name it in authorized_keys.
	DialCommand = "__dial"
	// greeting separates what the remote shell has printed from the bytes of the node.
	greeting = "selfware-tunnel-1\n"
)

// TunnelSocket returns the path at which a node accepts tunnels, given its folder in /run.
func TunnelSocket(runDir string) string { return filepath.Join(runDir, "tunnel.sock") }

// ServeTunnel connects in and out to a node's TunnelSocket, until either side closes or ctx ends. The process must exit
// afterwards, because a read from in may still be waiting.
func ServeTunnel(ctx context.Context, socket string, in io.Reader, out io.Writer) error {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "unix", socket)
	if err != nil {
		return fmt.Errorf("no node accepts connections through SSH here: it must be running as a service, in a version after 0.4 (%w)", err)
	}
	defer conn.Close()
	if _, err := io.WriteString(out, greeting); err != nil {
		return err
	}
	done := make(chan error, 2)
	go func() {
		// After a failed write, the node's last answer may still have to be passed on.
		if _, err := io.Copy(conn, in); err == nil {
			done <- nil
		}
	}()
	go func() {
		_, err := io.Copy(out, conn)
		done <- err
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// AnonymousListener wraps the listener of a TunnelSocket. Its connections reveal neither their socket nor an address,
// so the API cannot give them the rights of a local account or of a network.
type AnonymousListener struct{ net.Listener }

// Accept implements net.Listener.
func (l AnonymousListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return anonymousConn{conn}, nil
}

// anonymousConn must not implement netconn.Wrapper or syscall.Conn, through which the API finds the peer's account.
type anonymousConn struct{ net.Conn }

func (anonymousConn) LocalAddr() net.Addr  { return tunnelAddr{} }
func (anonymousConn) RemoteAddr() net.Addr { return tunnelAddr{} }

type tunnelAddr struct{}

func (tunnelAddr) Network() string { return "ssh" }
func (tunnelAddr) String() string  { return "ssh" }
