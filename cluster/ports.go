package cluster

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// This file tells nodes the addresses of the cluster, and what is behind those that they follow. It is
// computed from the state, and none of it goes into the log. Without ports nothing is sent.

// ports is what the leader has last told. What it has sent is never changed.
type ports struct {
	byTree    map[string][]link.Address // nil before the first look at the state
	addresses link.Addresses
	routes    map[string][]link.Backend // by the ID of the address
	absent    link.Absent
	gates     map[string]string // by node id
}

// follower is what a node has said about ports in its session.
type follower struct {
	seq    uint64
	sum    string
	follow map[string]bool
}

// sendPorts tells all nodes what follows from changes of these paths, which are sorted, or of nodes.
func (l *leader) sendPorts(v fsm.View, paths []string, nodes bool) {
	p := &l.ports
	if p.byTree == nil {
		p.byTree, p.routes = make(map[string][]link.Address), make(map[string][]link.Backend)
		paths = v.TreeNames()
	} else if nodes {
		paths = slices.Concat(paths, slices.Sorted(maps.Keys(p.byTree)))
	}
	var news link.PortsDown
	last, listed := "", false
	for _, path := range paths {
		if name := tree.TreeName(path); name != last {
			last, listed = name, p.lookAt(v, name, &news) || listed
		}
	}
	if listed {
		p.list()
		news.Addresses = new(p.addresses)
	}
	if (listed || nodes) && len(p.byTree) > 0 && (p.noteAbsent(v) || listed) {
		news.Absent = new(p.absent)
	}
	if news.Addresses == nil && news.Absent == nil && news.Routes == nil {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(l.contacts)) {
		l.contacts[id].tellPorts(news)
	}
}

// lookAt adds the routes of a tree that have changed to news, and tells whether its addresses have.
func (p *ports) lookAt(v fsm.View, name string, news *link.PortsDown) bool {
	var list []link.Address
	if t := v.Tree(name); t != nil {
		for _, a := range t.Addresses() {
			backends, wanted := t.Backends(a.Path)
			if list = append(list, link.Address{Address: a, Wanted: wanted}); a.EachNode {
				continue
			}
			id, route := a.ID(), p.route(v, backends)
			if was, had := p.routes[id]; !had || !slices.Equal(route, was) {
				p.routes[id] = route
				news.Merge(link.PortsDown{Routes: map[string][]link.Backend{id: route}})
			}
		}
	}
	if slices.Equal(list, p.byTree[name]) {
		return false
	}
	if p.byTree[name] = list; list == nil {
		delete(p.byTree, name)
	}
	return true
}

func (p *ports) route(v fsm.View, backends []tree.Backend) (route []link.Backend) {
	for _, b := range backends {
		if n, err := v.Node(b.Node); err == nil && n.State == fsm.NodeAlive {
			route = append(route, link.Backend{Backend: b, Gate: p.gates[b.Node]})
		}
	}
	return route
}

// list joins the addresses of all trees, and forgets the routes of others.
func (p *ports) list() {
	p.addresses = link.Addresses{}
	sum, ids := sha256.New(), make(map[string]bool)
	for _, name := range slices.Sorted(maps.Keys(p.byTree)) {
		for _, a := range p.byTree[name] {
			p.addresses.List, ids[a.ID()] = append(p.addresses.List, a), !a.EachNode
			fmt.Fprintln(sum, a)
		}
	}
	if len(ids) > 0 {
		p.addresses.Sum = fmt.Sprintf("%x", sum.Sum(nil)[:16])
	}
	maps.DeleteFunc(p.routes, func(id string, _ []link.Backend) bool { return !ids[id] })
}

// noteAbsent brings p.absent up to date, and tells whether it was not.
func (p *ports) noteAbsent(v fsm.View) bool {
	was := p.absent
	p.absent = link.Absent{Gone: v.Gone(maxGone)}
	for _, n := range v.Nodes() {
		if n.State != fsm.NodeAlive && n.State != fsm.NodeGone {
			p.absent.Lost = append(p.absent.Lost, n.ID)
		}
	}
	return !slices.Equal(was.Lost, p.absent.Lost) || !slices.Equal(was.Gone, p.absent.Gone)
}

// tellPorts sends a node the part of the news that concerns it.
func (c *contact) tellPorts(news link.PortsDown) {
	if c.session == nil || !c.admitted {
		return
	}
	own := link.PortsDown{Addresses: news.Addresses, Absent: news.Absent, Routes: make(map[string][]link.Backend)}
	for id, route := range news.Routes { // order-free: a copy
		if c.ports.follow[id] {
			own.Routes[id] = route
		}
	}
	if own.Addresses == nil && own.Absent == nil && len(own.Routes) == 0 {
		return
	}
	c.session.put(func(o *outbox) {
		if o.ports == nil {
			o.ports = new(link.PortsDown)
		}
		o.ports.Merge(own)
	})
}

// admitPorts tells a node what it may have missed. The caller's orders follow.
func (l *leader) admitPorts(v fsm.View, c *contact) {
	p := &l.ports
	l.sendPorts(v, nil, false)
	news := link.PortsDown{Routes: p.routes}
	if c.ports.sum != p.addresses.Sum {
		news.Addresses = new(p.addresses)
	}
	if len(p.byTree) > 0 {
		news.Absent = new(p.absent)
	}
	c.tellPorts(news)
}

// onPorts handles what a node says about ports; up may be nil.
func (l *leader) onPorts(id string, c *contact, up *link.PortsUp) {
	if up == nil || up.Seq < c.ports.seq {
		return
	}
	p, was := &l.ports, c.ports.follow
	c.ports = follower{seq: up.Seq, sum: up.Sum, follow: make(map[string]bool)}
	news := link.PortsDown{Routes: make(map[string][]link.Backend)}
	for _, address := range up.Follow[:min(len(up.Follow), tree.MaxAddresses)] {
		c.ports.follow[address] = true
		if route, known := p.routes[address]; known && !was[address] {
			news.Routes[address] = route
		}
	}
	c.tellPorts(news)
	if up.Gate == "" || len(up.Gate) > maxGate || up.Gate == p.gates[id] {
		return
	}
	if p.gates == nil {
		p.gates = make(map[string]string)
	}
	if p.gates[id] = up.Gate; l.halted.Load() == nil {
		l.n.rep.m.View(func(v fsm.View) { l.sendPorts(v, nil, true) })
	}
}

// maxGate is the length of the longest host name with a port.
const maxGate = 253 + len(":65535")
