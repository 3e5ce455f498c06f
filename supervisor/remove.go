package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
)

// This file removes children from a running supervisor. core/library_edits.go is the core's part.

// Remove stops a child for good, and waits until it has left the tree. That happens when its component has
// returned or, for a supervisor or replicas, all its components. Until then its id stays taken, however long
// that takes. No sibling restarts, no restart window changes, and no automatic shutdown follows.
//
// If ctx ends first, Remove returns an error that wraps the error of ctx, and the removal continues. So pass a
// cancelled context in order not to wait. A component that removes itself, or a supervisor above itself, can
// pass its own context; with a context that never ends it would wait for itself forever.
//
// Remove returns ErrUnknown if there is no such child, ErrRefused for the outermost supervisor and for a single
// replica, and ErrStopped if the supervisor has ended or is about to end.
func (h *Handle) Remove(ctx context.Context, path string) error {
	call := h.loop.edits.shared.take()
	defer h.loop.edits.shared.release(call)
	call.path = path
	return call.runAndWait(ctx, call.remove)
}

// removal is a child that leaves the tree once its goroutines have returned.
type removal struct {
	node  *core.Child
	by    string
	index uint64      // of the input that began it, so a child comes before any supervisor above it
	calls []*editCall // that wait for it
}

// removals are the removals that are under way in an event loop.
type removals struct {
	byNode map[*core.Child]*removal
	// mayBeOver lists the removals that finishRemovals must look at, so that it need not look at all of them.
	mayBeOver []*removal
}

// recheck makes finishRemovals look at the removal of n, if there is one and nothing at or below n is stopping.
func (all *removals) recheck(n *core.Child) {
	if !n.IsRetired() || n.IsStopping() {
		return
	}
	if r := all.byNode[n]; r != nil {
		all.mayBeOver = append(all.mayBeOver, r)
	}
}

// onRemoveCall makes the call wait for the removal of its child, or answers it with an error.
func (l *eventLoop) onRemoveCall(call *editCall) {
	switch n, err := l.findForEdit(call.path); {
	case err != nil:
		call.answer(err)
	case n.Parent() == nil:
		call.answer(fmt.Errorf("%w: cannot remove %s: it is the outermost supervisor; use Handle.Stop", ErrRefused, n.Path()))
	case n.IsReplica():
		call.answer(fmt.Errorf("%w: cannot remove %s: it is a replica; remove %s as a whole", ErrRefused, n.Path(), n.Parent().Path()))
	default:
		call.awaited = l.beginRemoval(n, removedBy)
		call.awaited.calls = append(call.awaited.calls, call)
	}
}

// beginRemoval stops n for good. If a removal already includes n, it returns that removal.
func (l *eventLoop) beginRemoval(n *core.Child, by string) *removal {
	for x := n; x.IsRetired(); x = x.Parent() {
		if r := l.removals.byNode[x]; r != nil {
			return r
		}
	}
	l.origin = inputOrigin{why: "asked by " + by}
	l.mustStep(core.LocalRetire{Path: n.Path(), By: by})
	r := &removal{node: n, by: by, index: l.index}
	if l.removals.byNode == nil {
		l.removals.byNode = make(map[*core.Child]*removal)
	}
	l.removals.byNode[n] = r
	l.removals.recheck(n)
	return r
}

// autoRemoveIfEnded removes a child with AutoRemove whose run has ended, or will not begin. It must be called before
// the orders for c are carried out, since the tree may have ordered another run.
func (l *eventLoop) autoRemoveIfEnded(c *localChild) {
	n := c.node
	if !c.autoRemove || n.IsRetired() || c.life != nil && c.life.isCurrent() {
		return
	}
	switch {
	case n.IsStillNeeded():
	case c.life == nil && n.IsSettled():
		l.dropChild(n, autoRemovedBy)
	default:
		l.beginRemoval(n, autoRemovedBy)
	}
}

// finishRemovals drops the removed children whose goroutines have all returned, the oldest removal first.
func (l *eventLoop) finishRemovals() {
	all := &l.removals
	slices.SortFunc(all.mayBeOver, func(a, b *removal) int { return cmp.Compare(a.index, b.index) })
	for i := 0; i < len(all.mayBeOver); i++ { // the list may grow meanwhile, but only while children are dropped
		r := all.mayBeOver[i]
		if all.byNode[r.node] != r || l.hasStuckComponent(r.node) {
			continue
		}
		delete(all.byNode, r.node)
		l.dropChild(r.node, r.by)
		l.carryOutOrders()
		for _, call := range r.calls {
			call.answer(nil)
		}
	}
	clear(all.mayBeOver)
	all.mayBeOver = all.mayBeOver[:0]
}

// hasStuckComponent reports whether a goroutine still runs at or below n, which the tree counts as stopped.
func (l *eventLoop) hasStuckComponent(n *core.Child) (found bool) {
	if l.stuckCount > 0 {
		n.Walk(func(x *core.Child) { found = found || l.children[x.Slot()].hasGoroutine() })
	}
	return found
}

// dropChild takes n out of the tree. No goroutine may be left at or below n.
func (l *eventLoop) dropChild(n *core.Child, by string) {
	l.edits.mu.Lock()
	defer l.edits.mu.Unlock()
	n.Walk(func(x *core.Child) { l.children[x.Slot()] = nil })
	l.edits.drop = core.LocalDrop{Path: n.Path(), By: by}
	l.mustStep(&l.edits.drop)
	if !n.IsWorker() {
		l.log.removeListeners(n.Path())
	}
}
