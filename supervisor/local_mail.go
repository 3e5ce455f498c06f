package supervisor

import (
	"sync"
)

// mailKind is the kind of a message to the owner.
type mailKind uint8

const (
	hasStarted mailKind = iota // life runs, or is ready
	hasEnded                   // life has ended
	isSilent                   // the heartbeat of life may be late
	isOverdue                  // the grace of life is over
	isSlow                     // life should be up by now
	isAsked                    // the owner must call do
)

// mail is a message from a goroutine or a timer to the owner.
type mail struct {
	kind mailKind
	life *localLife
	do   func()
}

// mailbox has all messages to the owner. Senders never wait. It only ever has a few messages per
// child (a life starts and ends once, and has two timers), one for each caller of a Handle that
// waits for its answer, and SendLimit events.
type mailbox struct {
	mu    sync.Mutex
	items []mail
	wake  chan struct{} // has room for one element: "look again"
}

func (b *mailbox) put(m mail) {
	b.mu.Lock()
	first := len(b.items) == 0
	b.items = push(b.items, m)
	b.mu.Unlock()
	if !first {
		return // the owner knows already that there are messages
	}
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// take empties the mailbox; spare is used for the next messages.
func (b *mailbox) take(spare []mail) []mail {
	b.mu.Lock()
	defer b.mu.Unlock()
	items := b.items
	b.items = spare
	return items
}

// push is append for slices that may become long. It doubles the capacity, where append adds a
// quarter and so leaves four times as much garbage.
func push[T any](all []T, next T) []T {
	if len(all) == cap(all) {
		all = append(make([]T, 0, max(4, 2*len(all))), all...)
	}
	return append(all, next)
}
