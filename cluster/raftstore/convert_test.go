package raftstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/seed"
)

// unconverted is a store of version 0.2 with a vote, a snapshot, deleted entries and the gap of a restore.
func unconverted(t *testing.T, dir string) *Store {
	s := smallSegments(t, dir)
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
// converts it, and after that, and nothing may be left over.
func recovers(t *testing.T, dir string) string {
	t.Helper()
	loaded, err := Load(dir)
	must(t, err)
	want := contents(t, loaded)
	for range 2 {
		if got, err := same(t, dir); got != want {
			t.Errorf("opened %s (%v)\nloaded %s", got, err, want)
		}
		checkConverted(t, dir)
	}
	return want
}

// checkConverted checks that a folder has nothing but a raft.db without keyMoved, its bounds file, and
// snapshots.
func checkConverted(t *testing.T, dir string) {
	t.Helper()
	if files, err := os.ReadDir(dir); len(files) != 3 {
		t.Errorf("the folder holds %s (%v)", files, err)
	}
	has, err := lockAndVerify(filepath.Join(dir, fileName))
	if _, moved := has.conf[keyMoved]; moved || err != nil {
		t.Errorf("%s says that the log has moved: %t (%v)", fileName, moved, err)
	}
}

// writeUntilConverted stores entries and votes until the conversion in the background is done.
func writeUntilConverted(t *testing.T, s *Store) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); s.unconvertedWAL() != nil; {
		last, err := s.LastIndex()
		must(t, err, s.StoreLogs(entries(last+1, last+1, 2)), vote(s, last+1, "b"))
		if time.Now().After(deadline) {
			t.Fatal("the log is not converted")
		}
	}
}

// TestCrashAfterEachStepOfTheConversion, with entries and votes written between the steps.
func TestCrashAfterEachStepOfTheConversion(t *testing.T) {
	dir := t.TempDir()
	s := unconverted(t, dir)
	c, want := s.newConversion(), ""
	defer c.cleanUp()
	for i, step := range c.steps(t.Context()) {
		if next := uint64(11 + i); !c.locked {
			must(t, s.StoreLogs(entries(next, next, 2)), vote(s, next, "b"))
			want = contents(t, s)
		}
		must(t, step())
		if got := recovers(t, copyOf(t, dir)); got != want {
			t.Errorf("after step %d: %s\nwant %s", i, got, want)
		}
	}
}

// TestConvertEmptyLog: the term and the vote are kept.
func TestConvertEmptyLog(t *testing.T) {
	dir := t.TempDir()
	s := smallSegments(t, dir)
	must(t, vote(s, 4, "a"), s.SetUint64([]byte("CurrentTerm"), 4), s.Close())
	if got := recovers(t, dir); got != "0..0:; term 4, vote 4 a; snapshots" {
		t.Errorf("got %s", got)
	}
}

