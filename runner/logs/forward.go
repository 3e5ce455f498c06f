package logs

import (
	"bytes"
	"fmt"
	"time"

	"github.com/selfware/selfware/metrics"
)

const (
	// maxOutbox is how much may wait for a log system before the program has to wait too, in bytes.
	maxOutbox = 256 << 10
	// retryAfter is how long a log system is left alone after a failure.
	retryAfter = 5 * time.Second
)

// outbox has what is on its way from one log to a log system. It has a goroutine only while it is
// not empty. Under the lock of the log.
type outbox struct {
	queue   []parcel
	size    int
	paused  []*Stream // not read until the queue is taken
	sending bool
	retryAt time.Time // zero unless the last attempt failed
}

// parcel is some lines of a stream.
type parcel struct {
	from *Stream
	at   time.Time
	text []byte
	line lineState // at the start of text
}

// forward queues the complete lines of chunk, and keeps the rest unless it is very long.
func (s *Stream) forward(chunk []byte, at time.Time) {
	text := append(s.part, chunk...)
	end := bytes.LastIndexByte(text, '\n') + 1
	if len(text)-end > pipeSize {
		end = wholeRunes(text[:len(text)-1]) // something stays, so that the line gets its end
	}
	if end == 0 {
		s.part = text
		return
	}
	s.part = append([]byte(nil), text[end:]...)
	l, o := s.log, &s.log.outbox
	o.queue, o.size = append(o.queue, parcel{s, at, text[:end], s.line}), o.size+end
	s.line = s.line.after(text[:end])
	if o.size > maxOutbox {
		metrics.LimitLogSystem.Reached()
		l.store.pipe.Delete(s.fd)
		o.paused = append(o.paused, s)
	}
	if !o.sending {
		o.sending = true
		l.store.senders.Go(l.store.acquire(l.name).sendAll)
	}
}

// sendAll empties the outbox, and releases the log.
func (l *childLog) sendAll() {
	defer l.release()
	l.mu.Lock()
	defer l.mu.Unlock()
	o := &l.outbox
	for len(o.queue) > 0 {
		batch := o.queue
		for _, s := range o.paused {
			if s.fd >= 0 {
				_ = l.store.pipe.Add(s.fd, s.id) // it may be listed twice, or the store may have stopped
			}
		}
		o.queue, o.size, o.paused = nil, 0, nil
		for _, p := range l.trySend(batch) {
			p.from.store(p.text, p.at)
		}
	}
	o.sending = false
}

// trySend returns what the log system has not taken. It lets go of mu while it sends.
func (l *childLog) trySend(batch []parcel) (rest []parcel) {
	o := &l.outbox
	if time.Now().Before(o.retryAt) {
		return batch
	}
	l.mu.Unlock()
	var err error
	for len(batch) > 0 && err == nil {
		batch, err = send(batch)
	}
	l.mu.Lock()
	if err == nil {
		o.retryAt = time.Time{}
		return nil
	}
	if s := batch[0].from; o.retryAt.IsZero() {
		l.store.log.Warn("cannot pass on the output of a child; it stays on this node", "child", l.name, "err", err)
		s.store(fmt.Appendf(nil, "[selfware: output stays here while it cannot go %s: %v]\n", s.cfg.destination(), err), batch[0].at)
	}
	o.retryAt = time.Now().Add(retryAfter)
	return batch
}
