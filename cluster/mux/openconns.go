package mux

import (
	"crypto/tls"
	"fmt"
	"sync"

	"github.com/selfware/selfware/internal/base/metrics"
)

// openConns holds the connections that were passed on and are still open.
type openConns struct {
	mu     sync.Mutex
	all    int
	byPeer map[string]map[*Conn]bool
}

// add tracks a connection until it is closed, or refuses it if there are too many. It always refuses the
// newest: the others may be in use, and dead connections end by themselves.
func (n *openConns) add(c *Conn, maxPerPeer, maxTotal int) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case len(n.byPeer[c.peer]) >= maxPerPeer:
		metrics.LimitPortConns.Reached()
		return fmt.Errorf("node %s has %d connections open, the limit", c.peer, maxPerPeer)
	case n.all >= maxTotal:
		metrics.LimitPortConns.Reached()
		return fmt.Errorf("%d connections are open, the limit", maxTotal)
	}
	if n.byPeer == nil {
		n.byPeer = make(map[string]map[*Conn]bool)
	}
	if n.byPeer[c.peer] == nil {
		n.byPeer[c.peer] = make(map[*Conn]bool)
	}
	n.all++
	n.byPeer[c.peer][c] = true
	c.remove = sync.OnceFunc(func() { n.remove(c) })
	return nil
}

func (n *openConns) remove(c *Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all--
	delete(n.byPeer[c.peer], c)
	if len(n.byPeer[c.peer]) == 0 {
		delete(n.byPeer, c.peer)
	}
}

// closePeer closes all connections of a node. It closes the underlying connection first, because closing
// TLS could wait for the other end.
func (n *openConns) closePeer(peer string) {
	n.mu.Lock()
	var all []*Conn
	for c := range n.byPeer[peer] {
		all = append(all, c)
	}
	n.mu.Unlock()
	for _, c := range all {
		if crypt, ok := c.Conn.(*tls.Conn); ok {
			crypt.NetConn().Close()
		}
		c.Close()
	}
}

func (n *openConns) count() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.all
}
