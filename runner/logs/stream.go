package logs

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// drainTime is how long a stream is still read after Drain, if somebody holds the
	// pipe open.
	drainTime = 100 * time.Millisecond
	// maxDrain bounds what is read in the very end, in bytes.
	maxDrain = 1 << 20
	// pipeSize is what a pipe holds by default, in bytes.
	pipeSize = 64 << 10
)

var buffers = sync.Pool{New: func() any { return new([pipeSize]byte) }}

// Stream is the read end of one pipe.
type Stream struct {
	log    *childLog
	id     uint64
	source string
	cfg    *Config
	tail   *tail // nil: it is not wanted
	pid    atomic.Int32
	closed atomic.Bool

	// Under the lock of the log.
	fd     int // -1 when closed
	run    run
	stored bool      // it has written to a file of the store
	part   []byte    // for a log system: a line whose end has not come
	line   lineState // at the start of part
}

// NewStream returns a stream that owns fd, the read end of a pipe, which does not block. Its
// log is that of name, and kind is one of Streams. cfg must not change any more.
func (ls *Store) NewStream(name, kind string, cfg *Config, fd int) *Stream {
	l := ls.acquire(name)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.nextID++
	s := &Stream{log: l, id: ls.nextID, source: cmp.Or(cfg.Source, kind), cfg: cfg, fd: fd}
	ls.streams[s.id], ls.known[name] = s, true
	return s
}

// Watch has Run read s from now on. Call it before the program starts: the order of its first
// lines is that in which the kernel reports the pipes.
func (ls *Store) Watch(s *Stream) error {
	defer ls.wrote(s.log.name) // followers want to know of a silent run too
	ls.mu.Lock()
	defer ls.mu.Unlock()
	s.log.streams = append(s.log.streams, s)
	return ls.pipe.Add(s.fd, s.id)
}

// SetPID names the process that writes to s, for log systems.
func (s *Stream) SetPID(pid int) { s.pid.Store(int32(pid)) }

// copyOnce moves one read's worth, so that a loud child leaves room for others.
func (s *Stream) copyOnce() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	at := time.Now()
	switch end, waits := s.log.firstEnd(); {
	case !waits:
	case slices.Contains(end.streams, s):
		at = end.at
	case s.exhausted(): // nothing is written that they must come before, and a restart may be under way
	default:
		s.log.writeEnds()
	}
	s.read(at)
}

// exhausted tells whether the pipe is empty, and nobody can write to it any more.
func (s *Stream) exhausted() bool {
	pipe := []unix.PollFd{{Fd: int32(s.fd), Events: unix.POLLIN}}
	_, err := unix.Poll(pipe, 0)
	return err == nil && pipe[0].Revents == unix.POLLHUP
}

// read returns how much it has moved: 0 if there is nothing now or, with the
// stream closed, nothing ever.
func (s *Stream) read(at time.Time) int {
	if s.fd < 0 {
		return 0
	}
	buf := buffers.Get().(*[pipeSize]byte)
	defer buffers.Put(buf)
	n, err := s.readPipe(buf[:])
	switch {
	case err == unix.EAGAIN || err == unix.EINTR:
		return 0
	case err != nil || n == 0:
		s.endLine()
		s.closeLocked()
		return 0
	}
	s.identify()
	switch s.cfg.To {
	case "":
		s.store(buf[:n], at)
	case toNone:
	default:
		s.forward(buf[:n], at)
	}
	return n
}

// identify finds out of which run s is.
func (s *Stream) identify() {
	if s.run.number == 0 {
		s.run = s.log.runOf(*s.cfg).run
	}
}

// store writes a chunk to the file of s.
func (s *Stream) store(chunk []byte, at time.Time) {
	s.stored = true
	s.log.setBounds(s.cfg.Settings)
	s.log.file(s.source).write(chunk, s.run, s.log.stamp(at))
}

// empty takes what is in the pipe now.
func (s *Stream) empty(at time.Time) {
	for moved := 0; moved < maxDrain; {
		n := s.read(at)
		if n == 0 {
			return
		}
		moved += n
	}
}

// Drain gives the output of a program that has ended a short time to come to its end. It
// takes no lock: whoever holds it may be waiting for a slow disk.
func (s *Stream) Drain() {
	if !s.closed.Load() {
		time.AfterFunc(drainTime, s.cut)
	}
}

// cut takes what is in the pipe now, and closes it. If the store has stopped, the program may run
// on, and the next store gets the rest of its line.
func (s *Stream) cut() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	if s.fd < 0 {
		return
	}
	s.log.writeEnds()
	if s.empty(time.Now()); s.fd >= 0 && !s.log.store.isStopped() {
		s.endLine()
	}
	s.closeLocked()
}

// endLine completes the last line.
func (s *Stream) endLine() {
	if s.stored {
		s.log.file(s.source).endLine(s.run)
	}
}

func (s *Stream) closeLocked() {
	if s.fd < 0 {
		return
	}
	if len(s.part) > 0 {
		s.forward([]byte("\n"), time.Now())
	}
	l, ls := s.log, s.log.store
	ls.pipe.Delete(s.fd)
	s.tail.close()
	unix.Close(s.fd)
	s.fd = -1
	s.closed.Store(true)
	ls.mu.Lock()
	delete(ls.streams, s.id)
	l.streams = slices.DeleteFunc(l.streams, func(other *Stream) bool { return other == s })
	ls.mu.Unlock()
	l.release()
}

// Close closes the stream as it is.
func (s *Stream) Close() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	s.closeLocked()
}
