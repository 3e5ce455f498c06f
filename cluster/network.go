package cluster

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file gives each node that runs containers a block of addresses, and tells it about the containers that other nodes
// run for the same trees. Only the blocks go into the log.

// networkTable is what the leader has yet to send about containers.
type networkTable struct {
	// changed has the ids of the nodes with a new report. isStale is true if the nodes, their sessions or their blocks may have changed.
	changed map[string]bool
	isStale bool
}

// networkSubscription is what a node has reported about containers in its session, and what it has received.
type networkSubscription struct {
	report *netmap.Report // nil until the node has sent one
	mesh   *netmap.Mesh
	sent   map[string]*netmap.Neighbor // by node id
	// hasAsked is true while a block for the node is on its way into the log. refusedIn is the range that had no block left.
	hasAsked  bool
	refusedIn string
}

// onNetworkReport handles a node's report about its containers; report may be nil.
func (l *leader) onNetworkReport(id string, c *contact, report *netmap.Report) {
	if report == nil {
		return
	}
	next := *report
	next.Trees = slices.Compact(slices.Sorted(slices.Values(report.Trees[:min(len(report.Trees), netmap.MaxContainers)])))
	next.Routes = report.Routes[:min(len(report.Routes), netmap.MaxRoutes)]
	next.Instances = nil
	if len(report.Key)+len(report.Endpoint) > 2*maxGateLength {
		next.Neighbor = netmap.Neighbor{}
	}
	if len(report.Instances) > 0 && l.replicas.halted.Load() == nil {
		l.n.rep.m.View(func(v fsm.View) {
			for _, i := range report.Instances[:min(len(report.Instances), netmap.MaxContainers)] {
				if isPlacedOn(v, i.Path, id) { // a node must not take over the names of other nodes' children
					next.Instances = append(next.Instances, i)
				}
			}
		})
	}
	hadTrees := c.network.report != nil && len(c.network.report.Trees) > 0
	c.network.report = &next
	if l.network.changed == nil {
		l.network.changed = make(map[string]bool)
	}
	if hadTrees || len(next.Trees) > 0 || len(l.ports.addresses.Containers) > 0 {
		l.network.changed[id] = true
	}
}

func isPlacedOn(v fsm.View, path, nodeID string) bool {
	t := v.Tree(tree.TreeName(path))
	if t == nil {
		return false
	}
	child, _ := t.Child(path)
	worker, found := t.Find(path)
	return child.Node == nodeID || found && worker.IsKept() && worker.Node() == nodeID // a hello comes before the node is back
}

// sendNetworkNews sends each node with containers what has changed for it.
func (l *leader) sendNetworkNews() {
	n := &l.network
	if !n.isStale && len(n.changed) == 0 || l.replicas.halted.Load() != nil {
		return
	}
	var reporters, subscribers []string
	for id, c := range l.contacts { // order-free: sorted below
		if c.network.report != nil {
			reporters = append(reporters, id)
		}
		if c.wantsNetworkNews() {
			subscribers = append(subscribers, id)
		}
	}
	slices.Sort(subscribers)
	changed := slices.Collect(maps.Keys(n.changed)) // order-free: each gives one entry of a map
	for _, id := range subscribers {
		c := l.contacts[id]
		if n.isStale || n.changed[id] {
			l.sendNeighbors(id, c, l.findMesh(id, c), reporters)
		} else {
			l.sendNeighbors(id, c, c.network.mesh, changed)
		}
	}
	n.isStale = false
	clear(n.changed)
}

func (c *contact) wantsNetworkNews() bool {
	s := &c.network
	return c.session != nil && c.admitted && s.report != nil && (len(s.report.Trees) > 0 || s.mesh != nil)
}

