package cluster

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// stuckFollowers finds followers that raft cannot bring up to date. This happens to a leader
// that lost its leadership while it restored a snapshot: its log has a gap with entries behind
// it. Raft then sends it the same snapshot again and again (raft#697), or entries that it
// refuses because of the gap. Both end if the leader takes a new snapshot that reaches beyond
// the follower's log and shortens its own log, so that the snapshot is sent. A follower that is
// merely slow may have to start over with the new snapshot, so the wait doubles each time. A
// follower that does not answer, because it is away or is reading a snapshot, does not count as
// stuck.
type stuckFollowers struct {
	patience time.Duration
	lag      map[string]followerLag // by server
	last     time.Time              // when a snapshot was last requested
	pause    time.Duration          // the shortest time until the next one
}

// followerLag is where a follower was when it last made progress, and the entry that it has to reach.
type followerLag struct {
	applied, goal uint64
	since         time.Time
}

const (
	maxStuckPause = time.Hour
	fewTrailing   = 16 // entries that snapshotForStuck keeps before its snapshot
)

// findStuck takes how far the leader and each follower have applied the log. It returns a follower for
// which a snapshot is due, if there is one.
func (s *stuckFollowers) findStuck(now time.Time, leader uint64, applied map[string]uint64) (id string, due bool) {
	lags := make(map[string]followerLag, len(applied))
	for server, at := range applied {
		was, known := s.lag[server]
		if !known || at != was.applied || at >= was.goal {
			was = followerLag{at, leader, now}
		}
		lags[server] = was
		if now.Sub(was.since) >= s.patience && (id == "" || server < id) {
			id = server
		}
	}
	s.lag = lags
	if id == "" || now.Sub(s.last) < s.pause {
		return "", false
	}
	if s.last.IsZero() || now.Sub(s.last) > 2*s.pause+time.Minute { // the last one helped
		s.pause = s.patience
	}
	s.last, s.pause = now, min(2*s.pause, maxStuckPause)
	return id, true
}

// snapshotForStuck makes raft write a snapshot and drop the entries before it.
func (l *leader) snapshotForStuck(id string) {
	l.n.log.Info("taking a new snapshot for a follower that does not catch up", "follower", id)
	usual := l.raft.ReloadableConfig().TrailingLogs
	err := l.n.changeRaftConfig(func(c *raft.ReloadableConfig) { c.TrailingLogs = min(usual, fewTrailing) })
	if err == nil {
		err = l.raft.Snapshot().Error()
		err = errors.Join(err, l.n.changeRaftConfig(func(c *raft.ReloadableConfig) { c.TrailingLogs = usual }))
	}
	if err != nil {
		l.n.log.Warn("cannot make a new snapshot", "why", err)
	}
}

// appliedByFollower returns how far the followers that have answered since a given time have applied the
// log.
func (l *leader) appliedByFollower(since time.Time) map[string]uint64 {
	applied := make(map[string]uint64)
	for _, s := range l.n.Servers() {
		if v, ok := l.sessionInfos.Load(string(s.ID)); ok && l.n.transport.FollowedSince(s.ID, l.term, since) {
			applied[string(s.ID)] = v.(sessionInfo).applied
		}
	}
	return applied
}
