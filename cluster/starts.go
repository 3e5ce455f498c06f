package cluster

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/wire/link"
)

// How a node is recognized, and how a data dir that went back in time is detected.
//
// A node is its data dir: it holds a random id, created and synced before its first use, and
// the log that belongs to it. A wiped disk is a new node. A disk that went back in time (a
// restored backup, a snapshot of a virtual machine, a copy) is worse: it has forgotten votes
// and entries that others rely on. Such a node could vote twice in a term, or lose entries that
// it helped to commit, and could make a majority do so.
//
// So each handshake on the cluster port carries three values: the number of this start on the data dir,
// raft's term, and the end of the log. Each node remembers the highest values that it has seen from
// every other node. A leader also remembers the progress that nodes report. A node refuses all raft
// messages from and to a node whose values have gone back. The replicated state keeps the numbers of the
// starts permanently.
//
// Limits:
//
//   - If a disk is reset to a time before a start of its node, every node whose state has that start
//     notices, until the node has been started so often that its number is higher again. A node that
//     itself restarts knows that start only once it has applied the log again; what it accepted before
//     that stays accepted.
//   - If a disk is reset to a point within its last start, only nodes that have seen more of its log or
//     term since their own start notice. The leader of its last session has seen everything up to the
//     last message, and other nodes up to their last handshake with it.
//   - Nobody notices if all these nodes have restarted since, or if the whole machine is reset,
//     including its memory, and continues in the same start.

// maxStarts limits how many nodes are remembered here (P15). For any others the replicated
// state still has the number of the last start.
const maxStarts = 2 * fsm.MaxNodes

// startTracker is what this node knows about the starts of other nodes, from handshakes, sessions and
// the replicated state.
type startTracker struct {
	m      *fsm.Machine
	gossip Gossip // nil: unknown

	mu   sync.Mutex
	seen map[string]seenStart
	// wentBack has the lost nodes whose last handshake was refused, because their data dir has gone back in time.
	wentBack map[string]bool
}

// seenStart is a start with the highest Term and Reach seen since.
type seenStart struct {
	mux.Start
	// stateBoot is the boot number that the state had for the node when this start was seen. If the
	// state has recorded a different start since, the state takes precedence.
	stateBoot uint64
}

func newStartTracker(m *fsm.Machine, g Gossip) *startTracker {
	return &startTracker{m: m, gossip: g, seen: make(map[string]seenStart), wentBack: make(map[string]bool)}
}

// ownStart describes this process's own start.
func ownStart(self link.Node, store *raftstore.Store) (mux.Start, error) {
	s := mux.Start{Seq: self.BootSeq, Boot: bootNumber(self.Boot)}
	var err error
	if s.Term, s.Reach, err = store.Holds(); err != nil {
		return s, fmt.Errorf("cannot tell what the raft log holds: %w", err)
	}
	return s, nil
}

func bootNumber(boot string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(boot))
	return h.Sum64()
}

// Check implements mux.Starts.
func (s *startTracker) Check(node string, now mux.Start) error {
	err := s.checkStart(node, now)
	entered, known := nodeRecord(s.m, node)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.wentBack, node)
	} else if known && entered.State == fsm.NodeDown { // while the node runs, the refused start is a copy's
		s.wentBack[node] = true
	}
	return err
}

// WentBack returns the ids of the lost nodes that this node has refused, because their data dirs were put back to a
// snapshot or a backup.
func (n *Node) WentBack() []string {
	n.starts.mu.Lock()
	defer n.starts.mu.Unlock()
	return slices.Sorted(maps.Keys(n.starts.wentBack))
}

func (s *startTracker) checkStart(node string, now mux.Start) error {
	if now.Seq == 0 {
		return nil // it has not joined a cluster yet
	}
	if entered, ok := nodeRecord(s.m, node); ok && s.isKnownCopy(&entered, now.Boot) {
		return fmt.Errorf("cannot talk to a copy of node %s, which runs at %s", node, entered.Address)
	}
	last := s.newestStart(node)
	var why string
	switch {
	case now.Seq < last.Seq:
		why = fmt.Sprintf("this is its start number %d, and number %d is known", now.Seq, last.Seq)
	case now.Seq == last.Seq && last.Boot != 0 && now.Boot != last.Boot:
		why = fmt.Sprintf("its start number %d is known as another one", now.Seq)
	case now.Seq > last.Seq && now.Term < last.Term:
		why = fmt.Sprintf("it was in term %d and says %d", last.Term, now.Term)
	case now.Seq > last.Seq && now.Reach < last.Reach:
		why = fmt.Sprintf("it had log entry %d and now ends at %d", last.Reach, now.Reach)
	default:
		return nil
	}
	return fmt.Errorf("cannot talk to node %s: its data dir has gone back in time: %s", node, why)
}

