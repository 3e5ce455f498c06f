package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"
)

// sendLimit is the number of events from Handle.Send that can be queued. When the queue is full, Send
// blocks.
const sendLimit = 100

// Handle is a running supervisor. All its methods can be called from any goroutine. But
// components must not call Wait and Stop, which wait for the components.
//
// The path of a child may omit the name of the supervisor: web is the same as shop/web.
type Handle struct {
	loop     *eventLoop
	loopDone sync.WaitGroup
}

// Name returns the first part of every path.
func (h *Handle) Name() string { return h.loop.name }

// Send reports an event about a child: EventStarted, or an event made by Crashed, Exited or Heartbeat. A
// child that is reported to have ended is stopped. Once its component has returned, it counts as ended
// for the reported reason. Send blocks while 100 events are queued.
//
// The path may omit the name of the supervisor. Epoch 0 means the current life; an event about any other
// life changes nothing. PID, Restarts, Ages, NewPID, NotReady, Silent and Background are ignored, since only
// nodes of a cluster set them.
//
// Send returns ErrUnknown if there is no such child, ErrRefused for other types of event, and ErrStopped
// if the supervisor has ended.
func (h *Handle) Send(ev ChildEvent) error {
	switch ev.Type {
	case EventCrashed, EventExited, EventHeartbeat, EventStarted:
	default:
		return fmt.Errorf("%w: cannot send event type %q", ErrRefused, ev.Type)
	}
	c := h.loop.findWorker(ev.Path)
	if c == nil {
		return fmt.Errorf("%w: %s has no component %q", ErrUnknown, h.Name(), ev.Path)
	}
	ev.Path = c.node.Path()
	ev.PID, ev.Restarts, ev.Ages = 0, 0, nil
	ev.NewPID, ev.NotReady, ev.Silent, ev.Background = false, "", false, false
	if h.hasEnded() {
		return ErrStopped
	}
	select {
	case h.loop.sent <- struct{}{}:
		h.loop.enqueueCall(func() {
			<-h.loop.sent
			h.loop.handleReportedEvent(c, ev)
		})
		return nil
	case <-h.loop.done:
		return ErrStopped
	}
}

// Do carries out an operator's command on any path of the tree: Start, Stop, Restart, Pause, Resume or
// Reset. It returns the decisions, and does not wait until they are carried out. A child that is stopped
// stays stopped until it is started. A Restart restarts all its children at once, even with Rolling.
//
// Do returns ErrRefused for any other input, and for a command that is not possible now. It returns
// ErrStopped if the supervisor has ended or is about to end.
func (h *Handle) Do(in Input) (ds []Decision, err error) {
	command, by := h.loop.normalizeCommand(in)
	if command == nil {
		return nil, fmt.Errorf("%w: cannot do %T in a process", ErrRefused, in)
	}
	err = ErrStopped
	h.runInLoop(func() {
		if !h.loop.closing {
			h.loop.tree.SetRootDecisionsOnly(false)
			h.loop.origin = inputOrigin{why: "asked by " + by}
			ds, err = h.loop.stepTree(command)
			for i := range ds {
				ds[i] = ds[i].InWords()
			}
			h.loop.logNormalDecisions(ds)
		}
	})
	return ds, err
}

// normalizeCommand fills in the full path and the default author of an operator's command, and returns
// the command and its author. It returns nil for any other input.
func (l *eventLoop) normalizeCommand(in Input) (Input, string) {
	complete := func(path, by string) (string, string) { return l.fullPath(path), cmp.Or(by, "the program") }
	switch in := in.(type) {
	case Start:
		in.Path, in.By = complete(in.Path, in.By)
		return in, in.By
	case Stop:
		in.Path, in.By = complete(in.Path, in.By)
		return in, in.By
	case Restart:
		in.Path, in.By = complete(in.Path, in.By)
		in.AtOnce = true // a rolling restart needs a leader that gives each worker its turn
		return in, in.By
	case Pause:
		in.Path, in.By = complete(in.Path, in.By)
		return in, in.By
	case Resume:
		in.Path, in.By = complete(in.Path, in.By)
		return in, in.By
	case Reset:
		in.Path, in.By = complete(in.Path, in.By)
		return in, in.By
	}
	return nil, ""
}

