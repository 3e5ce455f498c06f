package logs

import (
	"bytes"
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
)

const (
	// maxOutbox is how many bytes may be queued for a log system before the program is made to wait.
	maxOutbox = 256 << 10
	// retryAfter is how long to wait after a failure before trying the log system again.
	retryAfter = 5 * time.Second
)

// outbox queues the output of one log for a log system. It has a goroutine only while it is not empty.
// It is guarded by the lock of the log.
type outbox struct {
	queue   []parcel
	size    int
	paused  []*Stream // streams that are not read until the sender takes the queue
	sending bool
	retryAt time.Time // zero unless the last attempt failed
}

// parcel is a batch of lines from one stream.
type parcel struct {
	from *Stream
	at   time.Time
	text []byte
	line lineState // the state at the start of text
}

// queueForLogSystem queues the complete lines of chunk. It holds back an incomplete last line, unless
// that line is very long.
func (s *Stream) queueForLogSystem(chunk []byte, at time.Time) {
	text := append(s.partialLine, chunk...)
	end := bytes.LastIndexByte(text, '\n') + 1
	if len(text)-end > pipeSize {
		end = lenOfWholeRunes(text[:len(text)-1]) // hold something back, so that the line still gets its newline
	}
	if end == 0 {
		s.partialLine = text
		return
	}
	s.partialLine = append([]byte(nil), text[end:]...)
	l, o := s.log, &s.log.outbox
	o.queue = append(o.queue, parcel{s, at, text[:end], s.line})
	o.size += end
	s.line = s.line.stateAfter(text[:end])
	if o.size > maxOutbox {
		metrics.LimitLogSystem.Reached()
		l.store.poller.Delete(s.fd)
		o.paused = append(o.paused, s)
	}
	if !o.sending {
		o.sending = true
		l.store.senders.Go(l.store.acquireLog(l.name).drainOutbox)
	}
}

// drainOutbox sends until the outbox is empty, and then releases the log. What cannot be sent goes into
// the files of the store.
func (l *childLog) drainOutbox() {
	defer l.release()
	l.mu.Lock()
	defer l.mu.Unlock()
	o := &l.outbox
	for len(o.queue) > 0 {
		batch := o.queue
		for _, s := range o.paused {
			if s.fd >= 0 {
				_ = l.store.poller.Add(s.fd, s.id) // it may be listed twice, or the store may have stopped
			}
		}
		o.queue, o.size, o.paused = nil, 0, nil
		for _, p := range l.trySend(batch) {
			p.from.writeToFile(p.text, p.at)
		}
	}
	o.sending = false
}

// trySend sends batch, and returns the parcels that the log system has not accepted. It releases mu
// while it sends.
func (l *childLog) trySend(batch []parcel) (rest []parcel) {
	o := &l.outbox
	if time.Now().Before(o.retryAt) {
		return batch
	}
	l.mu.Unlock()
	var err error
	for len(batch) > 0 && err == nil {
		batch, err = sendToFirstTarget(batch)
	}
	l.mu.Lock()
	if err == nil {
		o.retryAt = time.Time{}
		return nil
	}
	if s := batch[0].from; o.retryAt.IsZero() {
		l.store.log.Warn("cannot pass on the output of a child; it stays on this node", "child", l.name, "err", err)
		s.writeToFile(fmt.Appendf(nil, "[selfware: output stays here while it cannot go %s: %v]\n", s.cfg.describeDestination(), err), batch[0].at)
	}
	o.retryAt = time.Now().Add(retryAfter)
	return batch
}
