package cluster

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
)

// voterChanges is how other goroutines ask maintainVoters for a change.
type voterChanges struct {
	leaving sync.Map      // the keys are the ids of nodes that leave once they have no vote
	wake    chan struct{} // capacity 1: check the voters now
	// waitsForFiles is the last reason why a change had to wait for shipped files, or nil.
	waitsForFiles atomic.Pointer[fileWait]
}

// maintainVoters regularly checks whether the right nodes vote, and changes one at a time. It
// runs outside the leader's loop because each change waits for its commit.
//
// A change is often the first of two. Between them there may be two voters, neither of which may fail.
// So the next change follows at once.
func (l *leader) maintainVoters() {
	tick := time.NewTicker(l.n.times.Steward)
	defer tick.Stop()
	behind := stuckFollowers{patience: 10 * l.n.times.Heartbeat}
	tried := make(map[string]time.Time)
	for l.ctx.Err() == nil {
		if l.replicas.halted.Load() == nil && l.changeVoters(tried) {
			continue
		}
		select {
		case <-tick.C:
			now := time.Now()
			if id, ok := behind.findStuck(now, l.raft.AppliedIndex(), l.appliedByFollower(now.Add(-behind.patience))); ok {
				l.snapshotForStuck(id)
			}
		case <-l.voters.wake:
		case <-l.ctx.Done():
		}
	}
}

// changeVoters makes the next change, and returns false if none is due or it failed.
//
// tried holds the nodes that are skipped for a while. After a failed change, other nodes get their turn
// first. After a node has lost its vote, its last report may still be from before the change.
func (l *leader) changeVoters(tried map[string]time.Time) bool {
	maps.DeleteFunc(tried, func(_ string, at time.Time) bool { return time.Since(at) > 2*max(l.n.times.Steward, l.n.times.Ping) })
	c, ok := l.nextVoterChange(l.voterCandidates(tried))
	if !ok {
		return false
	}
	waited := l.whyVotersWait() != ""
	if !waited {
		l.n.log.Info("voters", "change", c)
	}
	err := l.applyVoterChange(c)
	switch waits := errors.Is(err, errWaitsForFiles); {
	case waits && !waited:
		l.n.log.Info("the change of the voters waits", "change", c, "why", l.whyVotersWait())
	case err == nil && waited:
		l.n.log.Info("voters", "change", c)
	case err != nil && !waits && l.ctx.Err() == nil:
		l.n.log.Warn("cannot change the voters", "change", c, "why", err)
	}
	if err != nil || c.Verb == "remove" || c.Verb == "demote" {
		tried[c.ID] = time.Now()
	}
	return err == nil
}

func (l *leader) applyVoterChange(c decide.Change) error {
	id, addr := raft.ServerID(c.ID), uniqueAddress(l.n.Servers(), c.ID, c.Addr)
	switch c.Verb {
	case "add", "address":
		// For a known server this changes only the address; it keeps its vote.
		return l.changeServer(c.ID, l.n.isVoter(c.ID), func() error { return l.raft.AddNonvoter(id, addr, 0, 5*time.Second).Error() })
	case "promote":
		if !l.waitForFreshAcks(func(since time.Time) bool { return l.n.transport.FollowedSince(id, l.term, since) }) {
			return errors.New("it does not answer")
		}
		return l.changeServer(c.ID, true, func() error { return l.raft.AddVoter(id, addr, 0, 5*time.Second).Error() })
	}
	if l.n.isVoter(c.ID) && !l.waitForFreshAcks(func(since time.Time) bool { return l.n.majorityFollowedWithout(id, l.term, since) }) {
		return errors.New("the other voters do not answer")
	}
	if c.Verb == "demote" {
		return l.changeServer(c.ID, false, func() error { return l.raft.DemoteVoter(id, 0, 5*time.Second).Error() })
	}
	return l.changeServer(c.ID, false, func() error { return l.raft.RemoveServer(id, 0, 5*time.Second).Error() })
}

