package volume

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
)

func TestSocketsAreRestored(t *testing.T) {
	t.Chdir(t.TempDir())
	const data, path = "data", "data/run/socket"
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	listen := func() (*net.UnixListener, os.FileInfo) {
		check(os.RemoveAll(path))
		l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path})
		check(err, SaveSockets(data))
		info, err := os.Lstat(path)
		check(err)
		return l, info
	}
	expect := func(when string, want os.FileInfo) {
		t.Helper()
		check(RestoreSockets(data))
		if got, _ := os.Lstat(path); got != want && !os.SameFile(got, want) {
			t.Fatalf("%s, the path has %v, want %v", when, got, want)
		}
	}
	check(os.MkdirAll(filepath.Dir(path), 0o700))
	old, ofOld := listen()
	extra, ofExtra := listen()
	expect("while both listen", ofExtra)
	extra.Close()
	expect("after the second has deleted the path", ofOld)
	crashed, _ := listen()
	crashed.SetUnlinkOnClose(false)
	crashed.Close()
	expect("after a crash", ofOld)

	check(os.Remove(path), os.WriteFile(path, nil, 0o600))
	file, _ := os.Lstat(path)
	expect("with a file in its place", file)
	check(os.RemoveAll("data/run"), os.Mkdir("outside", 0o700), os.Symlink("../outside", "data/run"))
	if err := RestoreSockets(data); err == nil || len(listNames("outside")) > 0 {
		t.Errorf("with a link that leaves the volume: %v, and %q outside", err, listNames("outside"))
	}
	check(os.Remove("data/run"), os.Mkdir("data/run", 0o700))
	expect("in a new folder", ofOld)

	old.SetUnlinkOnClose(false)
	old.Close()
	expect("after all have closed", nil)
	if left := listNames(socketsFolder); len(left) > 0 {
		t.Errorf("%q are still saved", left)
	}
}
