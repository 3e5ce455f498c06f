package raftnet

import (
	"context"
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

// StartElection makes this server a candidate at once, as a leader does that hands over to it. The other voters then
// vote although they still have a leader. It returns false if ctx ends before raft's loop has read the request.
func (t *Transport) StartElection(ctx context.Context) bool {
	request := &raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}
	select {
	case t.requests <- raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}:
		return true
	case <-ctx.Done():
		return false
	}
}
