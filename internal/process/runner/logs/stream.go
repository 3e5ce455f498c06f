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
	// drainTime is how long a stream is still read after Drain, if another process holds the pipe open.
	drainTime = 100 * time.Millisecond
	// maxDrain is the most bytes that are read from a pipe when it is emptied.
	maxDrain = 1 << 20
	// pipeSize is the default capacity of a pipe, in bytes.
	pipeSize = 64 << 10
)

var buffers = sync.Pool{New: func() any { return new([pipeSize]byte) }}

// Config says whose output a stream carries, and where the output goes. The keeper stores it as JSON for
// runners of other versions, so the field names must not change.
type Config struct {
	// Epoch distinguishes the runs of one log. A hook has the epoch of the run that it belongs to.
	Epoch uint64 `json:",omitempty"`
	// Number is the number of the run if it already has one, as the run of a job does. If it is 0, the
	// log assigns the next number.
	Number int `json:",omitempty"`
	// Source is the name of a hook, made of lower-case letters and '_'. Both streams of the hook are
	// logged under that name. Source is empty for the program itself.
	Source string `json:",omitempty"`
	// Since is when the process was started.
	Since time.Time `json:",omitzero"`
	Settings
}

// Settings holds the values under the key `log` of a tree file.
type Settings struct {
	To      string        `json:",omitempty"` // "journal", "syslog", "file" or "none"; "" = the files of the store
	File    string        `json:",omitempty"` // for "file"
	Socket  string        `json:",omitempty"` // path of the journal's or syslog's socket; "" = the default
	Merge   bool          `json:",omitempty"` // stderr is the same pipe as stdout
	MaxSize int64         `json:",omitempty"` // size limit of a file in the store; 0 = the value passed to Open
	Keep    int           `json:",omitempty"` // rotated files to keep for each source; 0 = the value passed to Open
	MaxAge  time.Duration `json:",omitempty"` // a file is deleted when its last line is this old; 0 = no limit
}

// Stream is the read end of one pipe.
type Stream struct {
	log    *childLog
	id     uint64
	source string
	cfg    *Config
	tail   *tail // nil unless KeepTail was called
	pid    atomic.Int32
	closed atomic.Bool

	// Guarded by the lock of the log.
	fd          int // -1 when closed
	run         run
	stored      bool      // the stream has written to a file of the store
	partialLine []byte    // for a log system: an incomplete line that is held back
	line        lineState // the state at the start of partialLine
}

// NewStream returns a stream that writes to the log called name. The stream owns fd, which must be the
// non-blocking read end of a pipe. kind is one of Streams. The caller must not change cfg afterwards.
func (ls *Store) NewStream(name, kind string, cfg *Config, fd int) *Stream {
	l := ls.acquireLog(name)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.nextID++
	s := &Stream{log: l, id: ls.nextID, source: cmp.Or(cfg.Source, kind), cfg: cfg, fd: fd}
	ls.streams[s.id] = s
	ls.known[name] = true
	return s
}

// Watch makes Run read s from now on. Call it before the program starts, because the order of the
// program's first lines is the order in which the kernel reports the pipes.
func (ls *Store) Watch(s *Stream) error {
	defer ls.wakeFollowers(s.log.name) // followers must see the start of a run even if it has no output
	ls.mu.Lock()
	defer ls.mu.Unlock()
	s.log.streams = append(s.log.streams, s)
	return ls.poller.Add(s.fd, s.id)
}

// SetPID sets the pid that log systems receive with the lines of s.
func (s *Stream) SetPID(pid int) { s.pid.Store(int32(pid)) }

// copyOnce copies the result of a single read, so that a child with much output does not starve the
// others.
func (s *Stream) copyOnce() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	at := time.Now()
	switch end, waits := s.log.firstPendingEnd(); {
	case !waits:
	case slices.Contains(end.streams, s):
		at = end.at
	case s.isAtEOF(): // there is no output that the end marks must precede, and a restart may be under way
	default:
		s.log.writePendingEnds()
	}
	s.copyChunk(at)
}

// isAtEOF reports whether the pipe is empty and has no writer left.
func (s *Stream) isAtEOF() bool {
	pipe := []unix.PollFd{{Fd: int32(s.fd), Events: unix.POLLIN}}
	_, err := unix.Poll(pipe, 0)
	return err == nil && pipe[0].Revents == unix.POLLHUP
}

// copyChunk reads from the pipe once, and returns how many bytes it has copied. It returns 0 if there is
// nothing to read now. At the end of the pipe it also closes the stream.
func (s *Stream) copyChunk(at time.Time) int {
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
	s.resolveRun()
	switch s.cfg.To {
	case "":
		s.writeToFile(buf[:n], at)
	case toNone:
	default:
		s.queueForLogSystem(buf[:n], at)
	}
	return n
}

// resolveRun finds out which run s belongs to.
func (s *Stream) resolveRun() {
	if s.run.number == 0 {
		s.run = s.log.findOrStartRun(*s.cfg).run
	}
}

func (s *Stream) writeToFile(chunk []byte, at time.Time) {
	s.stored = true
	s.log.setBounds(s.cfg.Settings)
	s.log.fileForSource(s.source).write(chunk, s.run, s.log.nextTimestamp(at))
}

// copyAvailable copies what is in the pipe now, up to maxDrain bytes.
func (s *Stream) copyAvailable(at time.Time) {
	for moved := 0; moved < maxDrain; {
		n := s.copyChunk(at)
		if n == 0 {
			return
		}
		moved += n
	}
}

// Drain closes the stream of a program that has exited, after a short time for its remaining output. It
// takes no lock, because the holder of the lock may be waiting for a slow disk.
func (s *Stream) Drain() {
	if !s.closed.Load() {
		time.AfterFunc(drainTime, s.flushAndClose)
	}
}

// flushAndClose copies what is in the pipe now, and closes it. If the store has stopped, the last line
// is left incomplete: the program may still be running, and the next store gets the rest of the line.
func (s *Stream) flushAndClose() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	if s.fd < 0 {
		return
	}
	s.log.writePendingEnds()
	s.copyAvailable(time.Now())
	if s.fd >= 0 && !s.log.store.isStopped() {
		s.endLine()
	}
	s.closeLocked()
}

// endLine completes the last line.
func (s *Stream) endLine() {
	if s.stored {
		s.log.fileForSource(s.source).endLine(s.run)
	}
}

func (s *Stream) closeLocked() {
	if s.fd < 0 {
		return
	}
	if len(s.partialLine) > 0 {
		s.queueForLogSystem([]byte("\n"), time.Now())
	}
	l, ls := s.log, s.log.store
	ls.poller.Delete(s.fd)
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

// Close closes the stream without reading what is left in the pipe.
func (s *Stream) Close() {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	s.closeLocked()
}
