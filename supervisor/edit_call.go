package supervisor

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
)

// This file passes the calls of Handle.Add and Handle.Remove to the event loop. Handle.runInLoop could do that too. But
// a server makes such calls for each connection, and allocating a call or waking its caller twice costs about as
// much as the edit itself.

// editCall is a call of Handle.Add or Handle.Remove. It gets exactly one answer, unless the event loop ends first.
type editCall struct {
	handle *Handle
	path   string // of the parent for Add, and of the child for Remove
	child  Child  // for Add
	// add and remove carry out the call in the event loop.
	add, remove func()
	awaited     *removal   // set while a call of Remove waits
	answers     chan error // has capacity 1
}

func newEditCall(h *Handle) *editCall {
	c := &editCall{handle: h, answers: make(chan error, 1)}
	c.add = func() { c.answer(h.loop.addChild(c.path, c.child)) }
	c.remove = func() { h.loop.onRemoveCall(c) }
	return c
}

// sharedEditCall is an editCall that the callers of a Handle reuse, one at a time.
type sharedEditCall struct {
	call    *editCall
	isInUse atomic.Bool
}

// take returns the shared call, or a new call if another goroutine uses that. Pass the result to release.
func (s *sharedEditCall) take() *editCall {
	if s.isInUse.CompareAndSwap(false, true) {
		return s.call
	}
	return newEditCall(s.call.handle)
}

func (s *sharedEditCall) release(c *editCall) {
	if c == s.call {
		c.child = Child{} // do not keep the component in memory
		s.isInUse.Store(false)
	}
}

// runAndWait makes the event loop call do, which is c.add or c.remove, and returns the answer. The event loop does not
// use c after that.
func (c *editCall) runAndWait(ctx context.Context, do func()) error {
	if c.handle.hasEnded() {
		return ErrStopped
	}
	c.handle.loop.enqueueCall(do)
	select {
	case err := <-c.answers:
		return err
	case <-c.handle.Done():
	case <-ctx.Done():
		why := ctx.Err()
		c.handle.runInLoop(func() { c.stopWaiting(why) })
	}
	select {
	case err := <-c.answers:
		return err
	default:
		return ErrStopped
	}
}

func (c *editCall) answer(err error) {
	c.awaited = nil
	c.answers <- err
}

// stopWaiting answers a call whose context has ended, unless it has its answer already.
func (c *editCall) stopWaiting(why error) {
	if r := c.awaited; r != nil {
		r.calls = slices.DeleteFunc(r.calls, func(other *editCall) bool { return other == c })
		c.answer(fmt.Errorf("%s is still stopping, and is removed when it has returned: %w", r.node.Path(), why))
	}
}
