package decide

import (
	"time"

	"github.com/selfware/selfware/fsm"
)

// If many nodes fall silent together, the leader or the network is a likelier cause than all those nodes. After an election,
// for example, a thousand nodes need a while to open their sessions. The brake is on during such a silence. No node then becomes
// suspect, and a node is lost only if its agent is certainly gone, or after Times.Unreachable.
//
// Nodes that fell silent together come back one by one, and the last ones are no more likely to be dead than the first. So once
// there are no longer many, the brake stays on for as long again, or until all are back. That time starts again with each node
// that comes back.
//
// Leases expire regardless of the brake, so it does not delay the failover of exclusive children.

// brake lives in the leader's memory only. Its times are cluster times, and the zero value is off.
type brake struct {
	isOn         bool
	since, until time.Duration
	lasted       time.Duration // how long many nodes were silent
	fewest       int           // the lowest number of silent nodes since then
}

// update turns the brake on or off.
func (b *brake) update(t Times, v fsm.View, in inputs) {
	silent, all := 0, 0
	for _, n := range v.Roster().All() {
		if n.State != fsm.NodeAlive || n.Paused != nil { // a paused node is expected to be unreachable
			continue
		}
		all++
		// Nodes that fall silent together were last heard at different times. So they count before any of them can be suspect.
		s := in.seen[n.ID]
		silent += boolToInt(s.withoutContact() >= t.Hush()/2 && !s.Bye && !s.Refused)
	}
	switch {
	case areMany(silent, all):
		if !b.isOn {
			b.isOn, b.since = true, in.now
		}
		b.lasted, b.fewest = in.now-b.since, silent
		b.until = in.now + b.lasted
	case silent == 0 || in.now >= b.until:
		*b = brake{}
	case silent < b.fewest:
		b.fewest, b.until = silent, in.now+b.lasted
	}
}

// areMany reports whether some nodes are more than a third of all nodes, and at least two.
func areMany(some, all int) bool { return some >= 2 && 3*some > all }
