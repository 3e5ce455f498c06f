package fsm

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// View reads the state. A View, and everything that it returns, is valid only during the call of
// Machine.View that created it.
type View struct {
	s *state
	// m is nil in the views that Apply uses, which must see nothing but the replicated state.
	m *Machine
}

// View calls look with a consistent state. Apply waits meanwhile, so look must be quick.
func (m *Machine) View(look func(View)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	look(View{s: &m.s, m: m})
}

// Index returns the log index of the last entry applied.
func (v View) Index() uint64 { return v.s.index }

// Clock returns the cluster time of the last entry.
func (v View) Clock() time.Duration { return v.s.clock }

// Wall returns the leader's wall clock at the last entry, in Unix milliseconds. It is only for
// display.
func (v View) Wall() int64 { return v.s.wall }

// WallAt estimates what the leader's wall clock showed at a cluster time. Cluster time stands still
// without a leader, so the estimate starts from the next record rather than from the last entry.
func (v View) WallAt(at time.Duration) int64 {
	if wall, restored := v.s.origin.wallAt(at); restored {
		return wall
	}
	all, wall, clock := v.s.retainedRecords(), v.s.wall, v.s.clock
	if i := sort.Search(len(all), func(i int) bool { return all[i].Time >= at }); i < len(all) {
		wall, clock = all[i].Wall, all[i].Time
	}
	return wall + (at - clock).Milliseconds()
}

// ClusterID returns the id of the cluster; empty until it is initialised.
func (v View) ClusterID() string { return v.s.clusterID }

// Generation returns the generation of the cluster. It begins with 1; a restore adds one, and a
// forced recovery goes to the next thousand (see Recovered).
func (v View) Generation() uint64 { return v.s.generation }

// Quarantine returns the cluster time before which no lease may be granted. Until then, an exclusive
// life may still be running that started in a period which a restore or a forced recovery has discarded.
func (v View) Quarantine() time.Duration { return v.s.quarantine }

// Leased reports whether exclusive lives may run on a node, as far as the state knows.
func (v View) Leased(id string) bool { return v.s.hasExclusiveLives(id) }

// AllLeased returns the ids of the nodes for which Leased is true.
func (v View) AllLeased() map[string]bool {
	ids := make(map[string]bool)
	for _, t := range v.s.trees { // order-free: a set
		t.EachLeased(func(id string) { ids[id] = true })
	}
	return ids
}

