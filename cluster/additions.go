package cluster

import (
	"slices"
	"time"
)

// This file delays the answer to an addition of named instances until the relays of all nodes have their addresses, so that
// a client on any node can connect at once. The addition is committed already, so the answer is the same after any delay.

const (
	// maxAdditionDelay is how long a node that does not answer can delay additions.
	maxAdditionDelay = 2 * time.Second
	// namedIndexLevel is the level of the first version that sends link.PortsUp.NamedIndex.
	namedIndexLevel = 9
)

// heldAddition is an addition whose answer waits until the nodes serve a link.NamedInstances.Index.
type heldAddition struct {
	index  uint64
	since  time.Time
	answer func()
}

// nameDelivery has the last link.NamedInstances.Index that was sent to a node, and the last that its relay serves.
type nameDelivery struct {
	sent, served uint64
	// waitingSince is when the node fell behind, or last made progress.
	waitingSince time.Time
}

// noteSent records the index of an update, which is 0 if the update adds no instance.
func (d *nameDelivery) noteSent(index uint64) {
	if index == 0 {
		return
	}
	if d.served >= d.sent {
		d.waitingSince = time.Now()
	}
	d.sent = index
}

func (d *nameDelivery) noteServed(index uint64) {
	if index != d.served {
		d.served, d.waitingSince = index, time.Now()
	}
}

// holdAddition makes answerServedAdditions call answer. The addresses of the instances must have been sent.
func (l *leader) holdAddition(answer func()) {
	l.additions = append(l.additions, heldAddition{l.ports.named.index, time.Now(), answer})
}

// answerServedAdditions answers the additions that no longer wait for a node.
func (l *leader) answerServedAdditions() {
	done := 0
	for _, a := range l.additions {
		if time.Since(a.since) < maxAdditionDelay && l.awaitsNames(a.index) {
			break
		}
		a.answer()
		done++
	}
	l.additions = slices.Delete(l.additions, 0, done)
}

// answerAllAdditions is for the end of the term.
func (l *leader) answerAllAdditions() {
	for _, a := range l.additions {
		a.answer()
	}
	l.additions = nil
}

// awaitsNames reports whether a node is expected to serve an index soon. A node that has been behind for maxAdditionDelay is
// not, so it delays no further additions until it catches up. After an election, the nodes get that long to connect.
func (l *leader) awaitsNames(index uint64) bool {
	for id, c := range l.contacts { // order-free: any of them
		switch {
		case c.names.served >= index:
		case c.session == nil || !c.admitted:
			if !c.refused && time.Since(l.began) < maxAdditionDelay {
				return true
			}
		case c.level < namedIndexLevel, l.ports.gates[id] == "": // an embedded node has no relay
		case time.Since(c.names.waitingSince) < maxAdditionDelay:
			return true
		}
	}
	return false
}
