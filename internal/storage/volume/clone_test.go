package volume

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
)

// createFiles returns a file with content, and an empty file, in a folder.
func createFiles(t *testing.T, dir string, content []byte) (full, empty *os.File) {
	t.Helper()
	full, fullErr := os.CreateTemp(dir, "")
	empty, emptyErr := os.CreateTemp(dir, "")
	_, writeErr := full.Write(content)
	if err := errors.Join(fullErr, emptyErr, writeErr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(full.Close(), empty.Close(), os.Remove(full.Name()), os.Remove(empty.Name())) })
	return full, empty
}

func canClone(t *testing.T, dir string) bool {
	from, to := createFiles(t, dir, []byte("x"))
	return unix.IoctlFileClone(int(to.Fd()), int(from.Fd())) == nil
}

func TestFilesAreClonedOnXFS(t *testing.T) {
	need.TestAll(t)
	need.Root(t)
	need.Program(t, "mkfs.xfs")
	dir := t.TempDir()
	mount := exec.Command("sh", "-ec", "truncate -s 300M disk; mkfs.xfs -q disk; mkdir xfs; mount -o loop disk xfs")
	mount.Dir, dir = dir, filepath.Join(dir, "xfs")
	if output, err := mount.CombinedOutput(); err != nil {
		t.Skipf("needs XFS on a loop device: %s", output)
	}
	t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
	content := randomBytes(1, 1<<20)
	from, to := createFiles(t, dir, content)
	noSpace := &spaceGuard{free: func() (int64, error) { return 0, nil }}
	if err := copyContent(nil, to, from, int64(len(content)), noSpace); err != nil {
		t.Fatalf("a clone needs no space: %v", err)
	}
	_, writeErr := from.WriteAt([]byte("later"), 0)
	got, readErr := os.ReadFile(to.Name())
	if err := errors.Join(writeErr, readErr); err != nil || !bytes.Equal(got, content) {
		t.Errorf("the clone has changed with its original: %v", err)
	}
}
