package raftnet

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// pollEvery is how often waitForAnswer checks whether it still has to wait.
const pollEvery = 100 * time.Millisecond

// Serve gives the transport the raft instance that uses it. Until then the transport returns every error
// at once.
func (t *Transport) Serve(r *raft.Raft) { t.raft.Store(r) }

// waitForAnswer waits until the server answers any request, even a heartbeat. It returns at once if the
// server has answered a request that was sent after sent. Sending entries again is pointless before
// that.
//
// Raft doubles its pause after each failure, up to 10 s, and only a success ends that. So an
// absence must count as a single failure, however long it lasts. The function also returns when
// raft no longer replicates to the server.
func (t *Transport) waitForAnswer(id raft.ServerID, term uint64, sent time.Time) {
	back := t.followers.answeredSince(id, sent)
	look := time.NewTicker(pollEvery)
	defer look.Stop()
	for t.isReplicatingTo(id, term) {
		select {
		case <-back:
			return
		case <-look.C:
		case <-t.closed:
			return
		}
	}
}

// isReplicatingTo reports whether this server leads in term and the server id is in raft's
// configuration.
func (t *Transport) isReplicatingTo(id raft.ServerID, term uint64) bool {
	r := t.raft.Load()
	return r != nil && r.State() == raft.Leader && r.CurrentTerm() == term &&
		slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == id })
}
