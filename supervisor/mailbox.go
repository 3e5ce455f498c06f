package supervisor

import (
	"sync"
)

// mailKind is the kind of a message to the event loop.
type mailKind uint8

const (
	mailStarted      mailKind = iota // the life runs, or is ready
	mailEnded                        // the life has ended
	mailHeartbeatDue                 // the life's heartbeat may be late
	mailGraceOver                    // the life's grace period is over
	mailReadyDue                     // the life should be up by now
	mailCall                         // the event loop must call do
)

// mail is a message from a goroutine or a timer to the event loop.
type mail struct {
	kind mailKind
	life *localLife
	do   func()
}

// mailbox queues the messages to the event loop. Senders never block. Its size is still bounded: there
// are a few messages per child (a life starts and ends once, and has two timers and a check), one message for
// each caller of a Handle that waits for a result, and sendLimit events.
type mailbox struct {
	mu    sync.Mutex
	items []mail
	wake  chan struct{} // has capacity 1, and signals that there are messages
}

func (b *mailbox) put(m mail) {
	b.mu.Lock()
	first := len(b.items) == 0
	b.items = appendDoubling(b.items, m)
	b.mu.Unlock()
	if !first {
		return // the event loop has been woken already
	}
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// takeAll returns all messages and empties the mailbox. spare becomes the buffer for the next messages.
func (b *mailbox) takeAll(spare []mail) []mail {
	b.mu.Lock()
	defer b.mu.Unlock()
	items := b.items
	b.items = spare
	return items
}

// appendDoubling is append for slices that may become long. It doubles the capacity, whereas append adds
// a quarter and so leaves four times as much garbage.
func appendDoubling[T any](all []T, next T) []T {
	if len(all) == cap(all) {
		all = append(make([]T, 0, max(4, 2*len(all))), all...)
	}
	return append(all, next)
}
