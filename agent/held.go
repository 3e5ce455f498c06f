package agent

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// A new session begins with all orders. Those that the node has carried out, it names in its hello, and the
// leader only says which of them still hold.

// held returns the digests of the orders whose runs are up.
func (t *table) held() (digests []uint64) {
	for _, e := range t.children {
		for i := range e.child.orders {
			o := &e.child.orders[i]
			if l := e.life(o.epoch); o.digest != 0 && !o.halt && l != nil && l.phase == up {
				digests = append(digests, o.digest)
			}
		}
	}
	slices.Sort(digests)
	return digests
}

// kept returns the orders with these digests, and whether any is exclusive.
func (t *table) kept(digests []uint64) (refs []tree.Ref, exclusive bool) {
	if len(digests) == 0 {
		return nil, false
	}
	slices.Sort(digests)
	for _, e := range t.children {
		for i := range e.child.orders {
			o := &e.child.orders[i]
			if _, kept := slices.BinarySearch(digests, o.digest); kept {
				refs, exclusive = append(refs, tree.Ref{Path: e.path, Epoch: o.epoch}), exclusive || o.exclusive
			}
		}
	}
	return refs, exclusive
}