// Children returns the status of every child, including supervisors, in start order. If a child
// cannot start because a component is stuck, its Reason names that component.
func (h *Handle) Children() (all []Status) {
	h.readInLoop(func() { all = h.loop.childStatuses() })
	return all
}

// Child returns the status of one child; false if there is none at this path.
func (h *Handle) Child(path string) (s Status, ok bool) {
	h.readInLoop(func() { s, ok = h.loop.childStatus(h.loop.fullPath(path)) })
	return s, ok
}

// Why returns the decisions that led to a child's current state, oldest first, at most 32. If
// the child waits for a stuck component, an extra decision at the end names that component.
func (h *Handle) Why(path string) (ds []Decision) {
	h.readInLoop(func() { ds = h.loop.childHistory(h.loop.fullPath(path)) })
	return ds
}

// Alive lists the children whose component has not returned yet, in start order. It includes stuck
// components, whatever the phase of their child.
func (h *Handle) Alive() (paths []string) {
	h.readInLoop(func() { paths = h.loop.runningPaths() })
	return paths
}

// Done returns a channel that is closed when the supervisor has ended and every component has
// returned.
func (h *Handle) Done() <-chan struct{} { return h.loop.done }

// Wait waits until the supervisor has ended and every component has returned, or until the timeout of
// Builder.WithStopTimeout has passed. It returns nil if the supervisor was stopped or has finished
// (Builder.WithAutoShutdown), and an ErrExhausted with the reason if it gave up.
//
// The result wraps the error or *PanicError of the component that made the supervisor give up. It also
// wraps the errors that components returned while they stopped, except for the error of their context,
// http.ErrServerClosed and net.ErrClosed. Use errors.Is and errors.As to find them.
func (h *Handle) Wait() error {
	select {
	case <-h.loop.done:
	case <-h.loop.timedOut:
		if !h.hasEnded() {
			return h.loop.timeoutErr
		}
	}
	h.loopDone.Wait()
	return h.loop.err
}

// Stop stops all children, the last child first, and then waits and returns like Wait. If ctx ends
// before that, Stop returns an error that names the children which still run. The supervisor keeps
// waiting for them.
//
// By then, the contexts of all components have been cancelled: in order until a quarter of the time
// until ctx's deadline is left, and then all the remaining ones at once.
func (h *Handle) Stop(ctx context.Context) error {
	h.runInLoop(func() {
		h.loop.stopSupervisor("Handle.Stop", nil)
		if deadline, ok := ctx.Deadline(); ok {
			h.loop.limitShutdownTime(time.Until(deadline))
		}
	})
	select {
	case <-h.loop.done:
	case <-h.loop.timedOut:
	case <-ctx.Done():
		err := context.Cause(ctx)
		if h.runInLoop(func() {
			h.loop.cancelAllComponents()
			err = h.loop.stopTimeoutError("cannot stop "+h.Name()+": "+err.Error(), err)
		}) {
			return err
		}
	}
	return h.Wait()
}

// hasEnded reports whether the event loop has ended. Nothing reads the mailbox after that, so nothing
// must be put there.
func (h *Handle) hasEnded() bool {
	select {
	case <-h.loop.done:
		return true
	default:
		return false
	}
}

// runInLoop runs f in the event loop, and waits until f has returned. It returns false if the loop has
// ended without running f.
func (h *Handle) runInLoop(f func()) bool {
	if h.hasEnded() {
		return false
	}
	ran := make(chan struct{})
	h.loop.enqueueCall(func() { f(); close(ran) })
	select {
	case <-ran:
		return true
	case <-h.loop.done:
	}
	select {
	case <-ran: // f was the last thing that the loop ran
		return true
	default:
		return false
	}
}

// readInLoop is like runInLoop, for functions that change nothing. If the loop has ended, it runs f in
// the calling goroutine.
func (h *Handle) readInLoop(f func()) {
	if !h.runInLoop(f) {
		f()
	}
}
