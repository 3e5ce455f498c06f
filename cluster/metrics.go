package cluster

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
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
