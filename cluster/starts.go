package cluster

import (
	"fmt"
	"hash/fnv"
	"slices"
	"sync"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/link"
)

// How a node is recognized, and how a data dir that went back in time is detected.
//
// A node is its data dir: it holds a random id, created and synced before its first use, and
// the log that belongs to it. A wiped disk is a new node. A disk that went back in time (a
// restored backup, a snapshot of a virtual machine, a copy) is worse: it has forgotten votes
// and entries that others rely on. Such a node could vote twice in a term, or lose entries that
// it helped to commit, and could make a majority do so.
//
// So each handshake on the cluster port tells the number of the process's start on its data
// dir, raft's term and the end of its log. Each node remembers the highest values that it has
// seen of every other node, and a leader also what it hears about their progress. It then
// refuses all raft messages from and to a node that has gone back. The replicated state keeps
// the numbers of the starts for good.
//
// Limits. If a disk is put back to before a start of its node, every node whose state has that
// start notices, until the node has been started so often that its number is higher again. A
// node that itself restarts knows the start only once it has applied the log again; what it
// accepted before stays. If a disk is put back to a point within its last start, only nodes
// that have seen more of its log or term since their own start notice: the leader of its last
// session, up to the last message, and others up to their last handshake with it. Nobody
// notices if all who know have restarted since, or if the whole machine is put back, including
// its memory, and continues in the same start.

// maxStarts limits how many nodes are remembered here (P15). For any others the replicated
// state still has the number of the last start.
const maxStarts = 2 * fsm.MaxNodes

// starts is what this node knows about the starts of other nodes, from handshakes, sessions and
// the replicated state.
type starts struct {
	m      *fsm.Machine
	gossip Gossip // nil: unknown

	mu   sync.Mutex
	seen map[string]seenStart
}

// seenStart is a start with the highest Term and Reach seen since.
type seenStart struct {
	mux.Start
	// after is the start that the state had for the node then, as a boot number. If the state has
	// another one since, that counts, and not what was seen.
	after uint64
}

func newStarts(m *fsm.Machine, g Gossip) *starts {
	return &starts{m: m, gossip: g, seen: make(map[string]seenStart)}
}

// startOf describes this process's own start.
func startOf(self link.Node, store *raftstore.Store) (mux.Start, error) {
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
func (s *starts) Check(node string, now mux.Start) error {
	if now.Seq == 0 {
		return nil // it has not joined a cluster yet
	}
	if entered, ok := enteredIn(s.m, node); ok && s.isCopy(&entered, now.Boot) {
		return fmt.Errorf("cannot talk to a copy of node %s, which runs at %s", node, entered.Address)
	}
	last := s.known(node)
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

// isCopy reports whether gossip knows that a start is of a copy of a node's data dir.
func (s *starts) isCopy(of *fsm.Node, boot uint64) bool {
	m, ok := s.member(of.ID, boot)
	return ok && of.Boot != "" && m.BootID != of.Boot && m.Lineage.Lacks(of.BootSeq, of.Boot)
}

// member returns what gossip knows about a start.
func (s *starts) member(node string, boot uint64) (m gossip.Member, ok bool) {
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

// enteredIn returns a node as it is in the state. It must not wait: each heartbeat of raft calls it.
func enteredIn(m *fsm.Machine, id string) (node fsm.Node, ok bool) {
	if found := m.Roster().Node(id); found != nil {
		return *found, true
	}
	return node, false
}

// known is the newest known start of a node.
func (s *starts) known(node string) mux.Start {
	s.mu.Lock()
	seen := s.seen[node]
	s.mu.Unlock()
	n, ok := enteredIn(s.m, node)
	if !ok {
		return seen.Start
	}
	in := mux.Start{Seq: n.BootSeq, Boot: numberOf(n)}
	if in.Boot != 0 && in.Boot != seen.Boot && in.Boot != seen.after || in.Seq > seen.Seq {
		return in
	}
	return seen.Start
}

// numberOf is the boot number of a node's start; 0 if the state has none.
func numberOf(n fsm.Node) uint64 {
	if n.Boot == "" {
		return 0
	}
	return bootNumber(n.Boot)
}

// Note implements mux.Starts. A start may be that of a copy, unless the state has it, or has an
// earlier one that gossip knows to be of the same data dir. So any other is not remembered: the true
// node, perhaps the leader, would be refused because of it.
func (s *starts) Note(node string, now mux.Start) {
	n, _ := enteredIn(s.m, node)
	if n.Boot == "" {
		return // as on a node that has started again, and has not applied its log yet
	}
	if _, heard := s.member(node, now.Boot); heard || numberOf(n) == now.Boot {
		s.note(node, now)
	}
}

// note remembers a start of which the node is known to be no copy.
func (s *starts) note(node string, now mux.Start) {
	n, _ := enteredIn(s.m, node)
	s.mu.Lock()
	defer s.mu.Unlock()
	last, ok := s.seen[node]
	if now.Seq == 0 || now.Seq < last.Seq || !ok && len(s.seen) >= maxStarts {
		return
	}
	now.Term, now.Reach = max(now.Term, last.Term), max(now.Reach, last.Reach)
	s.seen[node] = seenStart{now, numberOf(n)}
}

// progress records how much of the log a node has applied, and so has on its disk, and the term
// in which it received it.
func (s *starts) progress(node string, term, applied uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last, ok := s.seen[node]; ok {
		last.Term, last.Reach = max(term, last.Term), max(applied, last.Reach)
		s.seen[node] = last
	}
}

// noteProgress handles a node's report on its replica. Entries of this leader's term were also
// sent in this term.
func (l *leader) noteProgress(node string, applied uint64) {
	term := uint64(0)
	if applied >= l.first {
		term = l.term
	}
	if applied > 0 {
		l.n.starts.progress(node, term, applied)
	}
}
