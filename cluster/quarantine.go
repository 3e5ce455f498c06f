package cluster

import (
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
)

// longestLease returns how long after its last renewal any node in the state may still run exclusive
// children: W of the slowest profile in use. All nodes of a cluster have the same profile, so this also
// covers nodes that exist only in the discarded state.
func longestLease(v fsm.View) (wait time.Duration) {
	for _, n := range v.Nodes() {
		wait = max(wait, decide.TimesOf(gossip.Profile(n.Profile)).W())
	}
	if wait == 0 { // the log ends before its first node was added, but nodes may have been running
		wait = decide.TimesOf(gossip.LAN).W()
	}
	return wait
}

// inQuarantine reports whether lease renewals are suspended. During a quarantine, nodes may still run
// exclusive children that were started in the time that a restore discards.
func (l *leader) inQuarantine(v fsm.View) bool {
	return l.n.restoring.Load() > 0 || l.clusterTime() < v.Quarantine()
}
