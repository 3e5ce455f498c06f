package raftstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// unmoved is a store in bolt with a vote, a snapshot, deleted entries and the gap of a restore.
func unmoved(t *testing.T, dir string) *Store {
	s, err := Open(Config{Dir: dir, Fatal: func(err error) { t.Error(err) }})
	must(t, err)
	t.Cleanup(func() { s.Close() })
	s.Restoring(2)
	must(t, s.StoreLogs(entries(1, 5, 1)), vote(s, 2, "a"), s.SetUint64([]byte("CurrentTerm"), 2),
		snapshot(s, 8, 2, "eight"), s.StoreLogs(entries(9, 10, 2)), s.DeleteRange(1, 2))
	return s
}

func copyOf(t *testing.T, dir string) string {
	to := t.TempDir()
	must(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// recovers returns what a store holds after a crash. It must be the same to a reader, to the node that
// ends the move, and after that, and nothing may be left over.
func recovers(t *testing.T, dir string) string {
	t.Helper()
	loaded, err := Load(dir)
	must(t, err)
	want := contents(t, loaded)
	for range 2 {
		s := smallSegments(t, dir)
		if got := contents(t, s); got != want {
			t.Errorf("opened %s\nloaded %s", got, want)
		}
		staged, _ := filepath.Glob(filepath.Join(dir, "*.new"))
		segments, _ := filepath.Glob(filepath.Join(dir, walDir, "*.wal"))
		if len(staged) > 0 || len(segments) != len(s.wal().segments) {
			t.Errorf("left over: %s, or one of %s", staged, segments)
		}
		must(t, s.Close())
	}
	return want
}

// TestCrashAfterEachStepOfTheMove, with entries and votes written between the steps.
func TestCrashAfterEachStepOfTheMove(t *testing.T) {
	dir := t.TempDir()
	s := unmoved(t, dir)
	m, want := s.newMove(), ""
	defer m.end()
	for i, step := range m.steps(t.Context()) {
		if next := uint64(11 + i); !m.locked {
			must(t, s.StoreLogs(entries(next, next, 2)), vote(s, next, "b"))
			want = contents(t, s)
		}
		must(t, step())
		if got := recovers(t, copyOf(t, dir)); got != want {
			t.Errorf("after step %d: %s\nwant %s", i, got, want)
		}
	}
}

// TestDeletionDuringTheMove: the copy may have entries that are gone, so it does not count.
func TestDeletionDuringTheMove(t *testing.T) {
	dir := t.TempDir()
	s := unmoved(t, dir)
	m := s.newMove()
	must(t, m.create(), m.copyEntries(t.Context()), s.DeleteRange(10, 10), s.StoreLogs(entries(10, 11, 3)), m.copyEntries(t.Context()))
	if err := m.lock(); !errors.Is(err, ErrMoveAgain) {
		t.Errorf("got %v", err)
	}
	m.end()
	want := contents(t, s)
	must(t, s.MoveLog(t.Context()), s.Close())
	if got := recovers(t, dir); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestMoveUnderLoad: no write is lost that runs beside the move, and the store stays locked.
func TestMoveUnderLoad(t *testing.T) {
	dir := t.TempDir()
	s := unmoved(t, dir)
	must(t, s.StoreLogs(large(11, 20, moveBatch/3)))
	model := uint64(20)
	moved := make(chan error, 1)
	go func() { moved <- s.MoveLog(t.Context()) }()
	for len(moved) == 0 {
		model++
		must(t, s.StoreLogs(entries(model, model, 2)), vote(s, model, "b"))
	}
	if _, err := Inspect(dir); !errors.Is(err, ErrInUse) {
		t.Errorf("a second process: %v", err)
	}
	want := contents(t, s)
	must(t, <-moved, s.Close())
	if got := recovers(t, dir); got != want || !strings.HasPrefix(got, fmt.Sprintf("3..%d:", model)) || !strings.Contains(got, fmt.Sprintf("vote %d b", model)) {
		t.Errorf("after %d entries and votes it holds %.20s", model, got)
	}
}

// TestMoveLeavesNoOldPages: what bolt had deleted would stay for ever in a file that is hardly written.
func TestMoveLeavesNoOldPages(t *testing.T) {
	dir := t.TempDir()
	s, logs := unmoved(t, dir), entries(11, 11, 2)
	logs[0].Data = []byte(strings.Repeat("password", 10_000))
	found := func() bool { return strings.Contains(fmt.Sprint(filesOf(t, dir)), "password") }
	must(t, s.StoreLogs(logs), s.DeleteRange(11, 11))
	before := found()
	must(t, s.MoveLog(t.Context()))
	if after := found(); !before || after {
		t.Errorf("the deleted entry is in a file: before %t, after %t", before, after)
	}
}

// TestMoveWaitsForRoom: the log keeps its reserve, and goes on where it is.
func TestMoveWaitsForRoom(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=70m"); err != nil {
		t.Skipf("cannot mount a tmpfs: %v", err)
	}
	defer syscall.Unmount(dir, syscall.MNT_DETACH)
	s := unmoved(t, dir)
	if err := s.MoveLog(t.Context()); err == nil || !strings.Contains(err.Error(), "that needs 65 MiB on its disk, and 53 are free") {
		t.Errorf("got %v", err)
	}
	must(t, s.StoreLogs(entries(11, 11, 2)), syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, "size=100m"), s.MoveLog(t.Context()))
}

// moveAndWrite are the steps of a process that is killed: they move the log, begin segments and remove one.
var moveAndWrite = []func(*Store) error{
	func(s *Store) error {
		if s.MoveLog(context.Background()); s.wal() != nil {
			s.wal().rotateAt = 1
		}
		return s.Err() // after any other failure it has to go on in bolt
	},
	func(s *Store) error { return s.DeleteRange(3, 10) },
	func(s *Store) error { return s.StoreLogs(entries(9, 12, 3)) },
	func(s *Store) error { return vote(s, 3, "c") },
}

// acknowledgeSteps is that process. strace counts the calls of each thread.
func acknowledgeSteps(dir string) {
	runtime.LockOSThread()
	s, err := Open(Config{Dir: dir, Fatal: func(error) {}})
	for _, step := range moveAndWrite {
		if err != nil || step(s) != nil {
			return
		}
		fmt.Println("ACK")
	}
}

// TestFaultAtEachCall kills a real process at each system call that changes a file, or lets the call
// fail. Afterwards the store holds what was acknowledged, and at most the next step. Without
// SELFWARE_FLIPS each run tries a third of the calls.
func TestFaultAtEachCall(t *testing.T) {
	if out, err := exec.Command("strace", "-o", os.DevNull, "true").CombinedOutput(); err != nil || testing.Short() {
		t.Skipf("needs strace, and not -short: %v %s", err, out)
	}
	dir, step := t.TempDir(), 3
	if os.Getenv("SELFWARE_FLIPS") != "" {
		step = 1
	}
	must(t, unmoved(t, dir).Close())
	model, err := Load(dir)
	must(t, err)
	states := []string{contents(t, model)}
	for _, do := range moveAndWrite {
		must(t, do(model))
		states = append(states, contents(t, model))
	}
	const calls = "mkdirat,pwrite64,ftruncate,fallocate,fdatasync,fsync,?renameat,?renameat2,unlinkat"
	trace, tried := straced(copyOf(t, dir), "trace="+calls), 0
	for call := range strings.SplitSeq(strings.ReplaceAll(calls, "?", ""), ",") {
		for _, fault := range []string{"signal=KILL", "error=EIO", "error=ENOSPC"} {
			for n := 1 + rand.IntN(step); n <= strings.Count(trace, call+"("); n += step {
				to, inject := copyOf(t, dir), fmt.Sprintf("inject=%s:%s:when=%d", call, fault, n)
				out := straced(to, "trace="+call, "-e", inject)
				if !strings.Contains(out, "(INJECTED)") && !strings.Contains(out, "killed by SIGKILL") || strings.Contains(out, "panic") {
					t.Fatalf("%s: %s", inject, out)
				}
				acked := strings.Count(out, "ACK\n")
				if got := recovers(t, to); got != states[acked] && got != states[min(acked+1, len(moveAndWrite))] {
					t.Errorf("%s, after %d steps: %s", inject, acked, got)
				}
				must(t, os.RemoveAll(to)) // with its reserve
				tried++
			}
		}
	}
	if t.Logf("%d faults", tried); tried < 150/step {
		t.Errorf("hardly anything was tried:\n%s", trace)
	}
}

func straced(dir string, expr ...string) string {
	cmd := exec.Command("strace", append(append([]string{"-f", "-e"}, expr...), os.Args[0])...)
	cmd.Env = append(os.Environ(), childEnv+"=steps", "DIR="+dir)
	out, _ := cmd.CombinedOutput() // it may have been killed
	return string(out)
}

// TestSyncedBeforeReliedOn: a power failure loses what was not synced. So at each rename and each
// acknowledgement all files and folders are synced, but for the end mark; and that is synced before a
// segment is removed, and never ahead of the segments.
func TestSyncedBeforeReliedOn(t *testing.T) {
	dir := t.TempDir()
	must(t, unmoved(t, dir).Close())
	trace := straced(dir, "trace=openat,mkdirat,pwrite64,write,fdatasync,fsync,?renameat,?renameat2,unlinkat", "-y")
	if !strings.Contains(trace, "openat(") {
		t.Skipf("needs strace: %s", trace)
	}
	if err := syncedInOrder(trace, dir); err != nil {
		t.Errorf("%v\n%s", err, trace)
	}
	for _, call := range []string{"fsync(", "fdatasync("} {
		if syncedInOrder(strings.ReplaceAll(trace, call, "nothing("), dir) == nil {
			t.Errorf("a trace without %s) passes", call)
		}
	}
}

func syncedInOrder(trace, dir string) error {
	dirty, endDirty := make(map[string]bool), false
	calls := regexp.MustCompile(`(\w+)\(.*?(` + regexp.QuoteMeta(dir) + `[^">]*|"ACK).*`)
	for _, m := range calls.FindAllStringSubmatch(trace, -1) {
		line, call, path := m[0], m[1], m[2]
		isEnd, isSegment, renames := filepath.Base(path) == endName, strings.HasSuffix(path, ".wal"), strings.HasPrefix(call, "rename")
		if len(dirty) > 0 && (renames || path == `"ACK` || isEnd && call == "pwrite64") || endDirty && isSegment && call == "unlinkat" {
			return fmt.Errorf("%v, or the end mark, is not synced at %s", dirty, line)
		}
		switch {
		case isEnd:
			endDirty = call != "fdatasync"
		case strings.HasSuffix(call, "sync"):
			delete(dirty, path)
		case call == "pwrite64":
			dirty[path] = true
		case renames || call == "mkdirat" || isSegment && strings.Contains(line, "O_CREAT"):
			dirty[filepath.Dir(path)] = true
		}
	}
	return nil
}
