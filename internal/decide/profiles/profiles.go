package profiles

import (
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

// Base returns cloud for a profile that has the lease of cloud, and otherwise p. Nodes with the same base may be in one cluster.
func Base(p gossip.Profile) gossip.Profile {
	if decide.TimesOf(p).W() == decide.TimesOf(gossip.Cloud).W() {
		return gossip.Cloud
	}
	return p
}

// Hold returns the default of tree.Port.Hold. It outlasts the failover of an exclusive child.
func Hold(t decide.Times) time.Duration {
	const short, long = 15 * time.Second, 45 * time.Second
	if t.W() < short {
		return short
	}
	return long
}

// DetourTime is how long a relay may take to give up on a node that does not answer: 2 s for the answer to a new connection, and
// 0.4 s for a ping. Its clients wait for that long even if another instance serves.
const DetourTime = 2400 * time.Millisecond

// InheritedSilence returns how much of the time without a leader counts as the silence of the previous leader. It always
// leaves that node time to open a session. If the time was longer than an election, the fault was not only that node's, and
// nothing counts.
func InheritedSilence(t decide.Times, leaderless time.Duration) time.Duration {
	if leaderless > t.Alone {
		return 0
	}
	return min(max(leaderless, 0), t.Silence-t.Hush()/2)
}
