package control

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay"
)

// This file answers the API.

// Addresses returns those that the node knows. Do not change them.
func (c *Controller) Addresses() []link.Address {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known.Addresses.List
}

// Ask asks the relay how its addresses are doing.
func (c *Controller) Ask(ctx context.Context, q relay.Request) (usage map[string]relay.Usage, err error) {
	c.mu.Lock()
	s := c.active()
	for _, other := range c.sessions { // while a new one starts
		if !c.serving(s) && !other.retired && c.serving(other) {
			s = other
		}
	}
	if c.mu.Unlock(); s == nil {
		return nil, errors.New("cannot ask the relay: it does not run")
	}
	conn, err := c.cfg.Machine.DialRelay(ctx, s.number)
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, lasting)
		defer cancel()
		context.AfterFunc(ctx, func() { conn.Close() })
		stream := link.NewStream(conn)
		if err = stream.Write(q); err == nil {
			err = stream.Read(&usage)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot ask the relay: %w", err)
	}
	return usage, nil
}
