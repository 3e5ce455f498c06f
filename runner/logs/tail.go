package logs

import (
	"sync"

	"golang.org/x/sys/unix"
)

// maxKept is how much a tail has at most, in bytes.
const maxKept = 1 << 10

// tail is the end of what came out of a pipe. Its lock is never held while something is written, so
// that nobody who wants the tail waits for a slow disk.
type tail struct {
	mu   sync.Mutex
	fd   int // that of the stream; -1 when it is closed
	text []byte
}

// KeepTail has s remember the end of what it reads. Call it before Watch.
func (s *Stream) KeepTail() { s.tail = &tail{fd: s.fd} }

// readPipe reads from the pipe, under the lock of the log.
func (s *Stream) readPipe(buf []byte) (n int, err error) {
	if s.tail == nil {
		return unix.Read(s.fd, buf)
	}
	s.tail.mu.Lock()
	defer s.tail.mu.Unlock()
	if n, err = unix.Read(s.fd, buf); n > 0 {
		s.tail.add(buf[:n])
	}
	return n, err
}

// close must come before the descriptor is closed.
func (t *tail) close() {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.fd = -1
	}
}

func (t *tail) add(text []byte) {
	t.text = append(t.text, text...)
	t.text = append(t.text[:0], t.text[max(0, len(t.text)-maxKept):]...)
}

// Tail returns the end of the output, also if it is still in the pipe. It is empty without
// KeepTail. Call it once, when the program has ended.
func (s *Stream) Tail() string {
	if s.tail == nil {
		return ""
	}
	s.tail.mu.Lock()
	defer s.tail.mu.Unlock()
	s.tail.add(peek(s.tail.fd))
	return string(s.tail.text)
}

// peek returns what is in a pipe, and leaves it there: it still has to be written to the file.
func peek(fd int) []byte {
	var pipe [2]int
	if fd < 0 || unix.Pipe2(pipe[:], unix.O_CLOEXEC|unix.O_NONBLOCK) != nil {
		return nil
	}
	defer unix.Close(pipe[0])
	defer unix.Close(pipe[1])
	size, err := unix.Tee(fd, pipe[1], maxDrain, unix.SPLICE_F_NONBLOCK)
	if err != nil || size <= 0 {
		return nil
	}
	buf := make([]byte, size)
	n, _ := unix.Read(pipe[0], buf)
	return buf[:max(0, n)]
}
