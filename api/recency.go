package api

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
)

// This file decides whether a voter's replica is recent enough to judge remote callers. A voter that is cut
// off, or has restarted with old state, does not know which grants were removed in the meantime.

const (
	// trustWithoutLeader is how long a node accepts remote callers without a leader. It is longer than an
	// ordinary election in any profile.
	trustWithoutLeader = 7 * time.Second
	// compareAfter is the age of the last confirmation at which the replica is compared with the leader's
	// again. Comparisons begin at least comparePause apart, and take at most compareTimeout.
	compareAfter   = 3 * time.Second
	comparePause   = 250 * time.Millisecond
	compareTimeout = 2 * time.Second
)

// recency records when the replica was last known to have all that the leader had.
type recency struct {
	started   time.Time
	comparing chan struct{} // held during a comparison
	compared  time.Time     // when the last comparison ended; guarded by comparing

	mu        sync.Mutex
	confirmed time.Time
	behind    bool // the replica did not catch up during the last comparison
}

func (r *recency) confirm(at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.confirmed, r.behind = at, false
}

func (r *recency) markBehind() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.behind = true
}

func (r *recency) state() (age time.Duration, behind bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.confirmed), r.behind
}

// isRemote reports whether a caller is anything but a known account on the node's machine.
func isRemote(c access.Caller) bool {
	return c.Credential != nil || c.Passed || !c.Root && c.Account == ""
}

// rightsFromReplica returns the rights that this node's replica gives to a caller. Remote callers get none
// from a replica that may be out of date.
func (s *Server) rightsFromReplica(ctx context.Context) (access.Rights, error) {
	judge := func() (access.Rights, error) { return s.judge(ctx, s.machine(s.known(Asked{Stale: true}))) }
	rights, err := judge()
	c := callerOf(ctx)
	// A node with keys sees an open API only until it has replayed its log.
	replaying := rights.Open && s.cfg.HasKeys() && !isLocalRoot(c)
	switch {
	case err != nil, !replaying && !(rights.Granted && isRemote(c)):
		return rights, err
	case s.replicaIsRecent(ctx):
		return judge() // the replica may have caught up meanwhile
	case !isRemote(c):
		return access.Of(nil, c, 0)
	}
	return access.Rights{}, newProblem(http.StatusServiceUnavailable, CodeNoLeader, fmt.Sprintf(
		"node %s has not been up to date with a leader in the last %v, so it cannot tell whether your access is still valid; "+
			"ask another node, or run the command as root on this node's machine", s.cfg.Self.Name, trustWithoutLeader))
}

// replicaIsRecent reports whether the replica was up to date within trustWithoutLeader.
func (s *Server) replicaIsRecent(ctx context.Context) bool {
	if s.cfg.Cluster.Leads() {
		s.auth.recency.confirm(time.Now())
		return true
	}
	age, behind := s.auth.recency.state()
	if age > compareAfter {
		s.compareWithLeader(ctx)
		age, behind = s.auth.recency.state()
	}
	switch {
	case age < trustWithoutLeader:
		return true
	case behind, time.Since(s.auth.recency.started) < trustWithoutLeader:
		return false
	}
	// Comparisons are only made on demand, so there may have been none before an election began.
	_, sinceLeader := s.cfg.Ages()
	return sinceLeader > 0 && sinceLeader < trustWithoutLeader
}

// compareWithLeader asks the leader for its log index, waits until the replica has reached it, and records
// the result. Callers that arrive during a comparison share its result.
func (s *Server) compareWithLeader(ctx context.Context) {
	if leader, _ := s.cfg.Cluster.Leader(); leader == "" {
		return
	}
	release, err := acquire(ctx, s.auth.recency.comparing)
	if err != nil {
		return
	}
	defer release()
	if time.Since(s.auth.recency.compared) < comparePause {
		return
	}
	defer func() { s.auth.recency.compared = time.Now() }()
	ctx, cancel := context.WithTimeout(s.ending, compareTimeout)
	defer cancel()
	asked := time.Now()
	asNode := context.WithValue(ctx, callerKey{}, func() access.Caller { return access.Caller{Root: true} })
	_, index, err := s.askLeaderForRights(asNode)
	if err != nil {
		return
	}
	for changed := s.cfg.Cluster.Watch(); s.index() < index; changed = s.cfg.Cluster.Watch() {
		select {
		case <-changed:
		case <-ctx.Done():
			s.auth.recency.markBehind()
			return
		}
	}
	s.auth.recency.confirm(asked)
}
