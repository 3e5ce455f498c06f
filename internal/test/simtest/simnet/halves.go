package simnet

import "net"

// Conn is what every stream of a Net can do.
type Conn interface {
	net.Conn
	CloseWrite() error
	SetLinger(seconds int) error
}

// ResetByDefault has further streams begin as after SetLinger(0). Then one ends in order only if somebody means it to.
func (n *Net) ResetByDefault() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.aborts = true
}

// CloseWrite ends this side's direction alone, as that of a net.TCPConn does.
func (c *conn) CloseWrite() error {
	c.n.mu.Lock()
	defer c.n.mu.Unlock()
	if c.closed {
		return c.fail("close", net.ErrClosed)
	}
	if !c.peer.closed {
		c.push(segment{fin: true, half: true})
	}
	return nil
}

// SetLinger with 0 makes a reset of Close, and of the end of the process.
func (c *conn) SetLinger(seconds int) error {
	c.n.mu.Lock()
	defer c.n.mu.Unlock()
	c.aborts = seconds == 0
	return nil
}
