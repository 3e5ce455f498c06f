package cluster

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/tree/message"
)

// CommitTimes has how long commands took from the leader's loop to their commit, while this node led.
func (n *Node) CommitTimes() *metrics.Histogram { return &n.commitTimes }

// stateLimits are the limits of the state, by the message with which it refuses. Being pure, it cannot count them.
var stateLimits = map[string]*metrics.Limit{
	"node.many": metrics.LimitNodes, "cluster.trees": metrics.LimitTrees, "cluster.children": metrics.LimitChildren,
	"node.instances": metrics.LimitEachNode, "node.children": metrics.LimitEachNode,
	"secret.many": metrics.LimitSecrets, "access.many": metrics.LimitGrants, "worker.tokens": metrics.LimitWorkerTokens,
}

func (n *Node) countCommit(p *proposal, r *fsm.Result) {
	n.commitTimes.Observe(time.Since(p.at))
	if refusal, is := r.Err.(*message.Error); is {
		if limit := stateLimits[refusal.Text.ID()]; limit != nil {
			limit.Reached()
		}
	}
}
