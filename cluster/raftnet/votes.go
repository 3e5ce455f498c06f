package raftnet

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// voteTimes remembers how long the fastest voter took to answer this candidate in the newest term,
// whether or not the candidate was still waiting for it.
type voteTimes struct {
	mu   sync.Mutex
	term uint64
	took time.Duration
}

func (v *voteTimes) record(term uint64, took time.Duration) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if term > v.term || term == v.term && took < v.took {
		v.term, v.took = term, took
	}
}

// VoteTook returns how long the fastest answer to this server's last candidacy took.
func (t *Transport) VoteTook() time.Duration {
	t.votes.mu.Lock()
	defer t.votes.mu.Unlock()
	return t.votes.took
}

// RequestVote implements raft.Transport.
func (t *Transport) RequestVote(id raft.ServerID, target raft.ServerAddress, req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	sent := time.Now()
	err := t.NetworkTransport.RequestVote(id, t.resolveTarget(id, target), req, resp)
	if err == nil {
		t.votes.record(req.Term, time.Since(sent))
	}
	return err
}
