package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Follower is what this server knows about another server from its answers.
type Follower struct {
	// Heard is when the newest answered request was sent, whatever the answer was.
	Heard time.Time
	// Term is this server's newest term in which the other server has answered as a follower. Followed
	// is when the newest request that it answered in that term was sent.
	Term     uint64
	Followed time.Time
	// Match is the last entry up to which the other server's log is known to equal the leader's, in
	// Term.
	Match uint64
	// accepted is when the newest heartbeat or append was sent that succeeded in Term. A refused request does
	// not delay the other server's election.
	accepted time.Time
}

// followers remembers the answers of all servers. Point 6 of the package comment says why
// raft's own VerifyLeader is not enough.
type followers struct {
	mu   sync.Mutex
	byID map[raft.ServerID]Follower
	// waiting holds channels that are closed at the next answer of a server.
	waiting map[raft.ServerID]chan struct{}
}

// answer describes a server's answer to a request. sent is when the request was sent. requestTerm is the
// term of the request, and term is the term in the answer. match is the last entry up to which both logs
// are known to be equal. accepted equals sent if a heartbeat or an append has succeeded, and is zero otherwise.
type answer struct {
	sent, accepted    time.Time
	requestTerm, term uint64
	match             uint64
}

// recordAnswer records an answer. Answers may arrive in any order.
func (f *followers) recordAnswer(id raft.ServerID, a answer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := f.byID[id]
	s.Heard = laterTime(s.Heard, a.sent)
	switch {
	case a.term != a.requestTerm || a.requestTerm < s.Term:
	case a.requestTerm > s.Term:
		s.Term, s.Followed, s.Match, s.accepted = a.requestTerm, a.sent, a.match, a.accepted
	default:
		s.Followed, s.Match = laterTime(s.Followed, a.sent), max(s.Match, a.match)
		s.accepted = laterTime(s.accepted, a.accepted)
	}
	if f.byID == nil {
		f.byID = make(map[raft.ServerID]Follower)
	}
	f.byID[id] = s
	if c := f.waiting[id]; c != nil {
		close(c)
		delete(f.waiting, id)
	}
}

// answeredSince returns a channel that is closed once a server has answered. It is closed at once if the
// server has answered a request that was sent after the given time.
func (f *followers) answeredSince(id raft.ServerID, sent time.Time) <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	c := f.waiting[id]
	if c == nil {
		c = make(chan struct{})
	}
	if f.byID[id].Heard.After(sent) {
		close(c)
		delete(f.waiting, id)
		return c
	}
	if f.waiting == nil {
		f.waiting = make(map[raft.ServerID]chan struct{})
	}
	f.waiting[id] = c
	return c
}

func laterTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Follower returns what is known about a server; the zero value if nothing is.
func (t *Transport) Follower(id raft.ServerID) Follower {
	t.followers.mu.Lock()
	defer t.followers.mu.Unlock()
	return t.followers.byID[id]
}

// FollowedSince reports whether a server has answered, as a follower in term, a request that was sent at
// or after since. If so, there was a moment after since at which that server had not voted for a newer
// leader.
func (t *Transport) FollowedSince(id raft.ServerID, term uint64, since time.Time) bool {
	f := t.Follower(id)
	return f.Term == term && !f.Followed.Before(since)
}
