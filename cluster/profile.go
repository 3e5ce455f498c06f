package cluster

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
)

// An operator changes the profile by editing the settings of each node, in any order. So a node may hold a lease that is
// longer than the leader's. The proof in lease.go still holds, because the state knows each node's profile:
//
//   - A node gets a lease only if the state has its profile (grantRenewal). A restore keeps the current profiles.
//   - The leader waits for the longer of its own W and the W of that profile (leaseWait).
//   - The state gets a shorter profile only when no child depends on the longer lease (refuseIfLeaseIsLonger).
//   - Profiles with the same lease may be mixed, so a hello, and with it the state, has only the base profile: a node with
//     patient is recorded as cloud.

// recordedProfile returns the name of a profile in hellos and in the state.
func recordedProfile(name string) string { return string(profiles.Base(gossip.Profile(name))) }

// leaseWait returns how long after its last renewal a node may still run exclusive children. It is at least own.W.
func leaseWait(n *fsm.Node, own decide.Times) time.Duration {
	if n.Profile == "" {
		return own.W()
	}
	return max(own.W(), decide.TimesOf(gossip.Profile(n.Profile)).W())
}

// longestLease returns the longest leaseWait of the nodes that may have a lease.
func longestLease(v fsm.View, own decide.Times) time.Duration {
	wait := own.W()
	for _, n := range v.Roster().All() {
		if n.State != fsm.NodeGone || !n.Fenced {
			wait = max(wait, leaseWait(n, own))
		}
	}
	return wait
}

// checkOwnProfile is called when this leader has caught up with the log.
func (l *leader) checkOwnProfile(v fsm.View) {
	self := v.Roster().Node(l.n.cfg.Self.ID)
	if self != nil && self.Profile != recordedProfile(l.n.cfg.Self.Profile) && v.Clock() < v.Quarantine() { // a shorter profile may have set the quarantine
		l.leases.quarantineEnd = v.Clock() + l.n.times.W()
	}
}

// refuseIfLeaseIsLonger refuses an agent that has adopted exclusive children from an agent with a longer lease, until that
// lease has expired. It reports whether the node was refused.
func (l *leader) refuseIfLeaseIsLonger(s *session) (isRefused bool) {
	l.n.rep.m.View(func(v fsm.View) {
		n := v.Roster().Node(s.hello.Node.ID)
		isRefused = n != nil && leaseWait(n, l.n.times) > l.n.times.W() && len(s.hello.Lives) > 0 && v.Leased(n.ID) &&
			l.sinceBoot() < l.leases.expiresAt(n.ID, leaseWait(n, l.n.times))
	})
	if isRefused {
		s.updateOutbox(func(o *outbox) {
			o.refused = "its children still have the longer lease of its previous profile; it is admitted when that lease has expired"
		})
	}
	return isRefused
}
