package logs

import (
	"sync"

	"golang.org/x/sys/unix"
)

// maxTailBytes is the most bytes that a tail keeps.
const maxTailBytes = 1 << 10

// tail holds the last bytes read from a pipe. Its lock is never held during a write to a file, so Tail
// never waits for a slow disk.
type tail struct {
	mu   sync.Mutex
	fd   int // the descriptor of the stream; -1 once that is closed
	text []byte
}

// KeepTail makes s remember the last bytes that it reads. Call it before Watch.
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

// close must be called before the descriptor is closed.
func (t *tail) close() {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.fd = -1
	}
}

func (t *tail) add(text []byte) {
	t.text = append(t.text, text...)
	t.text = append(t.text[:0], t.text[max(0, len(t.text)-maxTailBytes):]...)
}

// Tail returns the last bytes of the output, including any that are still in the pipe. It returns ""
// unless KeepTail was called. Call it once, after the program has exited.
func (s *Stream) Tail() string {
	if s.tail == nil {
		return ""
	}
	s.tail.mu.Lock()
	defer s.tail.mu.Unlock()
	s.tail.add(peekPipe(s.tail.fd))
	return string(s.tail.text)
}

// peekPipe returns what is in a pipe without consuming it, since it still has to be written to the file.
func peekPipe(fd int) []byte {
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
