package raftstore

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/selfware/selfware/internal/test/need"
)

// TestShrink: a file that large entries have left mostly free is small after the next
// start, and holds the same. What a crash left of an earlier try does not matter.
func TestShrink(t *testing.T) {
	need.NotShort(t)
	dir := t.TempDir()
	used(t, dir)
	file := filepath.Join(dir, fileName)
	s, err := Open(Config{Dir: dir, Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.StoreLogs(large(65, 90, 4<<20)), s.DeleteRange(65, 90), s.StoreLogs(entries(65, 70, 2)),
		os.WriteFile(filepath.Join(dir, tempFileName), []byte("half"), 0o600)); err != nil {
		t.Fatal(err)
	}
	want := contents(t, s)
	s.Close()
	if fi, _ := os.Stat(file); fi.Size() < shrinkMinFileSize {
		t.Fatalf("the file has %d bytes: nothing is tried", fi.Size())
	}
	if err := Copy(dir, t.TempDir()); err != nil {
		t.Error(err)
	}
	if fi, _ := os.Stat(file); fi.Size() < shrinkMinFileSize {
		t.Error("a reader has changed it")
	}
	for range 2 {
		if got, err := same(t, dir); err != nil || got != want {
			t.Errorf("%v, it holds\n%s\nwant\n%s", err, got, want)
		}
	}
	if fi, _ := os.Stat(file); fi.Size() > 1<<20 {
		t.Errorf("the file still has %d bytes", fi.Size())
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*.new")); len(left) > 0 {
		t.Errorf("left behind: %s", left)
	}
}

// TestShrinkFails: a start that cannot write a smaller file goes on with the one it has.
func TestShrinkFails(t *testing.T) {
	dir := t.TempDir()
	used(t, dir)
	file := filepath.Join(dir, fileName)
	want, _ := same(t, dir)
	if err := errors.Join(os.Truncate(file, shrinkMinFileSize), os.MkdirAll(filepath.Join(dir, tempFileName, "x"), 0o700)); err != nil {
		t.Fatal(err)
	}
	if got, err := same(t, dir); err != nil || got != want {
		t.Errorf("%v, it holds\n%s\nwant\n%s", err, got, want)
	}
	if fi, _ := os.Stat(file); fi.Size() < shrinkMinFileSize {
		t.Error("it was written anew: nothing is tried")
	}
}

// TestShrinkOutlivesAPowerCut: the smaller file is synced before it takes the other's
// place, and its folder after that, before anything is written to it.
func TestShrinkOutlivesAPowerCut(t *testing.T) {
	need.NotShort(t)
	strace, err := exec.LookPath("strace")
	if err != nil {
		t.Skip("needs the program strace")
	}
	dir := t.TempDir()
	used(t, dir)
	if err := os.Truncate(filepath.Join(dir, fileName), shrinkMinFileSize); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(strace, "-f", "-y", "-e", "trace=pwrite64,fdatasync,fsync,renameat", os.Args[0])
	cmd.Env = append(os.Environ(), childEnv+"=shrink", "DIR="+dir)
	trace, err := cmd.CombinedOutput()
	if err != nil && strings.Contains(string(trace), "ptrace") {
		t.Skipf("strace may not trace here: %s", trace)
	}
	before, after, renamed := strings.Cut(string(trace), "renameat(")
	write, sync := strings.LastIndex(before, "pwrite64("), strings.LastIndex(before, "fdatasync(")
	if !renamed || write < 0 || sync < write || !strings.Contains(before[sync:], tempFileName) {
		t.Errorf("the file is not synced before it is renamed\n%s", trace)
	}
	if i := strings.Index(after, "fsync("); i < 0 || !strings.Contains(after[i:], dir+">") || strings.Contains(after[:i], "pwrite64(") {
		t.Errorf("the folder is not synced after it\n%s", trace)
	}
}

// TestLockOfAFormerFile: who has waited for the lock of a file that is no longer the
// node's gets nothing.
func TestLockOfAFormerFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), fileName)
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := checkNotReplaced(f, path); err != nil {
		t.Error(err)
	}
	next := path + "2"
	if err := errors.Join(os.WriteFile(next, nil, 0o600), os.Rename(next, path)); err != nil {
		t.Fatal(err)
	}
	if err := checkNotReplaced(f, path); !errors.Is(err, bolterrors.ErrTimeout) {
		t.Errorf("got %v", err)
	}
}
