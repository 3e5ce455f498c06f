package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/wait"
)

// When the leader's process dies and its machine stays up, the voters need not wait for raft's timeout.
//
// A voter is a witness of the crash if all raft connections from its leader are closed, and the leader's port then
// refuses a connection. Each witness asks the other voters whether they are witnesses too. If a majority is, the witness
// with the longest log starts an election at once, as if the leader had handed over to it. In all other cases nothing
// happens, and raft's timeout applies.
//
// A mistake here can cost an election, but never safety: the votes are raft's own, and the new leader waits for leases
// as after any other election. Lost packets close no connection, and a firewall between the leader and a minority
// makes too few witnesses.

// witnessPollInterval is how often a voter looks again while the leader's process may still be closing its sockets.
const witnessPollInterval = 2 * time.Millisecond

// leadership identifies a leader in one term.
type leadership struct {
	term   uint64
	leader string
}

// witness is a voter that has seen its leader crash, with the end of its log.
type witness struct {
	id                  string
	lastTerm, lastIndex uint64
}

// bestCandidate returns the witness that all others can vote for. Between equal logs, the lowest id decides.
func bestCandidate(witnesses []witness) witness {
	return slices.MaxFunc(witnesses, func(a, b witness) int {
		return cmp.Or(cmp.Compare(a.lastTerm, b.lastTerm), cmp.Compare(a.lastIndex, b.lastIndex), cmp.Compare(b.id, a.id))
	})
}

// watchForLeaderCrash starts an election when the leader has crashed, at most once in a term.
func (n *Node) watchForLeaderCrash(ctx context.Context) {
	var replaced leadership
	for {
		select {
		case <-n.raftConnClosed:
		case <-ctx.Done():
			return
		}
		old, follows := n.followedLeadership()
		if follows && old != replaced && !n.hasRaftConnFrom(old.leader) && n.standIfCrashed(ctx, old) {
			replaced = old
		}
	}
}

// followedLeadership returns the leader that this node follows. follows is false unless it is a voter that has a leader.
func (n *Node) followedLeadership() (_ leadership, follows bool) {
	term := n.raft.CurrentTerm()
	_, leader := n.raft.LeaderWithID()
	return leadership{term, string(leader)}, leader != "" && n.raft.State() == raft.Follower && n.selfIsVoter()
}

func (n *Node) hasRaftConnFrom(id string) bool {
	return n.layer.HasAccepted(func(c net.Conn) bool { return c.(*mux.Conn).Peer() == id })
}

// standIfCrashed starts an election if a majority has seen the leader crash, and this node is the best candidate. It
// reports whether it did.
func (n *Node) standIfCrashed(ctx context.Context, old leadership) bool {
	ctx, cancel := context.WithTimeout(ctx, n.times.Heartbeat) // by then, raft's own timeout is near
	defer cancel()
	if _, ok := n.witnessCrash(ctx, old); !ok {
		return false
	}
	witnesses := n.askOtherVoters(ctx, old)
	// Look again, so that two links that fail one after the other do not add up to a majority.
	self, ok := n.witnessCrash(ctx, old)
	witnesses = append(witnesses, self)
	if !ok || 2*len(witnesses) <= len(n.voters()) || bestCandidate(witnesses) != self {
		return false
	}
	n.log.Info("the leader's process is gone; starting an election", "leader", old.leader, "term", old.term, "witnesses", len(witnesses))
	return n.transport.StartElection(ctx)
}

// witnessCrash waits until this node is a witness of the leader's crash. ok is false if the leader answers, if this node
// does not follow it, or when ctx ends.
//
// Raft closes its end of a connection only after it has handled the last request, so the log of a witness is final.
func (n *Node) witnessCrash(ctx context.Context, old leadership) (_ witness, ok bool) {
	for ; ctx.Err() == nil; wait.Sleep(ctx, witnessPollInterval) {
		if now, follows := n.followedLeadership(); !follows || now != old {
			break
		}
		if n.hasRaftConnFrom(old.leader) {
			continue
		}
		_, addr := n.Leader()
		conn, err := n.dialer.DialNode(ctx, old.leader, addr, mux.Join)
		if errors.Is(err, syscall.ECONNREFUSED) {
			return n.selfAsWitness(), true
		}
		if err == nil {
			conn.Close()
		}
		if !errors.Is(err, mux.ErrHungUp) && !isClosedByPeer(err) { // a dying process may close its port last
			break
		}
	}
	return witness{}, false
}

func (n *Node) selfAsWitness() witness {
	stats := n.raft.Stats()
	inLog, _ := strconv.ParseUint(stats["last_log_term"], 10, 64)
	inSnapshot, _ := strconv.ParseUint(stats["last_snapshot_term"], 10, 64)
	return witness{n.cfg.Self.ID, max(inLog, inSnapshot), n.raft.LastIndex()}
}

// The question to another voter, and the answer of a witness.
const (
	crashQuestion = "crashed %d %s" // the term and the id of the leader
	crashAnswer   = "yes %d %d"     // the term and the index of the last log entry
)

// askOtherVoters returns the witnesses among the other voters. It waits for all answers, so that every witness finds the
// same best candidate.
func (n *Node) askOtherVoters(ctx context.Context, old leadership) []witness {
	ctx, cancel := context.WithTimeout(ctx, n.times.Heartbeat/2)
	defer cancel()
	voters := n.voters()
	answers := make([]witness, len(voters))
	var asking sync.WaitGroup
	for i, v := range voters {
		if id := string(v.ID); id != old.leader && id != n.cfg.Self.ID {
			asking.Go(func() { answers[i] = n.askVoter(ctx, peer{id, cmp.Or(n.addressOf(id), string(v.Address))}, old) })
		}
	}
	asking.Wait()
	return slices.DeleteFunc(answers, func(w witness) bool { return w.id == "" })
}

// askVoter returns the voter as a witness, or the zero value if it is none or does not answer.
func (n *Node) askVoter(ctx context.Context, voter peer, old leadership) witness {
	answer, _ := n.dialer.Ask(ctx, voter.id, voter.addr, fmt.Sprintf(crashQuestion, old.term, old.leader)) // empty on failure
	w := witness{id: voter.id}
	if _, err := fmt.Sscanf(answer, crashAnswer, &w.lastTerm, &w.lastIndex); err != nil {
		return witness{}
	}
	return w
}

// answerVoter answers the question of askVoter.
func (n *Node) answerVoter(ctx context.Context, from, question string) string {
	var old leadership
	if _, err := fmt.Sscanf(question, crashQuestion, &old.term, &old.leader); err != nil || !n.isVoter(from) {
		return "no"
	}
	ctx, cancel := context.WithTimeout(ctx, n.times.Heartbeat/2)
	defer cancel()
	self, ok := n.witnessCrash(ctx, old)
	if !ok {
		return "no"
	}
	return fmt.Sprintf(crashAnswer, self.lastTerm, self.lastIndex)
}
