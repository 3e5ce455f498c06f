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
// that comes back. And while nodes are coming back, not even Times.Unreachable makes another node lost. Only the first return of
// each node counts, so a node that keeps coming and going cannot hold the brake.
//
// Leases expire regardless of the brake, so it does not delay the failover of exclusive children.

// brake lives in the leader's memory only. Its times are cluster times, and the zero value is off.
type brake struct {
	// hasReturned has an entry for each node that has been silent while the brake was on. It is nil if the brake is off.
	hasReturned map[string]bool
	// since and lastMany are the first and the last time at which many nodes were silent.
	since, lastMany time.Duration
	lastReturn      time.Duration // 0 until a node has come back
}

func (b *brake) isOn() bool { return b.hasReturned != nil }

// holdsLoss reports whether it is too early to declare a silent node lost.
func (b *brake) holdsLoss(t Times, s Seen, now time.Duration) bool {
	areReturning := b.lastReturn != 0 && now < b.lastReturn+2*t.Hush() // that is the longest dial of a worker node
	return b.isOn() && !s.Refused && (s.withoutContact() < t.Unreachable || areReturning)
}

// update turns the brake on or off.
func (b *brake) update(t Times, v fsm.View, in inputs) {
	var silent []string
	all := 0
	for _, n := range v.Roster().All() {
		if n.State != fsm.NodeAlive || n.Paused != nil { // a paused node is expected to be unreachable
			continue
		}
		all++
		// Nodes that fall silent together were last heard at different times. So they count before any of them can be suspect.
		switch s := in.seen[n.ID]; {
		case s.Bye || s.Refused:
		case s.withoutContact() >= t.Hush()/2:
			silent = append(silent, n.ID)
		default:
			b.noteContact(n.ID, in.now)
		}
	}
	switch {
	case areMany(len(silent), all):
		b.noteMany(silent, in.now)
	case len(silent) == 0 || in.now >= max(b.lastMany, b.lastReturn)+b.lastMany-b.since:
		*b = brake{}
	}
}

// noteMany turns the brake on, or keeps it on.
func (b *brake) noteMany(silent []string, now time.Duration) {
	if !b.isOn() {
		b.hasReturned, b.since = make(map[string]bool), now
	}
	b.lastMany = now
	for _, id := range silent {
		if _, isListed := b.hasReturned[id]; !isListed {
			b.hasReturned[id] = false
		}
	}
}

// noteContact notes that a node answers.
func (b *brake) noteContact(id string, now time.Duration) {
	if hasReturned, wasSilent := b.hasReturned[id]; wasSilent && !hasReturned {
		b.hasReturned[id], b.lastReturn = true, now
	}
}

// areMany reports whether some nodes are more than a third of all nodes, and at least two.
func areMany(some, all int) bool { return some >= 2 && 3*some > all }
