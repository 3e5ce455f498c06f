package supervisor

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file keeps a Step from looking at every child that waits for its order. Such a child is
// filed under one thing that blocks it, and is checked again when that is over. mayStart and mayStop
// alone decide: to check a child too early does no harm.

// blocker is something that children wait for.
type blocker struct {
	kind  blockerKind
	batch // its epoch is set for byBatch only
}

type blockerKind uint8

const (
	byTree      blockerKind = iota // other trees, or a former form; see unblockAll
	byUnsettled                    // a sibling that starts or stops
	byEnding                       // a sibling that stops
	byBatch                        // the lives of a batch that are ending
	byNextStep                     // nothing that announces its end
)

// block files n under a blocker. It returns false, as the answer of mayStart or mayStop.
func (t *Tree) block(n *node, kind blockerKind, b batch) bool {
	if t.blocked == nil {
		t.blocked = make(map[blocker][]*node)
	}
	t.blocked[blocker{kind, b}] = append(t.blocked[blocker{kind, b}], n)
	t.filed++
	return false
}

// unblock makes release check those that have waited for a blocker.
func (t *Tree) unblock(kind blockerKind, b batch) {
	if t.filed == 0 {
		return
	}
	for _, n := range t.blocked[blocker{kind, b}] {
		t.wait(n)
		t.filed--
	}
	if delete(t.blocked, blocker{kind, b}); t.filed == 0 {
		t.blocked = nil // a map never shrinks
	}
}

// unblockAll makes release check all that wait. It is for rare changes: of the shape, of other trees,
// or of the batch in which a supervisor began.
func (t *Tree) unblockAll() {
	from := len(t.waiting)
	for b := range t.blocked { // order-free: sorted below
		t.unblock(b.kind, b.batch)
	}
	slices.SortFunc(t.waiting[from:], byOrd)
}

// unsettledBefore returns a sibling before n that is unsettled, if it can the next; nil if none is.
func (n *node) unsettledBefore() *node {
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

// endingAfter returns a sibling after n that is still ending, if it can the next; nil if none is.
func (n *node) endingAfter() *node {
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

// followCount is called when the counters of n have changed by so much.
func (t *Tree) followCount(n *node, unsettled, ending int) {
	s := n.parent
	if s == nil || !s.strategy.Ordered() {
		return
	}
	if unsettled > 0 {
		s.firstUnready = min(s.firstUnready, n.pos)
	} else if n.unsettled == 0 {
		t.unblock(byUnsettled, batch{under: n})
	}
	if ending > 0 {
		s.lastEnding = max(s.lastEnding, n.pos)
	} else if n.ending == 0 {
		t.unblock(byEnding, batch{under: n})
	}
}

// waits reports whether the order to start or to stop n is yet to be given.
func (n *node) waits() bool {
	l := &n.life
	return l.Phase == tree.PhaseStarting && !l.Released || l.Phase == tree.PhaseStopping && !l.Halted
}
