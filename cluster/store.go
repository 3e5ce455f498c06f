package cluster

import (
	"context"
	"net"

	"github.com/selfware/selfware/cluster/mux"
)

// StoreListener returns the listener for connections from other nodes to this node's store, which has its shipped
// files and volumes. Accept returns a *mux.Conn. Until the first call, such connections are refused.
func (n *Node) StoreListener() net.Listener { return n.mux.Listener(mux.Store) }

// DialStore connects to the store of another node, which has this id and this cluster address.
func (n *Node) DialStore(ctx context.Context, node, addr string) (net.Conn, error) {
	return n.dialNode(ctx, node, addr, mux.Store)
}

// MirrorListener returns the listener for the requests of nodes with mirrored volumes.
func (n *Node) MirrorListener() net.Listener { return n.mux.Listener(mux.Mirror) }

// DialMirror connects to the MirrorListener of a node.
func (n *Node) DialMirror(ctx context.Context, node, addr string) (net.Conn, error) {
	return n.dialNode(ctx, node, addr, mux.Mirror)
}
