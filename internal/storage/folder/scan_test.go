package folder

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// dropFileAccess makes the test's goroutine access files as an ordinary user, and returns a folder for that user.
func dropFileAccess(t *testing.T) string {
	dir, err := os.MkdirTemp("", "folder-test")
	check(t, err)
	t.Cleanup(func() { check(t, RemoveAll(dir)) })
	if os.Getuid() == 0 {
		const nobody = 65534
		check(t, os.Chown(dir, nobody, nobody))
		// The thread ends with the test's goroutine, because it is never unlocked.
		runtime.LockOSThread()
		check(t, syscall.Setfsuid(nobody))
	}
	return dir
}

func wantChanged(t *testing.T, err error, path string) {
	t.Helper()
	if changed, ok := errors.AsType[*ChangedError](err); !ok || changed.Path != path {
		t.Errorf("got %v, want a ChangedError for %q", err, path)
	}
}

func TestScan(t *testing.T) {
	dir := tempDir(t)
	large := strings.Repeat("12345", (blocksPerJob+1)*BlockSize/5)
	nodes{
		".": {mode: fs.ModeDir | 0o700}, ".git": dirNode(), ".git/out": linkNode("/etc"), "a": dirNode(), "a.b": linkNode("a/run"),
		"a/run": {mode: fs.ModeSetuid | 0o700, data: "program"}, "large": fileNode(large), "secret": {mode: 0o600, data: "x"},
	}.writeTo(t, dir)
	check(t, os.Link(dir+"/secret", dir+"/twin"))
	check(t, syscall.Mkfifo(dir+"/pipe", 0o600))
	m, special, err := Scan(t.Context(), dir, func(path string, isDir bool) bool { return path == ".git" && isDir })
	check(t, err)
	run := fileEntry("a/run", "program")
	run.Mode = ModeExecutable
	want := manifestOf(dirEntry("a"), run, linkEntry("a.b", "a/run"), fileEntry("large", large), fileEntry("secret", "x"), fileEntry("twin", "x"))
	if m.Digest() != want.Digest() || !slices.Equal(special, []string{"pipe"}) {
		t.Errorf("the manifest differs by %+v, and the special files are %q", Diff(want, m), special)
	}

	_, _, err = Scan(t.Context(), dir, nil)
	wantError(t, err, `the link ".git/out" to "/etc" leads out of the folder`)
	_, _, err = Scan(t.Context(), dir+"/pipe", nil)
	wantError(t, err, "not a directory")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, _, err = Scan(ctx, dir, nil)
	wantError(t, err, "canceled")
}

func TestScanRefusesTooManyBytes(t *testing.T) {
	dir := tempDir(t)
	check(t, os.WriteFile(dir+"/sparse", nil, 0o600))
	check(t, os.Truncate(dir+"/sparse", MaxShippedBytes+1))
	if _, _, err := Scan(t.Context(), dir, nil); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v", err)
	}
}

func TestUnreadableEntriesAreNamed(t *testing.T) {
	dir := dropFileAccess(t)
	check(t, os.Mkdir(dir+"/\x1b[2J", 0))
	_, _, err := Scan(t.Context(), dir, nil)
	wantError(t, err, `cannot read the folder "\x1b[2J": permission denied`)

	check(t, os.WriteFile(dir+"/file", []byte("x"), 0))
	r, err := NewReader(dir, manifestOf(fileEntry("file", "x")))
	check(t, err)
	defer r.Close()
	_, err = r.ReadBlock(0, nil)
	wantError(t, err, `cannot read "file": permission denied`)
}

func TestScanNoticesAFileThatChanges(t *testing.T) {
	dir := tempDir(t)
	check(t, os.WriteFile(dir+"/a", []byte("short"), 0o600))
	check(t, os.WriteFile(dir+"/b", nil, 0o600))
	_, _, err := Scan(t.Context(), dir, func(path string, _ bool) bool {
		if path == "b" {
			check(t, os.WriteFile(dir+"/a", []byte("now longer"), 0o600))
		}
		return false
	})
	wantChanged(t, err, "a")
}

func TestReaderNoticesChanges(t *testing.T) {
	all := nodes{".": {mode: fs.ModeDir | 0o700}}
	for _, name := range []string{"edited", "pipe", "removed", "same", "shortened"} {
		all[name] = node{mode: 0o600, data: name}
	}
	source := newSource(t, all)
	check(t, os.WriteFile(source.dir+"/edited", []byte("EDITED"), 0o600))
	check(t, errors.Join(os.Remove(source.dir+"/pipe"), syscall.Mkfifo(source.dir+"/pipe", 0o600)))
	check(t, errors.Join(os.Remove(source.dir+"/removed"), os.Truncate(source.dir+"/shortened", 2)))
	for _, name := range []string{"edited", "pipe", "removed", "shortened"} {
		_, err := source.ReadHash(HashBlock([]byte(name)), nil)
		wantChanged(t, err, name)
	}
	entry, _ := source.manifest.Find("same")
	if data, err := source.ReadBlock(source.Index().Number(entry, 0), nil); err != nil || string(data) != "same" {
		t.Errorf("got %q, %v", data, err)
	}
	wantChanged(t, source.Send(t.Context(), io.Discard, source.Index().Needed(), Fastest, nil), "edited")
	_, err := source.ReadBlock(5, nil)
	wantError(t, err, "no such block")
	_, err = source.ReadHash(Hash{1}, nil)
	wantError(t, err, "no such block")
}
