package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/selfware/selfware/tree"
)

// This file adds children to a running supervisor and removes them. library_edits.go is the core's part.

// Add makes c the last child of the supervisor at the path parent, and starts it. The outermost supervisor
// is "". Add does not wait until the child is up; Ready does. No sibling restarts, and no restart window changes.
//
// From then on the child is like one that was added to the Builder. It stays until Remove, even if it has
// finished or its supervisor restarts. But the Supervisor is unchanged, so its next Start is without the child.
//
// Add returns ErrUnknown if nothing is at parent. It returns ErrRefused if the id is taken, or if parent is not
// a supervisor, is being removed, or has stopped, failed or finished. It returns ErrStopped if the outermost
// supervisor has ended or is about to end, and the error of Build for an invalid child.
//
// Add and Remove take time in proportion to the size of the whole tree.
func (h *Handle) Add(parent string, c Child) error {
	err := ErrStopped
	h.runInLoop(func() { err = h.loop.addChild(cmp.Or(parent, h.Name()), c) })
	return err
}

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
	var r removal
	err := ErrStopped
	h.runInLoop(func() { r, err = h.loop.beginRemoval(path) })
	if err != nil {
		return err
	}
	select {
	case <-r.done:
		return nil
	case <-ctx.Done():
	}
	why := ctx.Err()
	h.readInLoop(func() {
		if slices.Contains(h.loop.edits.removals, r) {
			err = fmt.Errorf("%s is still stopping, and is removed when it has returned: %w", r.node.path, why)
		}
	})
	return err
}

// The authors of the decisions that follow from Add and Remove.
const (
	addedBy   = "Handle.Add"
	removedBy = "Handle.Remove"
)

// localEdits is the state of an event loop for adding and removing children.
type localEdits struct {
	// mu is locked while the loop changes the shape of the tree, since other goroutines look up paths.
	mu sync.RWMutex
	// hasFullSpec is set by the first edit. Until then, the spec of the tree leaves out children (local_spec.go).
	hasFullSpec bool
	// removals are under way, oldest first. So a child comes before any supervisor above it.
	removals []removal
}

// removal is a child that leaves the tree once its goroutines have returned. Then done is closed.
type removal struct {
	node *node
	done chan struct{}
}

// countUnsettled returns how much the children that are being removed add to node.unsettled of the root.
func (e *localEdits) countUnsettled() (count int) {
	for _, r := range e.removals {
		if !r.node.parent.retired { // otherwise the removal of its supervisor includes it
			count += r.node.unsettled
		}
	}
	return count
}

// findForEdit returns the node at a path that was passed to Add or Remove.
func (l *eventLoop) findForEdit(path string) (*node, error) {
	if l.closing {
		return nil, ErrStopped
	}
	return l.tree.findNode(l.fullPath(path))
}

// newEdit returns an Edit with the whole current spec.
func (l *eventLoop) newEdit(by string) tree.Edit {
	if l.edits.hasFullSpec {
		return tree.Edit{Spec: l.tree.spec, By: by}
	}
	return tree.Edit{Spec: l.sup.Spec(), By: by}
}

// childrenIn returns the part of l.children that belongs to n and everything below it.
func (l *eventLoop) childrenIn(n *node) []*localChild { return l.children[n.ord:n.ordAfterSubtree()] }

func (l *eventLoop) addChild(parent string, c Child) error {
	s, err := l.findForEdit(parent)
	if err != nil {
		return err
	}
	if err := l.checkPlaceForChild(s, c); err != nil {
		return err
	}
	built := Supervisor{spec: tree.Spec{Name: s.path}} // collects the spec, the workers and the listeners of c
	if err := built.addChild(c); err != nil {
		return err
	}
	listeners := l.log.listeners
	l.log.addListeners(s.path, built.listeners) // first, so that they get the decisions to start
	l.setVerbosity(false)

	l.edits.mu.Lock()
	defer l.edits.mu.Unlock()
	ds, err := l.stepTree(&addInput{l.newEdit(addedBy), s.path, built.spec.Children[0]})
	if err != nil {
		l.log.listeners = listeners
		return err
	}
	n := s.children[len(s.children)-1]
	l.children = slices.Insert(l.children, n.ord, newLocalChildren(n, built.workers)...)
	l.edits.hasFullSpec = true
	l.warnAboutChild(s.path, &built.spec.Children[0])
	l.warnAboutGraces(l.childrenIn(n))
	l.logNormalDecisions(ds)
	return nil
}

// checkPlaceForChild returns an error if c cannot become a child of s.
func (l *eventLoop) checkPlaceForChild(s *node, c Child) error {
	path := s.path + "/" + c.ID
	switch taken := l.tree.byPath[path]; {
	case s.isWorker() || s.spec != nil && s.spec.Many():
		return fmt.Errorf("%w: cannot add %s: %s is not a supervisor", tree.ErrRefused, path, s.path)
	case taken != nil && taken.retired:
		return fmt.Errorf("%w: cannot add %s: its id is taken until the removed child has returned", tree.ErrRefused, path)
	case taken != nil:
		return fmt.Errorf("%w: cannot add %s: its id is taken; remove that child first", tree.ErrRefused, path)
	case s.policy.MaxSeconds < minDuration && c.MaxRestarts != nil && *c.MaxRestarts > 0:
		return durationTooShortError(s.path, "MaxSeconds", s.policy.MaxSeconds)
	}
	return nil
}

// beginRemoval stops the child at path for good. If a removal already includes the child, it returns that removal.
func (l *eventLoop) beginRemoval(path string) (removal, error) {
	n, err := l.findForEdit(path)
	switch {
	case err != nil:
		return removal{}, err
	case n.parent == nil:
		return removal{}, fmt.Errorf("%w: cannot remove %s: it is the outermost supervisor; use Handle.Stop", tree.ErrRefused, n.path)
	case n.instanceParentPath() != "":
		return removal{}, fmt.Errorf("%w: cannot remove %s: it is a replica; remove %s as a whole", tree.ErrRefused, n.path, n.parent.path)
	case n.retired:
		i := slices.IndexFunc(l.edits.removals, func(r removal) bool { return n.isAtOrBelow(r.node.path) })
		return l.edits.removals[i], nil
	}
	l.origin = inputOrigin{why: "asked by " + removedBy}
	l.mustStep(retireInput{tree.Stop{Path: n.path, By: removedBy}})
	r := removal{n, make(chan struct{})}
	l.edits.removals = append(l.edits.removals, r)
	return r, nil
}

// finishRemovals drops the removed children whose goroutines have all returned.
func (l *eventLoop) finishRemovals() {
	waiting := l.edits.removals[:0]
	for _, r := range l.edits.removals {
		if r.node.ending > 0 || slices.ContainsFunc(l.childrenIn(r.node), (*localChild).hasGoroutine) {
			waiting = append(waiting, r)
			continue
		}
		l.dropChild(r.node)
		l.carryOutOrders()
		close(r.done)
	}
	clear(l.edits.removals[len(waiting):])
	l.edits.removals = waiting
}

func (l *eventLoop) dropChild(n *node) {
	l.edits.mu.Lock()
	defer l.edits.mu.Unlock()
	l.children = slices.Delete(l.children, n.ord, n.ordAfterSubtree())
	l.mustStep(&dropInput{l.newEdit(removedBy), n.path})
	l.edits.hasFullSpec = true
	l.log.removeListeners(n.path)
}