// Unfenced returns the nodes that are lost or have left but may run exclusive children until their lease
// expires, sorted by id.
func (v View) Unfenced() []*Node {
	var nodes []*Node
	for _, id := range v.s.nodeIDs() {
		if n := v.s.nodes[id]; n.Unfenced() {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// Lent reports whether restarts are reserved for the node, which it may make while it is disconnected.
func (v View) Lent(id string) bool {
	for _, t := range v.s.trees { // order-free: any of them
		if t.Lent(id) {
			return true
		}
	}
	return false
}

// Nodes returns all nodes, sorted by name. The caller must not change them.
func (v View) Nodes() []*Node { return append([]*Node{}, v.Roster().All()...) }

// LastLeft returns a log index that changes whenever nodes have left the cluster for good.
func (v View) LastLeft() uint64 { return v.s.lastLeftIndex }

// Gone returns the ids of at most limit nodes that have left, the most recent first.
func (v View) Gone(limit int) []string {
	var gone []*Node
	for _, id := range v.s.nodeIDs() {
		if n := v.s.nodes[id]; n.State == NodeGone {
			gone = append(gone, n)
		}
	}
	slices.SortStableFunc(gone, func(a, b *Node) int { return cmp.Compare(b.Since, a.Since) })
	ids := make([]string, 0, min(limit, len(gone)))
	for _, n := range gone[:min(limit, len(gone))] {
		ids = append(ids, n.ID)
	}
	return ids
}

// Node returns a node by id or name; ErrUnknownNode if there is none.
func (v View) Node(key string) (*Node, error) { return v.s.findNode(key) }

// Used returns what the children on a node have reserved.
func (v View) Used(id string) Used { return v.s.placed.used[id] }

// Where returns the node id of every placed path. The caller must not change the result.
func (v View) Where() map[string]string { return v.s.placed.where }

// Apart returns, for each placed path, the paths that it must not share a node with. The caller must not
// change the result.
func (v View) Apart() map[string][]string { return v.s.placed.apart }

// TreeNames returns the names of the trees, sorted.
func (v View) TreeNames() []string { return slices.Clone(v.s.indexes.names) }

// Tree returns a tree to read during the View; nil if there is none.
func (v View) Tree(name string) *core.Tree { return v.s.trees[name] }

// Pending returns at most limit lives that need a node, the oldest decision first. It leaves out lives
// that wait for a secret, for a port that they use, or for their volumes.
func (v View) Pending(limit int) (reqs []tree.Request) {
	for _, ref := range v.Queue() {
		if len(reqs) >= limit {
			break
		}
		if r, ok := v.Request(ref.Path); ok {
			reqs = append(reqs, r)
		}
	}
	return reqs
}

// Request returns the request that Pending would return for one path.
func (v View) Request(path string) (r tree.Request, ok bool) {
	if t := v.s.trees[tree.TreeName(path)]; t != nil {
		r, ok = t.Request(path)
		ok = ok && t.LacksSecret(path) == "" && v.ResolveUses(&r) == "" && v.TieToVolumes(&r) == ""
	}
	return r, ok
}

// Orders returns everything that a node must do, for all trees.
func (v View) Orders(node string) []tree.Order {
	var orders []tree.Order
	for _, name := range v.s.indexes.names {
		orders = append(orders, v.s.trees[name].Orders(node)...)
	}
	given := orders[:0]
	for i := range orders {
		if v.s.completeOrder(node, &orders[i]) {
			given = append(given, orders[i])
		}
	}
	return given
}

// Order returns the order for one path, and its node.
func (v View) Order(path string) (string, tree.Order, bool) {
	t := v.s.trees[tree.TreeName(path)]
	if t == nil {
		return "", tree.Order{}, false
	}
	node, o, ok := t.Order(path)
	if !v.s.completeOrder(node, &o) {
		return "", tree.Order{}, false
	}
	return node, o, ok
}

// completeOrder adds to an order what its tree does not know. It returns false if the node must not get the order
// yet.
func (s *state) completeOrder(nodeID string, o *tree.Order) bool {
	s.delayForQuarantine(o)
	o.Program = expand.FillPaths(o.Program, o.Instance)
	o.Awaited = s.isAwaited(o.Path)
	if t := s.trees[tree.TreeName(o.Path)]; t != nil {
		o.Position = t.Position(o.Path, s.trees)
	}
	return s.addVolumesToOrder(nodeID, o) && !s.mustWaitForErasure(nodeID, o)
}

// delayForQuarantine delays the start of an exclusive life until the quarantine has ended. Its node may
// still hold an earlier lease, while another node runs a life of the same child that is not in the log.
func (s *state) delayForQuarantine(o *tree.Order) {
	if o.Exclusive {
		o.NotBefore = max(o.NotBefore, s.quarantine)
	}
}

// Records returns at most limit records after the given index and position. complete reports
// whether no record in between was dropped.
func (v View) Records(index uint64, n, limit int) (records []Record, complete bool) {
	all, after, gone := v.s.retainedRecords(), recordPos{index, n}, v.s.lastDroppedPos()
	i := sort.Search(len(all), func(i int) bool { return after.isBefore(all[i].position()) })
	for _, r := range all[i:min(len(all), i+limit)] {
		records = append(records, r.InWords())
	}
	return records, gone == recordPos{} || !after.isBefore(gone)
}

// maxReusedChanged is the largest size at which the map of changed paths is reused. Iterating over a map
// costs as much as the most entries that it has ever held.
const maxReusedChanged = 64

// ForgetChanged is like TakeChanged but discards the changes, for a caller that starts over.
func (m *Machine) ForgetChanged() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.s.changed, m.s.nodesChanged = make(map[string]bool), false
}

// TakeChanged returns the paths whose order, request or status may have changed since the last call, and
// whether a node's record has changed. Only the leader calls it.
func (m *Machine) TakeChanged() (paths []string, nodes bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	paths, nodes = slices.Sorted(maps.Keys(m.s.changed)), m.s.nodesChanged
	clear(m.s.changed)
	if len(paths) > maxReusedChanged {
		m.s.changed = make(map[string]bool)
	}
	m.s.nodesChanged = false
	return paths, nodes
}
