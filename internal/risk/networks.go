package risk

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree/netreach"
)

// This file finds the containers that lose the protection of their networks. Naming another network in a worker is not a
// risk by itself, because reaching its containers is the purpose of that change.

// addOpenedNetworks lists a container that begins to reach the outside, and a worker that others begin to reach because it
// names no networks any more.
func (l *comparer) addOpenedNetworks(name string) {
	old, now := l.runningWorker(name), l.after[name]
	if old == nil || len(l.Running.Networks) == 0 {
		return
	}
	was, is := netreach.MembershipOf(&l.Running, old), netreach.MembershipOf(&l.Next, now)
	if was.IsInternal && !is.IsInternal {
		l.risks.AddHarmful(NetworkOpened, name+" begins to reach the outside", "keep it only on `networks` with `internal: true`")
	}
	if len(old.Networks) == 0 || len(now.Networks) > 0 {
		return
	}
	for _, other := range slices.Sorted(maps.Keys(l.after)) {
		running := l.runningWorker(other)
		wasApart := running != nil && !was.SharesNetworkWith(netreach.MembershipOf(&l.Running, running))
		if other != name && wasApart && is.SharesNetworkWith(netreach.MembershipOf(&l.Next, l.after[other])) {
			l.risks.AddHarmful(NetworkOpened, name+" loses its networks, so it and "+other+" begin to reach each other", "keep the `networks` of "+name)
			return
		}
	}
}
