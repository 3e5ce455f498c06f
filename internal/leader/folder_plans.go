package leader

import (
	"cmp"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
)

// maxSources limits Wanted.Sources.
const maxSources = 4

// folderPlanner computes Plan.Folders for all nodes.
type folderPlanner struct {
	*situation
	retained folderSet
	// wants has the folders of each node, by id.
	wants map[string]map[plan.Folder]urgency
	// available has the reachable nodes that have each folder, and workers has the ids of the worker nodes that want it.
	available map[plan.Folder][]*fsm.Node
	workers   map[plan.Folder][]string
}

// planFolders returns Plan.Folders by node id, for the nodes that must keep something.
func planFolders(s *situation) map[string][]plan.Wanted {
	p := folderPlanner{
		situation: s, retained: s.retainedFolders(), wants: make(map[string]map[plan.Folder]urgency),
		available: make(map[plan.Folder][]*fsm.Node), workers: make(map[plan.Folder][]string),
	}
	for _, t := range s.trees {
		p.addDemands(t.demands)
		for f := range t.retained {
			p.addToKeepers(f, forHistory)
		}
		for f := range t.current {
			p.addToKeepers(f, forMajority)
		}
	}
	for staged, demands := range s.staged {
		p.addDemands(demands)
		for f := range staged.folders {
			p.addToKeepers(f, forMajority)
		}
	}
	p.indexNodes()
	plans := make(map[string][]plan.Wanted)
	for id := range p.wants {
		if n := s.roster.Node(id); n != nil {
			plans[id] = p.planFor(n)
		}
	}
	return plans
}

func (p *folderPlanner) addDemands(demands demandSet) {
	for d := range demands {
		if d.appliesTo(p.store(d.node).arch()) {
			p.addWant(d.node, d.folder, d.urgency)
		}
	}
}

func (p *folderPlanner) addToKeepers(f plan.Folder, u urgency) {
	for id := range p.keepers {
		p.addWant(id, f, u)
	}
}

func (p *folderPlanner) addWant(node string, f plan.Folder, u urgency) {
	if p.wants[node] == nil {
		p.wants[node] = make(map[plan.Folder]urgency)
	}
	if earlier, found := p.wants[node][f]; !found || u < earlier {
		p.wants[node][f] = u
	}
}

// indexNodes fills in p.available and p.workers.
func (p *folderPlanner) indexNodes() {
	for _, n := range p.roster.All() {
		if p.isReachable(n.ID) {
			for f := range p.store(n.ID).have {
				p.available[f] = append(p.available[f], n)
			}
		}
		if n.Worker && n.State != fsm.NodeGone {
			for f := range p.wants[n.ID] {
				p.workers[f] = append(p.workers[f], n.ID)
			}
		}
	}
}

// planFor returns the folders of one node, the most urgent first.
func (p *folderPlanner) planFor(n *fsm.Node) (all []plan.Wanted) {
	wants := p.wants[n.ID]
	folders := slices.SortedFunc(maps.Keys(wants), func(a, b plan.Folder) int {
		return cmp.Or(cmp.Compare(wants[a], wants[b]), a.Compare(b))
	})
	for _, f := range folders {
		w := plan.Wanted{Folder: f, Prefetch: wants[f] == forFailover, Urgent: wants[f] == forChild}
		if p.keepers[n.ID] || !slices.ContainsFunc(p.available[f], func(holder *fsm.Node) bool { return p.keepers[holder.ID] }) {
			w.Workers = p.workers[f]
		}
		if !p.store(n.ID).have[f] {
			w.Sources = p.sourcesFor(n, f)
			if len(w.Sources) == 0 && p.expectsSource(n, f) {
				continue
			}
		}
		all = append(all, w)
	}
	return all
}

// expectsSource reports whether a folder that has no source for a node is about to get one. The node is not asked for it
// until then, because it would report a failure, and an apply does not wait for nodes that have failed.
func (p *folderPlanner) expectsSource(n *fsm.Node, f plan.Folder) bool {
	if !p.retained[f] {
		return n.ID != p.self // the leader's store receives the upload
	}
	return p.store(n.ID).report != nil && len(p.available[f]) > 0
}

// sourcesFor returns the nodes from which a node should fetch a folder. Keepers come first, since they do not drop it.
// The order differs from node to node, which spreads the load.
func (p *folderPlanner) sourcesFor(n *fsm.Node, f plan.Folder) []plan.Peer {
	var keepers, others []plan.Peer
	hash := fnv.New32a()
	hash.Write([]byte(n.ID))
	holders := p.available[f]
	for i := range holders {
		switch holder := holders[(int(hash.Sum32()>>1)%len(holders)+i)%len(holders)]; {
		case n.Worker && !slices.Contains(p.store(holder.ID).readers[f], n.ID):
		case p.keepers[holder.ID]:
			keepers = append(keepers, peerOf(holder))
		case len(others) < maxSources:
			others = append(others, peerOf(holder))
		}
	}
	sources := append(keepers, others...)
	return sources[:min(len(sources), maxSources)]
}
