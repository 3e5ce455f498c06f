package simulate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// This file plays clients: on each node one connects to each port at every moment, from when the port has
// first served one.

// silentTime is how long a relay may take to give up on an instance whose node does not answer.
const silentTime = 5 * time.Second

// PortSummary says what the clients of a port have seen.
type PortSummary struct {
	Port string        `json:"port"` // PATH:NAME
	Hold time.Duration `json:"hold"`
	// Served is false if no client ever reached a program.
	Served bool `json:"served"`
	// Clients are those on nodes that reach most voters. CutOff are the others, whose routes may be old.
	Clients Waits `json:"clients"`
	CutOff  Waits `json:"cut_off"`
}

// Waits says what became of new connections. Each figure is that of the node where it is worst.
type Waits struct {
	// Count is how often they began to be held, and Longest how long one of them waited.
	Count   int           `json:"count"`
	Longest time.Duration `json:"longest"`
	// Reset is the time in which those were made that waited in vain, Refused that in which nothing was to run.
	Reset   time.Duration `json:"reset"`
	Refused time.Duration `json:"refused"`
}

func (a Waits) worst(b Waits) Waits {
	return Waits{max(a.Count, b.Count), max(a.Longest, b.Longest), max(a.Reset, b.Reset), max(a.Refused, b.Refused)}
}

// outcome is what becomes of a connection that is made now.
type outcome int

const (
	none outcome = iota // there is no client
	served
	held
	refused
)

// route is what a leader tells nodes about an address.
type route struct {
	backends         []backend
	wanted, eachNode bool
}

type backend struct {
	tree.Backend
	host *host
}

// port is an address that there is or was, with a client for each host.
type port struct {
	PortSummary
	route   *route // nil: it has been removed
	clients []client
}

type client struct {
	route   *route // the last that its node has heard of
	outcome outcome
	since   time.Duration
	cutOff  bool // at any time since then
	// near and apart become PortSummary.Clients and CutOff.
	near, apart Waits
}

// playClients lets all clients connect, if anything has happened since they last did.
func (w *world) playClients() {
	if !w.stirred {
		return
	}
	w.stirred = false
	w.machine.View(w.findRoutes)
	if len(w.ports) == 0 {
		return
	}
	for i, h := range w.hosts {
		told, cutOff := w.lead != nil && w.lead.near(h), h.on() && !w.mayLead(h)
		for _, p := range w.ports { // order-free: each by itself
			c := &p.clients[i]
			if told {
				c.route = p.route
			} else if !h.on() {
				c.route = nil
			}
			next := w.connect(h, c.route)
			if p.Served = p.Served || next == served; p.Served && next != c.outcome {
				c.turn(next, w.now, p.Hold)
			}
			c.cutOff = c.cutOff || cutOff
		}
	}
}

// findRoutes brings the ports up to date with the replicated state.
func (w *world) findRoutes(v fsm.View) {
	for _, p := range w.ports { // order-free: each by itself
		p.route = nil
	}
	for _, name := range v.TreeNames() {
		for _, a := range v.Tree(name).Addresses() {
			p := w.ports[a.ID()]
			if p == nil {
				p = &port{PortSummary: PortSummary{Port: a.ID()}, clients: make([]client, len(w.hosts))}
				w.ports[p.Port] = p
			}
			backends, wanted := v.Tree(name).Backends(a.Path)
			p.Hold, p.route = cmp.Or(a.Hold, tree.DefaultHold(w.cfg.Profile)), &route{wanted: wanted, eachNode: a.EachNode}
			for _, b := range backends {
				if n, err := v.Node(b.Node); err == nil && n.State == fsm.NodeAlive {
					p.route.backends = append(p.route.backends, backend{b, w.host(b.Node)})
				}
			}
		}
	}
}

// connect makes a connection on a node. It is unlucky: it tries a silent instance first.
func (w *world) connect(from *host, r *route) outcome {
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
		since, silent := w.severed[pair(from, b.host)]
		if silent && w.now < since+silentTime {
			return held
		}
		if p := b.host.procs[b.Path]; !silent && p != nil && p.epoch >= b.Epoch {
			result = served
		}
	}
	return result
}

// turn books what the client has seen until now.
func (c *client) turn(next outcome, now, hold time.Duration) {
	waits, long := &c.near, now-c.since
	if c.cutOff {
		waits = &c.apart
	}
	switch c.outcome {
	case held:
		waits.Count++
		waits.Longest = max(waits.Longest, min(long, hold))
		if next != refused { // which resets all that wait
			long = max(0, long-hold)
		}
		waits.Reset += long
	case refused:
		waits.Refused += long
	}
	c.outcome, c.since, c.cutOff = next, now, false
}

// portSummaries ends the clients, and returns what they have seen.
func (w *world) portSummaries() (all []PortSummary) {
	for _, id := range slices.Sorted(maps.Keys(w.ports)) {
		p := w.ports[id]
		for _, c := range p.clients {
			c.turn(none, w.now, p.Hold)
			p.Clients, p.CutOff = p.Clients.worst(c.near), p.CutOff.worst(c.apart)
		}
		all = append(all, p.PortSummary)
	}
	return all
}

// withoutUses returns a copy of children that do not use the ports of absent paths.
func withoutUses(children []tree.ChildSpec, absent func(path string) bool) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		if c.Children = withoutUses(c.Children, absent); c.Program == nil || len(c.Program.Uses) == 0 {
			continue
		}
		p := *c.Program
		p.Uses, p.Env = make(map[string]string), make(map[string]string)
		maps.Copy(p.Env, c.Program.Env)
		for name, use := range c.Program.Uses { // order-free: maps are filled
			if absent(use) {
				p.Env[name] = use // so that a change of it is still a new version
			} else {
				p.Uses[name] = use
			}
		}
		c.Program = &p
	}
	return children
}
