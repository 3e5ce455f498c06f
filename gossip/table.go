package gossip

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// maxDownMembers is the maximum number of members that are kept although they are not alive. The oldest
// are removed first.
const maxDownMembers = 256

// State is the state of a member.
type State string

const (
	Alive State = "alive"
	// Suspect means that memberlist declared the node dead less than Timings.Confirm ago. memberlist
	// sometimes declares a node dead that was only paused, and reverses that after three rounds of
	// gossip.
	Suspect State = "suspect"
	Dead    State = "dead"
	Left    State = "left"
)

// Member is one node as this node sees it.
type Member struct {
	Meta
	State    State
	Addr     string    // gossip address, ip:port
	Since    time.Time // when State began; for a dead node, when it became suspect
	Conflict bool      // two processes use this node id: a data dir was copied
}

// boot is one start of a node's process.
type boot struct {
	meta  Meta
	addr  string
	up    bool
	since time.Time // when up last changed
}

// table holds what memberlist has reported: all boots that are still relevant.
type table struct {
	confirm, conflict time.Duration

	mu      sync.Mutex
	boots   map[string]boot      // by gossip name
	clashes map[string]time.Time // node id -> last time that two addresses claimed one gossip name
	// cached is the last result of listMembers, which raft needs for every message. It is valid until
	// memberlist reports a change, or until cachedUntil if that is set.
	cached      []Member
	cachedUntil time.Time
}

func newTable(t Timings) *table {
	return &table{confirm: t.Confirm, conflict: t.Conflict, boots: map[string]boot{}, clashes: map[string]time.Time{}}
}

// markAlive records that a boot is alive, or has a new Meta.
func (t *table) markAlive(m Meta, addr string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cached = nil
	name := gossipName(m.NodeID, m.BootID)
	b, known := t.boots[name]
	if !known || !b.up {
		b.since = now
	}
	b.meta = m
	b.addr = addr
	b.up = true
	t.boots[name] = b
	t.pruneDownBoots()
}

// markDown records that memberlist has declared a boot dead, or that the boot has left.
func (t *table) markDown(name string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	b, known := t.boots[name]
	if !known || !b.up {
		return
	}
	t.cached = nil
	b.up, b.since = false, now
	t.boots[name] = b
	t.pruneDownBoots()
}

// recordNameClash records that two processes with different addresses use the same gossip name.
func (t *table) recordNameClash(nodeID string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cached = nil
	t.clashes[nodeID] = now
}

// pruneDownBoots removes the boots that are down and have been replaced, and the oldest boots beyond
// maxDownMembers. The caller holds mu.
func (t *table) pruneDownBoots() {
	newest := t.currentBootNames()
	var down []string
	for _, name := range slices.Sorted(maps.Keys(t.boots)) {
		switch b := t.boots[name]; {
		case b.up:
		case newest[b.meta.NodeID] != name:
			delete(t.boots, name)
		default:
			down = append(down, name)
		}
	}
	if len(down) <= maxDownMembers {
		return
	}
	slices.SortStableFunc(down, func(a, b string) int { return t.boots[a].since.Compare(t.boots[b].since) })
	for _, name := range down[:len(down)-maxDownMembers] {
		delete(t.clashes, t.boots[name].meta.NodeID)
		delete(t.boots, name)
	}
}

// currentBootNames maps each node id to the gossip name of its newest boot. A boot that is up takes
// priority over boots that are down. Otherwise a copy of a data dir that ran for a moment would hide the
// node. The caller holds mu.
func (t *table) currentBootNames() map[string]string {
	best := map[string]string{}
	for name, b := range t.boots {
		old, known := best[b.meta.NodeID]
		if !known || takesPriority(b, t.boots[old]) {
			best[b.meta.NodeID] = name
		}
	}
	return best
}

// takesPriority reports whether a, rather than b, represents their node.
func takesPriority(a, b boot) bool {
	if a.up != b.up {
		return a.up
	}
	return isNewerBoot(a.meta, b.meta)
}

// isNewerBoot reports whether a started after b. If their BootSeq is equal, the boot id decides, so that
// all nodes agree.
func isNewerBoot(a, b Meta) bool {
	return cmp.Or(cmp.Compare(a.BootSeq, b.BootSeq), cmp.Compare(a.BootID, b.BootID)) > 0
}

// listMembers returns the newest boot of each node, sorted by node id. The list is shared.
func (t *table) listMembers(now time.Time) []Member {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.cached != nil && (t.cachedUntil.IsZero() || now.Before(t.cachedUntil)) {
		return t.cached
	}
	c := deadlineTracker{now: now}
	conflicts := t.conflictingNodeIDs(&c)
	var all []Member
	for id, name := range t.currentBootNames() {
		b := t.boots[name]
		all = append(all, Member{Meta: b.meta, State: b.memberState(&c, t.confirm), Addr: b.addr, Since: b.since, Conflict: conflicts[id]})
	}
	slices.SortFunc(all, func(a, b Member) int { return cmp.Compare(a.NodeID, b.NodeID) })
	t.cached, t.cachedUntil = all, c.next
	return all
}

// haveDifferentDataDirs reports whether one of the boots cannot have run on the same data dir as the
// first boot.
func haveDifferentDataDirs(boots []boot) bool {
	return slices.ContainsFunc(boots[1:], func(b boot) bool { return !mayShareDataDir(boots[0].meta, b.meta) })
}

// deadlineTracker compares deadlines with now. next is the earliest time at which one of its answers
// will change.
type deadlineTracker struct{ now, next time.Time }

func (c *deadlineTracker) hasPassed(at time.Time) bool {
	if !c.now.Before(at) {
		return true
	}
	if c.next.IsZero() || at.Before(c.next) {
		c.next = at
	}
	return false
}

func (b boot) memberState(c *deadlineTracker, confirm time.Duration) State {
	switch {
	case b.up:
		return Alive
	case b.meta.Leaving:
		return Left
	case !c.hasPassed(b.since.Add(confirm)):
		return Suspect
	}
	return Dead
}

// conflictingNodeIDs returns the ids of the nodes that have two boots up, if these boots have different
// data dirs or have both been up for t.conflict. It also includes nodes with a recent name clash. The
// caller holds mu.
func (t *table) conflictingNodeIDs(c *deadlineTracker) map[string]bool {
	ups := map[string][]boot{}
	for _, b := range t.boots {
		if b.up {
			ups[b.meta.NodeID] = append(ups[b.meta.NodeID], b)
		}
	}
	found := map[string]bool{}
	for id, all := range ups {
		slices.SortFunc(all, func(a, b boot) int { return a.since.Compare(b.since) })
		found[id] = len(all) > 1 && (haveDifferentDataDirs(all) || c.hasPassed(all[1].since.Add(t.conflict)))
	}
	for id, last := range t.clashes {
		found[id] = !c.hasPassed(last.Add(t.conflict)) || found[id]
	}
	return found
}