// sendNeighbors sends a node its mesh and the reports of the given nodes, as far as they are new to it. mesh may be nil.
func (l *leader) sendNeighbors(id string, c *contact, mesh *netmap.Mesh, others []string) {
	if mesh == nil {
		return
	}
	s := &c.network
	news := netmap.News{Neighbors: make(map[string]*netmap.Neighbor)}
	if !mesh.Equal(s.mesh) {
		s.mesh, news.Mesh = mesh, mesh
	}
	if s.sent == nil {
		s.sent = make(map[string]*netmap.Neighbor)
	}
	for _, otherID := range others {
		other := l.contacts[otherID]
		if otherID == id || other == nil || other.network.report == nil {
			continue
		}
		next := viewOfNeighbor(other.network.report, s.report.Trees)
		before, wasSent := s.sent[otherID]
		if isSame := next == before || next != nil && before != nil && next.Equal(*before); !wasSent || !isSame {
			s.sent[otherID], news.Neighbors[otherID] = next, next
		}
	}
	if news.Mesh != nil || len(news.Neighbors) > 0 {
		c.queuePorts(link.PortsDown{Network: news})
	}
}

// viewOfNeighbor returns what a node with these trees may know about another node, or nil if the two share no tree.
func viewOfNeighbor(other *netmap.Report, trees []string) *netmap.Neighbor {
	if !slices.ContainsFunc(other.Trees, func(name string) bool { return slices.Contains(trees, name) }) {
		return nil
	}
	return new(other.Within(trees))
}

// findMesh returns a node's place in the network. If the node still needs a block, it proposes one and returns nil.
func (l *leader) findMesh(id string, c *contact) *netmap.Mesh {
	mesh := &netmap.Mesh{Block: netmap.LocalBlock, Trees: c.network.report.Trees, Blocks: make(map[string]netip.Prefix)}
	var stored fsm.ContainerNetwork
	l.n.rep.m.View(func(v fsm.View) {
		stored = v.ContainerNetwork()
		mesh.Range, _ = netip.ParsePrefix(stored.Range)
		hasKeptRuns := make(map[string]bool)
		for _, run := range v.KeptRuns() {
			hasKeptRuns[run.Node] = true
		}
		for number, owner := range stored.Owners {
			if n, err := v.Node(owner); owner == id {
				mesh.Block = netmap.BlockAt(mesh.Range, number)
			} else if err == nil && n.State == fsm.NodeAlive || hasKeptRuns[owner] {
				mesh.Blocks[owner] = netmap.BlockAt(mesh.Range, number)
			}
		}
	})
	mesh.DockerUser = netmap.DockerUserOf(stored.DockerUser)
	isRefused := stored.Range != "" && c.network.refusedIn == stored.Range
	if mesh.Block != netmap.LocalBlock || isRefused {
		return mesh
	}
	if !c.network.hasAsked && len(mesh.Trees) > 0 {
		l.proposeBlock(id, c, stored)
	}
	return nil
}

// proposeBlock asks the log for a block. The cluster's first block also sets the range, which avoids the routes of all nodes.
func (l *leader) proposeBlock(id string, c *contact, stored fsm.ContainerNetwork) {
	change := &fsm.NetworkChange{Node: id, Range: stored.Range, Blocks: stored.Blocks}
	if stored.Range == "" {
		var routes []netip.Prefix
		for _, other := range l.contacts { // order-free: ChooseRange looks at all routes
			if other.network.report != nil {
				routes = append(routes, other.network.report.Routes...)
			}
		}
		whole := netmap.ChooseRange(routes)
		change.Range, change.Blocks = whole.String(), netmap.CountBlocks(whole)
	}
	c.network.hasAsked = true
	l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeNetwork, Network: change}, onResult: func(result fsm.Result, err error) {
		c.network.hasAsked, l.network.isStale = false, true
		if err == nil && result.Err != nil {
			c.network.refusedIn = change.Range
			l.n.log.Warn("other nodes cannot reach the containers of a node", "node", id, "why", result.Err)
		}
	}})
}
