package control

// Gate returns the port on which the relay listens for other relays. It returns 0 while the cluster has
// no ports.
func (c *Controller) Gate() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.declared) == 0 {
		return 0
	}
	return c.gate
}
