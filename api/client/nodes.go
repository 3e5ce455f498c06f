package client

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
)

// nodeList holds the nodes that a client can send requests to. Clients derived from it share the list.
type nodeList struct {
	names []string     // as in Config
	urls  []string     // scheme://host:port
	last  atomic.Int32 // index of the one that answered last
	// isChecked says for each node whether it is known to be new enough.
	isChecked []atomic.Bool

	switched func(name string) // may be nil
}

func newNodeList(cfg Config, encrypt bool) *nodeList {
	n := &nodeList{names: append([]string{cmp.Or(cfg.Socket, cfg.API)}, cfg.Addresses...), switched: cfg.Switched}
	n.isChecked = make([]atomic.Bool, len(n.names))
	for i, name := range n.names {
		switch {
		case cfg.Socket != "":
			name = "localhost"
		case cfg.Dial != nil: // every node accepts this host, and the port keeps their connections apart
			name = fmt.Sprintf("localhost:%d", i+1)
		}
		n.urls = append(n.urls, apiURL(name, encrypt))
	}
	return n
}

// dialFunc is the type of Config.Dial.
type dialFunc = func(ctx context.Context, address string) (net.Conn, error)

// useDialFunc makes a transport open all its connections with dial.
func (n *nodeList) useDialFunc(transport *http.Transport, dial dialFunc) {
	transport.Proxy, transport.TLSHandshakeTimeout = nil, dialTimeout
	transport.DialContext = func(ctx context.Context, _, hostPort string) (net.Conn, error) {
		i := slices.Index(n.urls, "https://"+hostPort)
		if i < 0 {
			return nil, fmt.Errorf("cannot follow a redirect to %s", hostPort)
		}
		return dial(ctx, n.names[i])
	}
}

// tryFirst makes later requests begin with the node that has the index i.
func (n *nodeList) tryFirst(i int) {
	previous := int(n.last.Swap(int32(i)))
	if previous != i && n.switched != nil {
		n.switched(n.names[i])
	}
}

// inTryOrder yields the indexes of all nodes, beginning with the node that answered last.
func (n *nodeList) inTryOrder() iter.Seq[int] {
	first := int(n.last.Load())
	return func(yield func(int) bool) {
		for i := range n.urls {
			if !yield((first + i) % len(n.urls)) {
				return
			}
		}
	}
}

// lastUsedName returns the name of the node that answered last, for messages.
func (n *nodeList) lastUsedName() string { return n.names[n.last.Load()] }
