package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/internal/wire/link"
)

// This file passes requests of the API and of the leader to the relays.

// Addresses returns the addresses that the node knows. The caller must not change them.
func (c *Controller) Addresses() []link.Address {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known.Addresses.List
}

// Ask asks the relay for the state of its addresses.
func (c *Controller) Ask(ctx context.Context, q relay.Request) (map[string]relay.Usage, error) {
	c.mu.Lock()
	s := c.activeRelay()
	for _, other := range c.sessions { // while a new relay starts, ask the previous one
		if !c.servesCurrentAddresses(s) && !other.retired && c.servesCurrentAddresses(other) {
			s = other
		}
	}
	c.mu.Unlock()
	if s == nil {
		return nil, errors.New("cannot ask the relay: it does not run")
	}
	return c.askRelay(ctx, s.number, q)
}

// StopLogging makes all relays, also the retired ones, log no more requests that an erasure covers.
func (c *Controller) StopLogging(ctx context.Context, e proxy.Erasure) error {
	for _, number := range slices.Sorted(maps.Keys(c.cfg.Machine.Relays())) {
		if _, err := c.askRelay(ctx, number, relay.Request{Erased: e, Usage: true}); err != nil {
			return err
		}
	}
	return nil
}

func (c *Controller) askRelay(ctx context.Context, number int, q relay.Request) (usage map[string]relay.Usage, err error) {
	conn, err := c.cfg.Machine.DialRelay(ctx, number)
	if err == nil {
		limit := maxRestartPause
		if q.Sites != nil && q.Sites.Probe != nil {
			limit += q.Sites.Probe.Patience
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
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
