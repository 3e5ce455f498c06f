package journal

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
)

// The maximum size of the tail of a log.
const (
	tailLines = 10_000
	tailBytes = 2 << 20
)

// recentOutput holds the tail of the log if stderr cannot be read back, as with a pipe or a terminal.
var recentOutput tailBuffer

// tailBuffer keeps the most recent output. When it exceeds tailBytes, it drops old lines until at most
// three quarters of tailBytes remain.
type tailBuffer struct {
	mu   sync.Mutex
	text []byte
}

func (r *tailBuffer) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.text = append(r.text, line...)
	if len(r.text) > tailBytes {
		r.text = append(r.text[:0], lastLines(r.text, tailBytes/4*3)...)
	}
	return len(line), nil
}

// stderrWithTail returns the writer for a log that does not go to the journal. Unless stderr is a
// regular file, the writer also copies the log to recentOutput.
func stderrWithTail() io.Writer {
	if _, isFile := stderrSize(); isFile {
		return os.Stderr
	}
	return io.MultiWriter(&recentOutput, os.Stderr)
}

func stderrSize() (size int64, isFile bool) {
	st, err := os.Stderr.Stat()
	if err != nil {
		return 0, false
	}
	return st.Size(), st.Mode().IsRegular()
}

// Tail returns the last lines of this process's log, wherever the log goes. If it goes to the journal,
// unit is passed to OfUnit.
func Tail(ctx context.Context, unit string) (string, error) {
	if Connected() {
		return OfUnit(ctx, unit)
	}
	size, isFile := stderrSize()
	if !isFile {
		recentOutput.mu.Lock()
		defer recentOutput.mu.Unlock()
		return string(lastLines(recentOutput.text, tailBytes)), nil
	}
	f, err := os.Open("/proc/self/fd/2")
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, max(0, size-tailBytes-1), tailBytes+1))
	return string(lastLines(text, tailBytes)), err
}

// OfUnit returns the last lines that the node of a systemd unit has written to the journal, without the
// output of its children. If unit is empty, it returns the lines of all nodes on this machine.
func OfUnit(ctx context.Context, unit string) (string, error) {
	args := []string{"-q", "-n", fmt.Sprint(tailLines), "-o", "short-iso-precise", "SYSLOG_IDENTIFIER=selfware-node"}
	if unit != "" {
		args = append(args, "_SYSTEMD_UNIT="+unit)
	}
	var out tailBuffer
	cmd := exec.CommandContext(ctx, "journalctl", args...)
	cmd.Stdout = &out
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("cannot read the journal: %w", err)
	}
	return string(out.text), nil
}

// lastLines drops whole lines from the beginning of text until at most tailLines lines and maxBytes
// bytes remain.
func lastLines(text []byte, maxBytes int) []byte {
	newline := []byte{'\n'}
	for lines := bytes.Count(text, newline); lines > tailLines || len(text) > maxBytes; lines-- {
		_, text, _ = bytes.Cut(text, newline)
	}
	return text
}
