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

// The end of a log has so many lines and bytes at most.
const (
	tailLines = 10_000
	tailBytes = 2 << 20
)

// recent has the end of a log that cannot be read back, as in a pipe or on a terminal.
var recent ring

// ring keeps what was written last: between three quarters of tailBytes and all of it.
type ring struct {
	mu   sync.Mutex
	text []byte
}

func (r *ring) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.text = append(r.text, line...); len(r.text) > tailBytes {
		r.text = append(r.text[:0], lastLines(r.text, tailBytes/4*3)...)
	}
	return len(line), nil
}

// stderr is where a log goes that is not for the journal.
func stderr() io.Writer {
	if _, isFile := stderrSize(); isFile {
		return os.Stderr
	}
	return io.MultiWriter(&recent, os.Stderr)
}

func stderrSize() (size int64, isFile bool) {
	st, err := os.Stderr.Stat()
	if err != nil {
		return 0, false
	}
	return st.Size(), st.Mode().IsRegular()
}

// Tail returns the end of this process's log, wherever that goes. unit is as for OfUnit.
func Tail(ctx context.Context, unit string) (string, error) {
	if Connected() {
		return OfUnit(ctx, unit)
	}
	size, isFile := stderrSize()
	if !isFile {
		recent.mu.Lock()
		defer recent.mu.Unlock()
		return string(lastLines(recent.text, tailBytes)), nil
	}
	f, err := os.Open("/proc/self/fd/2")
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, max(0, size-tailBytes-1), tailBytes+1))
	return string(lastLines(text, tailBytes)), err
}

// OfUnit returns the end of what the node of a unit has written to the journal, without what its children
// have. If unit is empty, it is that of all nodes on this machine.
func OfUnit(ctx context.Context, unit string) (string, error) {
	args := []string{"-q", "-n", fmt.Sprint(tailLines), "-o", "short-iso-precise", "SYSLOG_IDENTIFIER=selfware-node"}
	if unit != "" {
		args = append(args, "_SYSTEMD_UNIT="+unit)
	}
	var out ring
	cmd := exec.CommandContext(ctx, "journalctl", args...)
	cmd.Stdout = &out
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("cannot read the journal: %w", err)
	}
	return string(out.text), nil
}

// lastLines cuts whole lines off the beginning of a text until it is short enough.
func lastLines(text []byte, most int) []byte {
	newline := []byte{'\n'}
	for lines := bytes.Count(text, newline); lines > tailLines || len(text) > most; lines-- {
		_, text, _ = bytes.Cut(text, newline)
	}
	return text
}