// TestOutdatedCopyIsIgnored: version 0.2 has run after an interrupted conversion, and has left the new file.
func TestOutdatedCopyIsIgnored(t *testing.T) {
	dir := t.TempDir()
	s := unconverted(t, dir)
	c := s.newConversion()
	must(t, c.createFile(), c.copyEntries(t.Context()), c.copyValues(), c.to.Close())
	must(t, s.DeleteRange(10, 10), s.StoreLogs(entries(10, 11, 3)), vote(s, 3, "b"))
	want := contents(t, s)
	must(t, s.Close())
	if got := recovers(t, dir); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestDeletionDuringTheConversion: the copy may have entries that are gone, so it does not count.
func TestDeletionDuringTheConversion(t *testing.T) {
	dir := t.TempDir()
	s := unconverted(t, dir)
	c := s.newConversion()
	must(t, c.createFile(), c.copyEntries(t.Context()), s.DeleteRange(10, 10), s.StoreLogs(entries(10, 11, 3)), c.copyEntries(t.Context()))
	if err := c.lockStore(); !errors.Is(err, errDeletedMeanwhile) {
		t.Errorf("got %v", err)
	}
	c.cleanUp()
	want := contents(t, s)
	must(t, s.convertToBolt(t.Context()), s.Close())
	if got := recovers(t, dir); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestRetryBetweenTheRenames: a full disk has refused the second rename. The store begins new segments in
// wal.new, and the next attempt converts them.
func TestRetryBetweenTheRenames(t *testing.T) {
	dir := t.TempDir()
	s := unconverted(t, dir)
	c := s.newConversion()
	steps := c.steps(t.Context())
	for _, step := range steps[:len(steps)-1] {
		must(t, step())
	}
	c.cleanUp()
	must(t, s.StoreLogs(entries(11, 30, 2)), s.StoreLogs(entries(31, 32, 2)))
	want, crashed := contents(t, s), copyOf(t, dir)
	must(t, s.convertToBolt(t.Context()), s.Close())
	checkConverted(t, dir)
	for _, dir := range []string{dir, crashed} {
		if got := recovers(t, dir); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// TestCloseDuringTheConversion: the next start converts the log.
func TestCloseDuringTheConversion(t *testing.T) {
	dir := t.TempDir()
	s := unconverted(t, dir)
	must(t, s.StoreLogs(large(11, 20, convertInOpen/9)))
	want := contents(t, s)
	must(t, s.Close())
	cfg := Config{Dir: dir, Deadline: time.Minute, Fatal: func(err error) { t.Error(err) }}
	s, err := Open(cfg)
	must(t, err)
	must(t, s.Close())
	if pathExists(filepath.Join(dir, tempFileName)) {
		t.Error("the unfinished copy was left")
	}
	s, err = Open(cfg)
	must(t, err)
	defer s.Close()
	s.disk.converter.Wait()
	if contents(t, s) != want || s.unconvertedWAL() != nil {
		t.Error("the log has changed, or is not converted")
	}
}

// TestLargeLogIsConvertedUnderLoad: no write is lost that runs beside the conversion, the store stays
// locked, and the counters of Written do not go back.
func TestLargeLogIsConvertedUnderLoad(t *testing.T) {
	need.NotShort(t)
	dir := t.TempDir()
	s := unconverted(t, dir)
	must(t, s.StoreLogs(large(11, 20, convertInOpen/9)), s.Close())
	s, err := Open(Config{Dir: dir, Deadline: time.Minute, Fatal: func(err error) { t.Error(err) }})
	must(t, err)
	defer s.Close()
	writeUntilConverted(t, s)
	if _, err := Inspect(dir); !errors.Is(err, ErrInUse) {
		t.Errorf("a second process: %v", err)
	}
	last, err := s.LastIndex()
	if syncs, _ := s.Written(); syncs < 3*(last-20) {
		t.Errorf("%d syncs for %d entries and votes", syncs, last-20)
	}
	want := contents(t, s)
	must(t, err, s.Close())
	checkConverted(t, dir)
	if got := recovers(t, dir); got != want || strings.Count(got, "/2 ") < int(last-20) {
		t.Errorf("of %d entries it holds %.20s", last, got)
	}
}

// TestConversionWaitsForRoom: the store opens on a full disk and keeps writing to its segments. When there
// is room it is converted without a restart, and still has a reserve.
func TestConversionWaitsForRoom(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=70m"); err != nil {
		t.Skipf("cannot mount a tmpfs: %v", err)
	}
	defer syscall.Unmount(dir, syscall.MNT_DETACH)
	must(t, unconverted(t, filepath.Join(dir, "raft")).Close())
	other := filepath.Join(dir, "other")
	fill(t, other)
	var logged bytes.Buffer
	cfg := Config{Dir: filepath.Join(dir, "raft"), Fatal: func(err error) { t.Error(err) }, Logger: slog.New(slog.NewTextHandler(&logged, nil))}
	s, err := Open(cfg)
	must(t, err)
	must(t, s.StoreLogs(entries(11, 11, 2)), vote(s, 3, "b"), s.Close())
	if !strings.Contains(logged.String(), "that needs 18 MiB on its disk, and 0 are free") {
		t.Errorf("logged %s", &logged)
	}
	s, err = Open(cfg)
	must(t, err)
	defer s.Close()
	want := contents(t, s)
	must(t, os.Truncate(other, 30<<20))
	poll.Until(t, "the conversion of the log", func() bool { return s.unconvertedWAL() == nil })
	if got := contents(t, s); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	s.disk.converter.Wait() // until the segments are removed
	fill(t, other)
	must(t, s.StoreLogs(large(12, 20, reserveSize/20)))
}

// convertAndWrite are the steps of a process that is killed. They begin and remove segments, as a node does
// that has no room to convert, then convert the log, and write again.
var convertAndWrite = []func(*Store) error{
	func(s *Store) error { return s.DeleteRange(3, 10) },
	func(s *Store) error { return s.StoreLogs(entries(9, 12, 3)) },
	func(s *Store) error {
		if s.unconvertedWAL() != nil && s.convertToBolt(context.Background()) != nil {
			return s.Err() // after any failure that is not fatal, the segments must still work
		}
		return nil
	},
	func(s *Store) error { return s.StoreLogs(entries(13, 14, 3)) },
	func(s *Store) error { return vote(s, 3, "c") },
}

// acknowledgeSteps is that process. strace counts the calls of each thread.
func acknowledgeSteps(dir string) {
	runtime.LockOSThread()
	s, err := openUnconverted(Config{Dir: dir, Fatal: func(error) {}})
	if err != nil {
		return
	}
	s.unconvertedWAL().rotateAt = 1
	for _, step := range convertAndWrite {
		if step(s) != nil {
			return
		}
		fmt.Println("ACK")
	}
}

// TestFaultAtEachCall kills a real process at each system call that changes a file, or lets the call
// fail. Afterwards the store holds what was acknowledged, and at most the next step. Without
// SELFWARE_FLIPS each run tries a third of the calls.
func TestFaultAtEachCall(t *testing.T) {
	need.NotShort(t)
	need.Program(t, "strace")
	if out, err := exec.Command("strace", "-o", os.DevNull, "true").CombinedOutput(); err != nil {
		t.Skipf("needs the right to trace a process: %v %s", err, out)
	}
	dir, step := t.TempDir(), 3
	if os.Getenv("SELFWARE_FLIPS") != "" {
		step = 1
	}
	must(t, unconverted(t, dir).Close())
	model, err := Load(dir)
	must(t, err)
	states := []string{contents(t, model)}
	for _, do := range convertAndWrite {
		must(t, do(model))
		states = append(states, contents(t, model))
	}
	const calls = "pwrite64,ftruncate,fallocate,fdatasync,fsync,?renameat,?renameat2,unlinkat"
	trace, tried := straced(copyOf(t, dir), "trace="+calls), 0
	random := seed.Rand(t)
	for call := range strings.SplitSeq(strings.ReplaceAll(calls, "?", ""), ",") {
		for _, fault := range []string{"signal=KILL", "error=EIO", "error=ENOSPC"} {
			for n := 1 + random.IntN(step); n <= strings.Count(trace, call+"("); n += step {
				to, inject := copyOf(t, dir), fmt.Sprintf("inject=%s:%s:when=%d", call, fault, n)
				out := straced(to, "trace="+call, "-e", inject)
				if !strings.Contains(out, "(INJECTED)") && !strings.Contains(out, "killed by SIGKILL") || strings.Contains(out, "panic") {
					t.Fatalf("%s: %s", inject, out)
				}
				acked := strings.Count(out, "ACK\n")
				if got := recovers(t, to); got != states[acked] && got != states[min(acked+1, len(convertAndWrite))] {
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
	need.CI(t)
	need.Program(t, "strace")
	dir := t.TempDir()
	must(t, unconverted(t, dir).Close())
	trace := straced(dir, "trace=openat,mkdirat,pwrite64,write,fdatasync,fsync,?renameat,?renameat2,unlinkat", "-y")
	if !strings.Contains(trace, "openat(") {
		t.Skipf("needs the right to trace a process: %s", trace)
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
		if len(dirty) > 0 && (renames || path == `"ACK` || call == "unlinkat" && strings.Contains(path, stagedDir) || isEnd && call == "pwrite64") || endDirty && isSegment && call == "unlinkat" {
			return fmt.Errorf("%v, or the end mark, is not synced at %s", dirty, line)
		}
		switch {
		case filepath.Base(path) == boundsFileName:
			// A power cut may lose this file's writes: see TestUnusableBoundsFileIsIgnored.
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