// waitForFreshAcks waits up to one heartbeat timeout until answered is true for the time of the call. A
// node that has just died still counts as healthy. If the new majority depended on that node, the change
// could never be undone.
func (l *leader) waitForFreshAcks(answered func(since time.Time) bool) bool {
	ctx, cancel := context.WithTimeout(l.ctx, l.n.times.Heartbeat)
	defer cancel()
	since := time.Now()
	return l.n.pollUntil(ctx, func() bool { return answered(since) })
}

// uniqueAddress returns the address under which a server is entered in raft's configuration.
// Raft refuses an address that another server still has there, as when two servers have swapped
// theirs, and it changes only one server at a time. Until the other one is corrected, a zero
// before the port makes the two different; dialing it leads to the same place.
func uniqueAddress(servers []raft.Server, id, addr string) raft.ServerAddress {
	for slices.ContainsFunc(servers, func(s raft.Server) bool { return string(s.ID) != id && string(s.Address) == addr }) {
		host, port, err := net.SplitHostPort(addr)
		if err != nil {
			break
		}
		addr = net.JoinHostPort(host, "0"+port)
	}
	return raft.ServerAddress(addr)
}

// voterCandidates collects what decide.Voters needs.
func (l *leader) voterCandidates(tried map[string]time.Time) []decide.Candidate {
	all := make(map[string]*decide.Candidate)
	// A leader must be able to decrypt the cluster's keys, so a node gets a vote only once it has an
	// envelope.
	var keys bool
	l.n.rep.m.View(func(v fsm.View) { keys = v.Keys().State > 0 })
	locked := make(map[string]bool)
	for _, n := range l.nodes() {
		if n.Worker || n.Succeeded {
			continue // a succeeded node is kept only until its exclusive children may start elsewhere
		}
		locked[n.ID] = keys && len(n.Envelope) == 0
		all[n.ID] = &decide.Candidate{ID: n.ID, Addr: n.Address, Known: true, Left: n.State == fsm.NodeGone}
	}
	servers := l.n.Servers()
	for _, s := range servers {
		c := all[string(s.ID)]
		if c == nil {
			c = &decide.Candidate{ID: string(s.ID), Addr: string(s.Address)}
			all[c.ID] = c
		}
		c.Server, c.Voter = true, s.Suffrage == raft.Voter
		c.Moved = s.Address != uniqueAddress(servers, c.ID, c.Addr)
		c.Self = c.ID == l.n.cfg.Self.ID
		c.Healthy = c.Self && c.Known && !c.Left
	}
	l.sessionInfos.Range(func(k, v any) bool {
		if c := all[k.(string)]; c != nil {
			sessionInfo := v.(sessionInfo)
			c.Healthy = c.Known && !c.Left && (c.Self || time.Since(sessionInfo.since) >= l.n.times.Stable)
			c.Caught = sessionInfo.applied+256 >= l.raft.AppliedIndex() && sessionInfo.applied > 0 && !locked[c.ID]
			c.Campaigns = sessionInfo.campaigns
		}
		return true
	})
	cands := make([]decide.Candidate, 0, len(all))
	for _, c := range all {
		_, c.Tried = tried[c.ID]
		_, c.Leaves = l.voters.leaving.Load(c.ID)
		cands = append(cands, *c)
	}
	return cands
}

func (l *leader) nodes() []*fsm.Node { return slices.Clone(l.n.rep.m.Roster().All()) }

// sessionInfo is what the loop publishes to other goroutines about a node that has a session.
type sessionInfo struct {
	since   time.Time
	applied uint64
	// campaigns is true if the node is a voter in its own raft configuration.
	campaigns bool
	// level and hold come from the node's hello. levelSince is when it first reported that level.
	level, hold int
	levelSince  time.Time
	// keysVersion is the version of the cluster's keys that the node uses. hasKey is true if the node has
	// proved its own key, so that it can receive the cluster's keys.
	keysVersion uint64
	hasKey      bool
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
