package control

import (
	"cmp"
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
)

// This file finds out why ports are not served, for the list of problems. It opens no connection.

const (
	// relayStartTime is how long a relay may take to start, or to take over new addresses.
	relayStartTime = 10 * time.Second
	// maxQuietChecks is for how many nodeCheckIntervals a relay may send nothing before it is reported.
	maxQuietChecks = 8
	// maxQuickExits is how many relays in a row may exit soon after their start before that is reported.
	maxQuickExits = 3
)

// ClosedPort describes the first TCP port of a child on which nothing listens, although the child is up
// and ready. It returns "" if there is no such port. An optional port counts only if no TCP port of the child has a
// listener.
func (c *Controller) ClosedPort(path string) string {
	c.mu.Lock()
	x := c.runs[path]
	if x == nil || !x.Up || x.Shut {
		c.mu.Unlock()
		return ""
	}
	ports := x.Ports // never changed after Open
	c.mu.Unlock()
	firstOptional, anyListens := "", false
	for _, p := range ports {
		port := sockets.Port{Network: p.Protocol.Networks()[0], Number: p.Listen, Netns: x.Netns}
		switch text := fmt.Sprintf("%s (%s)", p.Name, port); {
		case port.Network != "tcp":
		case sockets.Listens(port, time.Time{}):
			anyListens = true
			x.hasListened.Store(true)
		case !p.Optional:
			return text
		default:
			firstOptional = cmp.Or(firstOptional, text)
		}
	}
	if anyListens {
		return ""
	}
	return firstOptional
}

// HasListened reports whether ClosedPort has ever found a listener of the child's current run.
func (c *Controller) HasListened(path string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	x := c.runs[path]
	return x != nil && x.hasListened.Load()
}

// RelayFault says why the node serves no ports although the cluster has some. It returns "" if the relay
// works, or has only just been started.
func (c *Controller) RelayFault() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known.Addresses.Sum == "" || c.leaving {
		return ""
	}
	switch s := c.activeRelay(); {
	case s != nil && s.missedChecks >= maxQuietChecks:
		return "its relay does not answer"
	case c.servesCurrentAddresses(s):
		return ""
	case c.failures > maxQuickExits:
		return "its relay cannot be started, or exits soon after each start"
	case time.Since(c.started) > relayStartTime && time.Since(c.listedAt) > relayStartTime && s != nil:
		return "its relay has not taken over the current ports"
	}
	return ""
}
