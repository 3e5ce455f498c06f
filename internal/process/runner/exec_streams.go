package runner

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/pty"
	"github.com/selfware/selfware/internal/wire/execstream"
)

// execStreams holds one end of the standard input, output and error of a command, in that order. With a terminal,
// all three are the same file.
type execStreams [3]*os.File

// openExecStreams returns the runner's and the command's ends of three pipes, or of a terminal.
func openExecStreams(t *execstream.Terminal) (ours, theirs execStreams, err error) {
	if t != nil {
		master, slave, err := pty.Open(t.Columns, t.Rows)
		return execStreams{master, master, master}, execStreams{slave, slave, slave}, err
	}
	theirs[0], ours[0], err = os.Pipe()
	for i := 1; i < len(ours) && err == nil; i++ {
		ours[i], theirs[i], err = os.Pipe()
	}
	if err == nil {
		execstream.GrowInputPipe(theirs[0])
	}
	return ours, theirs, err
}

func (s execStreams) close() {
	for _, f := range s {
		f.Close() // it may be nil, or closed already
	}
}

// stopWaitingForOutput makes the output end after the bytes that have been written so far. A process that does not
// belong to the command may have opened the other end, and must not keep the client waiting.
func (s execStreams) stopWaitingForOutput() {
	for _, f := range s[1:] {
		_ = f.SetReadDeadline(time.Now()) // it may be nil or closed
	}
}

// addExecStreams creates the standard input, output and error of a command.
func (f *childFiles) addExecStreams(c *execSession) error {
	ours, theirs, err := openExecStreams(c.terminal)
	defer theirs.close()
	f.r.mu.Lock()
	c.streams = ours
	closed := c.isClosed()
	f.r.mu.Unlock()
	if closed {
		ours.close()
		return errCancelled
	}
	if err != nil {
		return err
	}
	if c.terminal != nil && c.proc.start.spec.Container != nil {
		// The runtime makes this terminal raw, but too late for early input, whose Ctrl-D would be lost.
		if err := pty.PassInputThrough(theirs[0]); err != nil {
			return fmt.Errorf("cannot set up its terminal: %v", err)
		}
	}
	for i, file := range theirs {
		fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0) // Fd also makes the file blocking
		if err != nil {
			return fmt.Errorf("cannot copy a descriptor: %v", err)
		}
		f.places[i] = len(f.forKeeper)
		f.forKeeper = append(f.forKeeper, fd)
		if f.user == nil {
			continue
		}
		if err := unix.Fchown(fd, int(f.user.Uid), -1); err != nil { // only the owner may open /dev/stdout or the terminal
			return fmt.Errorf("cannot give it its input and output: %v", err)
		}
	}
	return nil
}

// Streams implements execstream.Process.
func (c *execSession) Streams() (stdin io.WriteCloser, stdout, stderr io.Reader) {
	if c.terminal != nil {
		return &terminalInput{master: c.streams[0]}, execOutput{c.streams[1]}, strings.NewReader("")
	}
	return c.streams[0], execOutput{c.streams[1]}, execOutput{c.streams[2]}
}

// Resize implements execstream.Process.
func (c *execSession) Resize(columns, rows uint16) {
	if c.terminal != nil {
		_ = pty.Resize(c.streams[0], columns, rows) // it fails only after Close
	}
}

// execOutput reads the output of a command.
type execOutput struct{ file *os.File }

// Read implements io.Reader. Any error ends the output: a terminal reports its end as EIO.
func (o execOutput) Read(p []byte) (int, error) {
	n, err := o.file.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) { // see stopWaitingForOutput
		n = o.readWithoutWaiting(p)
	}
	if n <= 0 {
		return 0, io.EOF
	}
	return n, nil
}

func (o execOutput) readWithoutWaiting(p []byte) (n int) {
	raw, err := o.file.SyscallConn()
	if err != nil {
		return 0
	}
	_ = raw.Control(func(fd uintptr) { // n stays 0 if the file is closed
		for err = unix.EINTR; err == unix.EINTR; {
			n, err = unix.Read(int(fd), p)
		}
	})
	return n
}

// terminalInput writes to a command's terminal, as if the bytes were typed.
type terminalInput struct {
	master    *os.File
	inMidLine bool
}

// Write implements io.Writer.
func (t *terminalInput) Write(p []byte) (int, error) {
	if len(p) > 0 {
		t.inMidLine = p[len(p)-1] != '\n' && p[len(p)-1] != '\r'
	}
	return t.master.Write(p)
}

// Close types Ctrl-D, since one direction of a terminal cannot be closed. In the middle of a line, the first Ctrl-D
// only ends that line.
func (t *terminalInput) Close() error {
	keys := "\x04"
	if t.inMidLine {
		keys += keys
	}
	_, err := t.master.WriteString(keys)
	return err
}
