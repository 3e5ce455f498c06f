package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// This file holds back the heartbeats that other requests have made unnecessary. See point 8 of the package comment.

// urgency counts the callers that need heartbeats at once.
type urgency struct {
	mu      sync.Mutex
	callers int
	needed  chan struct{} // closed while there are callers
}

func (u *urgency) addCaller() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.callers == 0 {
		close(u.needed)
	}
	u.callers++
}

func (u *urgency) removeCaller() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.callers--
	if u.callers == 0 {
		u.needed = make(chan struct{})
	}
}

// whenNeeded returns a channel that is closed once there is a caller.
func (u *urgency) whenNeeded() <-chan struct{} {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.needed
}

// HurryHeartbeats sends the heartbeats that are held back, and holds back no others until done is called. Call it before
// raft's VerifyLeader.
func (t *Transport) HurryHeartbeats() (done func()) {
	t.urgency.addCaller()
	return t.urgency.removeCaller
}

// isHeartbeat reports whether a request carries nothing but its term.
func isHeartbeat(req *raft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && len(req.Entries) == 0 && req.LeaderCommitIndex == 0
}

// holdHeartbeat waits until the newest request that the server has accepted in term is Config.HeartbeatGap old.
func (t *Transport) holdHeartbeat(id raft.ServerID, term uint64) {
	for {
		f := t.Follower(id)
		left := time.Until(f.accepted.Add(t.heartbeatGap))
		if f.Term != term || left <= 0 {
			return
		}
		select {
		case <-time.After(left):
		case <-t.urgency.whenNeeded():
			return
		case <-t.closed:
			return
		}
	}
}
