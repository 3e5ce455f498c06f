package brokenlink

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
)

// Affects reports whether n is lost, although gossip shows that it runs. n may be nil. gossiping holds the ids of the nodes
// that gossip considers alive, and now is the cluster time.
func Affects(n *fsm.Node, gossiping map[string]bool, now time.Duration) bool {
	if n == nil || n.State != fsm.NodeDown || n.Succeeded || !gossiping[n.ID] {
		return false
	}
	// The leader notices a killed agent before gossip does.
	return textutil.IsStoredReasonNoSession(n.Reason) || now-n.Since > gossip.Timing(gossip.Profile(n.Profile)).Detect
}
