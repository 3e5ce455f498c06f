package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file saves a Step from checking every child that waits for its order. Such a child is listed
// under one thing that blocks it, and is checked again when that blocker is gone. Only mayStart and
// mayStop decide, so it does no harm to check a child too early.

// orderQueue has the lives that wait for their order to start or to stop. releaseOrders empties it.
type orderQueue struct {
	// due has the children whose order may be due. Children that must wait for others are in
	// blocked. blockedEntries counts the entries there, some of which are outdated.
	due            []*node
	blocked        map[blocker][]*node
	blockedEntries int
	// stopping counts, per batch and subtree, the lives that are still stopping (see mayStart).
	stopping map[batch]int
}

// blocker is something that children wait for.
type blocker struct {
	kind  blockerKind
	batch // its epoch is set for byBatch only
}

type blockerKind uint8

const (
	byTree      blockerKind = iota // other trees, or the child's old form; see unblockAll
	byUnsettled                    // a sibling that is starting or stopping
	byEnding                       // a sibling that is stopping
	byBatch                        // the lives of a batch that are stopping
	byNextStep                     // something that is not tracked, so check again in the next Step
)

// blockOn lists n under a blocker. It always returns false, so that mayStart and mayStop can return its
// result.
func (oq *orderQueue) blockOn(n *node, kind blockerKind, b batch) bool {
	if oq.blocked == nil {
		oq.blocked = make(map[blocker][]*node)
	}
	oq.blocked[blocker{kind, b}] = append(oq.blocked[blocker{kind, b}], n)
	oq.blockedEntries++
	return false
}

// unblockWaiters makes releaseOrders check the children that waited for a blocker.
func (oq *orderQueue) unblockWaiters(kind blockerKind, b batch) {
	if oq.blockedEntries == 0 {
		return
	}
	for _, n := range oq.blocked[blocker{kind, b}] {
		oq.queueForOrder(n)
		oq.blockedEntries--
	}
	delete(oq.blocked, blocker{kind, b})
	if oq.blockedEntries == 0 {
		oq.blocked = nil // a map never shrinks
	}
}

// unblockAll makes releaseOrders check all blocked children. It is for rare changes: of the tree's
// shape, of other trees, or of the batch in which a supervisor started.
func (oq *orderQueue) unblockAll() {
	from := len(oq.due)
	for b := range oq.blocked { // order-free: sorted below
		oq.unblockWaiters(b.kind, b.batch)
	}
	slices.SortFunc(oq.due[from:], compareStartOrder)
}

// unsettledSiblingBefore returns an earlier sibling of n that is starting or stopping, or nil if there
// is none. It prefers the sibling right before n.
func (n *node) unsettledSiblingBefore() *node {
	s := n.parent
	if n.pos > 0 && s.children[n.pos-1].unsettled > 0 {
		return s.children[n.pos-1]
	}
	for ; s.unsettled > n.unsettled && s.firstUnready < n.pos; s.firstUnready++ {
		if c := s.children[s.firstUnready]; c.unsettled > 0 {
			return c
		}
	}
	return nil
}

// endingSiblingAfter returns a later sibling of n that is still stopping, or nil if there is none. It
// prefers the sibling right after n.
func (n *node) endingSiblingAfter() *node {
	s := n.parent
	if n.pos+1 < len(s.children) && s.children[n.pos+1].ending > 0 {
		return s.children[n.pos+1]
	}
	for ; s.ending > n.ending && s.lastEnding > n.pos; s.lastEnding-- {
		if c := s.children[s.lastEnding]; c.ending > 0 {
			return c
		}
	}
	return nil
}

// onCountersChanged is called after the counters of n have changed by the given amounts. It updates the
// search bounds of n's supervisor, and unblocks the siblings that waited for n.
func (oq *orderQueue) onCountersChanged(n *node, unsettled, ending int) {
	s := n.parent
	if s == nil || !s.strategy.Ordered() {
		return
	}
	if unsettled > 0 {
		s.firstUnready = min(s.firstUnready, n.pos)
	} else if n.unsettled == 0 {
		oq.unblockWaiters(byUnsettled, batch{under: n})
	}
	if ending > 0 {
		s.lastEnding = max(s.lastEnding, n.pos)
	} else if n.ending == 0 {
		oq.unblockWaiters(byEnding, batch{under: n})
	}
}

// awaitsOrder reports whether n should start or stop, but the order has not been given yet.
func (n *node) awaitsOrder() bool {
	l := &n.life
	return l.Phase == tree.PhaseStarting && !l.Released || l.Phase == tree.PhaseStopping && !l.Halted
}

// queueForOrder adds n to the queue that releaseOrders checks, if n's order has not been given yet.
func (oq *orderQueue) queueForOrder(n *node) {
	if !n.inOrderQueue && n.awaitsOrder() {
		n.inOrderQueue = true
		oq.due = append(oq.due, n)
	}
}

// addToBatchCount adds delta to oq.stopping for each supervisor above n, if the life l is stopping.
func (oq *orderQueue) addToBatchCount(n *node, l *life, delta int) {
	if l.Phase != tree.PhaseStopping {
		return
	}
	for x := n.parent; x != nil; x = x.parent {
		b := batch{x, l.Next}
		oq.stopping[b] += delta
		if oq.stopping[b] == 0 {
			delete(oq.stopping, b)
			oq.unblockWaiters(byBatch, b)
		}
	}
}
