package cluster

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/tree/message"
)

// CommitTimes returns a histogram of the time from a command's arrival in the leader's loop to its
// commit, for the terms in which this node led.
func (n *Node) CommitTimes() *metrics.Histogram { return &n.commitTimes }

// stateLimits maps the id of a refusal by the state machine to the metric for that limit. The state
// machine is pure, so it cannot count refusals itself.
var stateLimits = map[string]*metrics.Limit{
	"node.many": metrics.LimitNodes, "cluster.trees": metrics.LimitTrees, "cluster.children": metrics.LimitChildren,
	"node.instances": metrics.LimitEachNode, "node.children": metrics.LimitEachNode,
	"secret.many": metrics.LimitSecrets, "access.many": metrics.LimitGrants, "worker.tokens": metrics.LimitWorkerTokens,
}

func (n *Node) recordCommitMetrics(p *proposal, r *fsm.Result) {
	n.commitTimes.Observe(time.Since(p.at))
	if refusal, is := r.Err.(*message.Error); is {
		if limit := stateLimits[refusal.Text.ID()]; limit != nil {
			limit.Reached()
		}
	}
}

// ObserveLogWrites registers f to be called with the duration of each write to this node's raft log,
// including the sync. Raft waits for f to return. A later call replaces f.
func (n *Node) ObserveLogWrites(f func(took time.Duration)) { n.cfg.Store.ObserveWrites(f) }

// LogWritten returns how often this node has synced its raft log since it started, and how many bytes it
// has written to the log.
func (n *Node) LogWritten() (syncs, bytes uint64) { return n.cfg.Store.Written() }

// Stats returns raft's own counters, for people to read.
func (n *Node) Stats() map[string]string { return n.raft.Stats() }
