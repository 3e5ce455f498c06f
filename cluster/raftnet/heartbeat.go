package raftnet

import (
	"time"

	"github.com/hashicorp/raft"
)

// loopWait is how long a heartbeat waits for raft's loop before the transport tries to answer
// it itself. Raft's loop takes longer than that only for a write.
const loopWait = 10 * time.Millisecond

// SetHeartbeatHandler ignores the handler, which would change raft's state while raft's loop
// runs (raft#695).
func (t *Transport) SetHeartbeatHandler(handle func(raft.RPC)) {
}

// Consumer returns the requests of other servers, for raft's loop.
func (t *Transport) Consumer() <-chan raft.RPC { return t.requests }

// forwardRequests passes all requests that are not heartbeats to raft's loop.
func (t *Transport) forwardRequests() {
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			t.deliverToRaft(rpc)
		case <-t.closed:
			return
		}
	}
}

// deliverToRaft waits until raft's loop reads a request. If the transport is closed first, it drops the
// request, since nobody waits for the answer any more.
func (t *Transport) deliverToRaft(rpc raft.RPC) {
	select {
	case t.requests <- rpc:
	case <-t.closed:
	}
}

// handleHeartbeat passes a heartbeat to raft's loop, like any other request. The loop may be busy,
// because the disk is slow or a snapshot is being installed. In that case, if this server already
// follows the sender, the transport answers the heartbeat itself. Otherwise a single slow write on the
// followers would end the leadership.
func (t *Transport) handleHeartbeat(rpc raft.RPC) {
	wait := time.NewTimer(loopWait)
	defer wait.Stop()
	select {
	case t.requests <- rpc:
		return
	case <-t.closed:
		return
	case <-wait.C:
	}
	if req, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && t.followsSender(req) {
		rpc.Respond(&raft.AppendEntriesResponse{
			ProtocolVersion: raft.ProtocolVersionMax,
			Term:            req.Term, LastLog: t.raft.Load().LastIndex(), Success: true,
		}, nil)
		return
	}
	t.deliverToRaft(rpc)
}

// followsSender reports whether this server follows the sender of a heartbeat in the heartbeat's term.
// It changes nothing. Comparing the term is enough, since raft enters a newer term before it votes in
// it.
func (t *Transport) followsSender(req *raft.AppendEntriesRequest) bool {
	r := t.raft.Load()
	if r == nil || r.State() != raft.Follower {
		return false
	}
	_, leader := r.LeaderWithID()
	return leader == raft.ServerID(req.ID) && r.CurrentTerm() == req.Term
}
