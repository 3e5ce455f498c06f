package agent

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// A new session begins with all orders. To save traffic, the node's hello lists the digests of the
// orders that it has carried out, and the leader only says which of them still apply.

// runningOrderDigests returns the digests of the orders whose runs are up.
func (t *table) runningOrderDigests() (digests []uint64) {
	for _, e := range t.children {
		for i := range e.child.orders {
			o := &e.child.orders[i]
			if l := e.findLife(o.epoch); o.digest != 0 && !o.halt && l != nil && l.phase == up {
				digests = append(digests, o.digest)
			}
		}
	}
	slices.Sort(digests)
	return digests
}

// ordersWithDigests returns the orders that have these digests, and whether any of them is exclusive.
func (t *table) ordersWithDigests(digests []uint64) (refs []tree.Ref, exclusive bool) {
	if len(digests) == 0 {
		return nil, false
	}
	slices.Sort(digests)
	for _, e := range t.children {
		for i := range e.child.orders {
			o := &e.child.orders[i]
			if _, kept := slices.BinarySearch(digests, o.digest); kept {
				refs = append(refs, tree.Ref{Path: e.path, Epoch: o.epoch})
				exclusive = exclusive || o.exclusive
			}
		}
	}
	return refs, exclusive
}
