package client

import (
	"cmp"
	"iter"
	"sync/atomic"
)

// nodeList holds the nodes that a client can send requests to. Clients derived from it share the list.
type nodeList struct {
	names []string     // as in Config
	urls  []string     // scheme://host:port
	last  atomic.Int32 // index of the one that answered last
}

func newNodeList(cfg Config) *nodeList {
	n := &nodeList{names: append([]string{cmp.Or(cfg.Socket, cfg.API)}, cfg.Addresses...)}
	for _, name := range n.names {
		if cfg.Socket != "" {
			name = "localhost"
		}
		n.urls = append(n.urls, apiURL(name, cfg.CA != nil))
	}
	return n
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
