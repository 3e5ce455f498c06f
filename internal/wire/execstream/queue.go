package execstream

import (
	"fmt"
	"sync"
)

// queuedInput is the content of consecutive frames of input.
type queuedInput struct {
	data   []byte
	frames int  // how many frames data came in
	ended  bool // the input ends after data
}

// inputQueue holds the input that has arrived while the command was busy. The command gets all of it in one write.
type inputQueue struct {
	released chan struct{}

	mu     sync.Mutex
	queued queuedInput
}

func newInputQueue() *inputQueue { return &inputQueue{released: make(chan struct{}, 1)} }

// add copies the data of a frame. It never waits, and fails if the client has exceeded inputWindow.
func (q *inputQueue) add(data []byte) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.queued.ended:
	case len(data) == 0:
		q.queued.ended = true
	case q.queued.frames == inputWindow:
		return fmt.Errorf("%w: it has sent more than %d frames that are not confirmed", errProtocol, inputWindow)
	default:
		q.queued.data = append(q.queued.data, data...)
		q.queued.frames++
	}
	if q.queued.frames*maxData >= inputBatch {
		q.release()
	}
	return nil
}

// release lets take return what is queued. add does that only for a full batch.
func (q *inputQueue) release() {
	select {
	case q.released <- struct{}{}:
	default:
	}
}

// take waits for release, and moves what is queued into batch, whose memory the queue then reuses. The batch may be empty.
// take returns false after close.
func (q *inputQueue) take(batch *queuedInput) bool {
	_, isOpen := <-q.released
	q.mu.Lock()
	defer q.mu.Unlock()
	*batch, q.queued = q.queued, queuedInput{data: batch.data[:0], ended: q.queued.ended}
	return isOpen
}

// close must not be followed by add or release.
func (q *inputQueue) close() { close(q.released) }
