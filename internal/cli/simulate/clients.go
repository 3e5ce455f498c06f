package simulate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/tree"
)

// This file simulates clients. On each node, one client connects to each port at every moment, beginning
// when the port first serves a connection.

// PortSummary says what the clients of a port have seen.
type PortSummary struct {
	Port string        `json:"port"` // PATH:NAME
	Hold time.Duration `json:"hold"`
	// Served is false if no client ever reached a program.
	Served bool `json:"served"`
	// Clients covers the clients on nodes that reach a majority of the voters. CutOff covers the other
	// clients, whose routes may be out of date.
	Clients Waits `json:"clients"`
	CutOff  Waits `json:"cut_off"`
}

// Waits says what happened to new connections. Each figure comes from the node where it is worst.
type Waits struct {
	// Count is the number of periods in which connections were held. Longest is the longest wait of a
	// connection.
	Count   int           `json:"count"`
	Longest time.Duration `json:"longest"`
	// Reset is the total time in which new connections were held in vain and then reset. Refused is the
	// total time in which connections were refused because nothing was meant to run.
	Reset   time.Duration `json:"reset"`
	Refused time.Duration `json:"refused"`
}

func (a Waits) fieldwiseMax(b Waits) Waits {
	return Waits{max(a.Count, b.Count), max(a.Longest, b.Longest), max(a.Reset, b.Reset), max(a.Refused, b.Refused)}
}

// outcome is what happens to a connection that is made now.
type outcome int

const (
	none outcome = iota // there is no client
	served
	held
	refused
)

// route is what the leader sends to the nodes about an address.
type route struct {
	kept             []backend // runs on lost nodes
	backends         []backend
	wanted, eachNode bool
}

type backend struct {
	tree.Backend
	host *host
}

// port is a current or removed address, with a client for each host.
type port struct {
	PortSummary
	route   *route // nil if the port has been removed
	clients []client
}

type client struct {
	route   *route // the last route that the client's node received
	outcome outcome
	since   time.Duration
	cutOff  bool // the node was cut off at some point in the current period
	// connectedWaits and cutOffWaits become PortSummary.Clients and PortSummary.CutOff.
	connectedWaits, cutOffWaits Waits
}

// simulateClients lets all clients connect, if anything has changed since the last call.
func (w *world) simulateClients() {
	if !w.clientsStale {
		return
	}
	w.clientsStale = false
	w.machine.View(w.updateRoutes)
	if len(w.ports) == 0 {
		return
	}
	for i, h := range w.hosts {
		told, cutOff := w.lead != nil && w.lead.canSendTo(h), h.hasPower() && !w.reachesMajority(h)
		for _, p := range w.ports { // order-free: each by itself
			c := &p.clients[i]
			if told {
				c.route = p.route
			} else if !h.hasPower() {
				c.route = nil
			}
			next := w.connectionOutcome(h, c.route)
			p.Served = p.Served || next == served
			if p.Served && next != c.outcome {
				c.changeOutcome(next, w.now, p.Hold)
			}
			c.cutOff = c.cutOff || cutOff
		}
	}
}

// updateRoutes brings the ports up to date with the replicated state.
func (w *world) updateRoutes(v fsm.View) {
	for _, p := range w.ports { // order-free: each by itself
		p.route = nil
	}
	for _, name := range v.TreeNames() {
		for _, a := range v.Tree(name).Addresses() {
			p := w.ports[a.ID()]
			if p == nil {
				p = &port{Port: a.ID(), clients: make([]client, len(w.hosts))}
				w.ports[p.Port] = p
			}
			backends, wanted := v.Tree(name).Backends(a.Path)
			p.Hold, p.route = cmp.Or(a.Hold, profiles.Hold(w.times)), &route{wanted: wanted, eachNode: a.EachNode}
			for _, b := range v.KeptRuns() {
				if a.Serves(b.Path) {
					p.route.kept = append(p.route.kept, backend{b, w.hostByName(b.Node)})
				}
			}
			for _, b := range backends {
				if n, err := v.Node(b.Node); err == nil && n.State == fsm.NodeAlive {
					p.route.backends = append(p.route.backends, backend{b, w.hostByName(b.Node)})
				}
			}
		}
	}
}

// connectionOutcome simulates a connection from a node. It assumes the worst case, in which the relay
// tries an unreachable instance first. Once its ping has failed, the waiting clients go to another instance, such as a stand-in.
func (w *world) connectionOutcome(from *host, r *route) outcome {
	if r == nil {
		return none
	}
	if !r.wanted {
		return refused
	}
	result := held
	for _, b := range r.backends {
		if r.eachNode && b.host != from {
			continue
		}
		since, silent := w.unreachableSince[orderedPair(from, b.host)]
		if silent && w.now < since+profiles.DetourTime {
			return held
		}
		if p := b.host.procs[b.Path]; !silent && p != nil && p.epoch >= b.Epoch {
			result = served
		}
	}
	for _, b := range r.kept { // the relay knows whether it reaches these, so they delay nobody
		_, silent := w.unreachableSince[orderedPair(from, b.host)]
		if !silent && !r.eachNode && b.host.procs[b.Path] != nil {
			result = served
		}
	}
	return result
}

// changeOutcome adds the period that ends now to the client's figures, and begins a period with the
// outcome next.
func (c *client) changeOutcome(next outcome, now, hold time.Duration) {
	waits, long := &c.connectedWaits, now-c.since
	if c.cutOff {
		waits = &c.cutOffWaits
	}
	switch c.outcome {
	case held:
		waits.Count++
		waits.Longest = max(waits.Longest, min(long, hold))
		if next != refused { // a change to refused resets all waiting connections
			long = max(0, long-hold)
		}
		waits.Reset += long
	case refused:
		waits.Refused += long
	}
	c.outcome = next
	c.since = now
	c.cutOff = false
}

// finishPortSummaries ends the last period of each client, and returns what the clients have seen.
func (w *world) finishPortSummaries() (all []PortSummary) {
	for _, id := range slices.Sorted(maps.Keys(w.ports)) {
		p := w.ports[id]
		for _, c := range p.clients {
			c.changeOutcome(none, w.now, p.Hold)
			p.Clients, p.CutOff = p.Clients.fieldwiseMax(c.connectedWaits), p.CutOff.fieldwiseMax(c.cutOffWaits)
		}
		all = append(all, p.PortSummary)
	}
	return all
}

// withoutAbsentUses returns a copy of children in which no program uses the port of an absent path.
func withoutAbsentUses(children []tree.ChildSpec, absent func(path string) bool) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		c.Children = withoutAbsentUses(c.Children, absent)
		if c.Program == nil || len(c.Program.Uses) == 0 {
			continue
		}
		p := *c.Program
		p.Uses, p.Env = make(map[string]string), make(map[string]string)
		maps.Copy(p.Env, c.Program.Env)
		for name, use := range c.Program.Uses { // order-free: maps are filled
			if absent(use) {
				p.Env[name] = use // so that changing the value still makes a new version
			} else {
				p.Uses[name] = use
			}
		}
		c.Program = &p
	}
	return children
}
