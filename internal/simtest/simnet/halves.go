package simnet

import "net"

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