// isKnownCopy reports whether gossip shows that the start with this boot number runs on a copy of the
// node's data dir.
func (s *startTracker) isKnownCopy(of *fsm.Node, boot uint64) bool {
	m, ok := s.findGossipMember(of.ID, boot)
	return ok && of.Boot != "" && m.BootID != of.Boot && m.Lineage.Lacks(of.BootSeq, of.Boot)
}

// findGossipMember returns the gossip member for the given start of a node.
func (s *startTracker) findGossipMember(node string, boot uint64) (m gossip.Member, ok bool) {
	if s.gossip == nil {
		return m, false
	}
	all := s.gossip.Members()
	i := slices.IndexFunc(all, func(m gossip.Member) bool { return m.NodeID == node && bootNumber(m.BootID) == boot })
	if i < 0 {
		return m, false
	}
	return all[i], true
}

// nodeRecord returns the state's record of a node. It must not block, because each raft heartbeat calls
// it.
func nodeRecord(m *fsm.Machine, id string) (node fsm.Node, ok bool) {
	if found := m.Roster().Node(id); found != nil {
		return *found, true
	}
	return node, false
}

// newestStart is the newest known start of a node.
func (s *startTracker) newestStart(node string) mux.Start {
	s.mu.Lock()
	seen := s.seen[node]
	s.mu.Unlock()
	n, ok := nodeRecord(s.m, node)
	if !ok {
		return seen.Start
	}
	in := mux.Start{Seq: n.BootSeq, Boot: bootNumberOf(n)}
	if in.Boot != 0 && in.Boot != seen.Boot && in.Boot != seen.stateBoot || in.Seq > seen.Seq {
		return in
	}
	return seen.Start
}

// bootNumberOf returns the boot number of a node's recorded start, or 0 if the state has none.
func bootNumberOf(n fsm.Node) uint64 {
	if n.Boot == "" {
		return 0
	}
	return bootNumber(n.Boot)
}

// Note implements mux.Starts. It remembers a start only if the state has that start, or has an earlier
// one that gossip knows to be from the same data dir. Any other start may come from a copy. Remembering
// it could make this node refuse the genuine node, which may be the leader.
func (s *startTracker) Note(node string, now mux.Start) {
	n, _ := nodeRecord(s.m, node)
	if n.Boot == "" {
		return // for example, this node has restarted and has not applied its log yet
	}
	if _, heard := s.findGossipMember(node, now.Boot); heard || bootNumberOf(n) == now.Boot {
		s.recordGenuine(node, now)
	}
}

// recordGenuine remembers a start that is known not to come from a copy.
func (s *startTracker) recordGenuine(node string, now mux.Start) {
	n, _ := nodeRecord(s.m, node)
	s.mu.Lock()
	defer s.mu.Unlock()
	last, ok := s.seen[node]
	if now.Seq == 0 || now.Seq < last.Seq || !ok && len(s.seen) >= maxStarts {
		return
	}
	now.Term, now.Reach = max(now.Term, last.Term), max(now.Reach, last.Reach)
	s.seen[node] = seenStart{now, bootNumberOf(n)}
}

// recordProgress records how much of the log a node has applied, and so has on its disk, and the term
// in which it received it.
func (s *startTracker) recordProgress(node string, term, applied uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last, ok := s.seen[node]; ok {
		last.Term, last.Reach = max(term, last.Term), max(applied, last.Reach)
		s.seen[node] = last
	}
}

// recordAppliedIndex handles a node's report of how far it has applied the log. If the node has an entry
// of this leader's term, it must have reached that term.
func (l *leader) recordAppliedIndex(node string, applied uint64) {
	term := uint64(0)
	if applied >= l.firstIndex {
		term = l.term
	}
	if applied > 0 {
		l.n.starts.recordProgress(node, term, applied)
	}
}
