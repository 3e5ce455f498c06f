package logs

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// TestRegressionSilentCrashWritesNothing: the end of a pipe had the marks of the run before written,
// in the middle of the restart.
func TestRegressionSilentCrashWritesNothing(t *testing.T) {
	g := newRig(t, t.TempDir(), 1<<20, 1)
	g.endsMu.Lock() // their own time does not come
	defer g.endsMu.Unlock()
	g.Ended("c", Config{Epoch: 1, Since: time.Now()}, "exit code 1")
	var p [2]int
	if err := unix.Pipe2(p[:], unix.O_CLOEXEC|unix.O_NONBLOCK); err != nil {
		t.Fatal(err)
	}
	unix.Close(p[1])
	s := g.NewStream("c", "stdout", &Config{Epoch: 2, Since: time.Now()}, p[0])
	s.copyOnce()
	if files, _ := os.ReadDir(g.dir); len(files) > 0 || !s.closed.Load() {
		t.Errorf("files: %v; closed: %v", files, s.closed.Load())
	}
}

func TestCopyingAndSendingAreBulkWork(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(dir, 1<<20, 1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	var copied, sent atomic.Bool
	s.restAfterCopy = func(time.Time) { copied.Store(true) }
	s.restAfterSend = func(time.Time) { sent.Store(true) }
	g := startRig(t, s, dir)
	w := g.programOf("c", "stdout", Config{To: toFile, File: filepath.Join(t.TempDir(), "out")})
	g.say(w, "line\n")
	w.Close()
	g.ended("c", "stdout")
	g.stop()
	if !copied.Load() || !sent.Load() {
		t.Errorf("rested after copying: %v, after sending: %v", copied.Load(), sent.Load())
	}
}

func TestMarksAreRotated(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 1)
	const runs, markBytes = 10, maxMarksFileSize / 4
	for epoch := range uint64(runs) {
		g.Ended("c", Config{Epoch: epoch + 1, Since: time.Now()}, strings.Repeat("x", markBytes))
		g.read("c", Options{Tail: 1}) // this writes the marks that are waiting
	}
	g.compressed("c")
	files, _ := filepath.Glob(filepath.Join(g.dir, "c", Marks+".log.[0-9]*"))
	if size := len(g.text("c/" + Marks + ".log")); size == 0 || size > maxMarksFileSize+markBytes || len(files) != 1 {
		t.Errorf("the file of marks has %d bytes, and the rotated files are %v", size, files)
	}
}
