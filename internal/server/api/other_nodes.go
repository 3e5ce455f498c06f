package api

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
)

// otherNodes sends requests to other nodes, over the cluster port. The host in the URL of a request is the node's id.
type otherNodes struct {
	cluster   Cluster
	transport *http.Transport
	addrs     sync.Map // node id -> last known address
}

func newOtherNodes(cluster Cluster) *otherNodes {
	o := &otherNodes{cluster: cluster}
	o.transport = newNodeTransport(o.dialNode)
	return o
}

// dialNode connects to another node. The host part of hostport is the node id.
func (o *otherNodes) dialNode(ctx context.Context, _, hostport string) (net.Conn, error) {
	node, _, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	addr := ""
	if v, ok := o.addrs.Load(node); ok {
		addr = v.(string)
	}
	return o.cluster.DialHTTP(ctx, node, addr)
}

func newNodeTransport(dial func(ctx context.Context, network, addr string) (net.Conn, error)) *http.Transport {
	return &http.Transport{
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := dial(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return &dialedConn{conn}, nil
		},
		MaxIdleConnsPerHost: 16, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
		MaxResponseHeaderBytes: maxHeader, ExpectContinueTimeout: stallTimeout,
	}
}

// dialedConn is a connection to another node.
type dialedConn struct{ net.Conn }

// Write implements net.Conn.
func (c *dialedConn) Write(p []byte) (int, error) { return netconn.WriteBatched(c.Conn, p) }

// Close closes the connection without waiting for the other node to read.
func (c *dialedConn) Close() error {
	closeAllLayers(c.Conn)
	return nil
}
