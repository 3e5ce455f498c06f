package volume

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// testSettleTime is longer than a tick of the clock that file times come from.
const testSettleTime = 25 * time.Millisecond

// letFilesSettle waits for real time to pass, which a bubble's timers cannot do.
func letFilesSettle() {
	for end := fileClock() + int64(testSettleTime); fileClock() <= end; {
		runtime.Gosched()
	}
}

// describeTree describes each entry of a folder, without the code that is tested.
func describeTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, firstNames := map[string]string{}, map[uint64]string{}
	err := filepath.Walk(dir, func(full string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		name, st := "."+strings.TrimPrefix(full, dir), statOf(info)
		if firstNames[st.Ino] == "" {
			firstNames[st.Ino] = name
		}
		var content []byte
		if info.Mode().IsRegular() {
			content, err = os.ReadFile(full)
		}
		target, _ := os.Readlink(full)
		note := make([]byte, 16)
		n, _ := unix.Lgetxattr(full, "user.note", note)
		entries[name] = fmt.Sprintf("%v %d %d:%d %d %d bytes %.6x -> %q = %q note %q", info.Mode(), st.Rdev, st.Uid, st.Gid,
			info.ModTime().UnixNano(), len(content), sha256.Sum256(content), target, firstNames[st.Ino], note[:max(n, 0)])
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return entries
}

func (c *testCluster) expectTree(what, dir string, want map[string]string) {
	c.Helper()
	got := describeTree(c.T, dir)
	for _, names := range []map[string]string{want, got} {
		for name := range names {
			if got[name] != want[name] {
				c.Fatalf("%s, %q is\n%s, want\n%s", what, name, got[name], want[name])
			}
		}
	}
}

func randomBytes(seed uint64, size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16)}).Read(data)
	return data
}

// path returns the path of an entry of the volume on its home.
func (c *testCluster) path(name string) string { return filepath.Join(c.home.data(), name) }

func (c *testCluster) write(name string, content []byte) {
	c.Helper()
	c.must(errors.Join(os.MkdirAll(filepath.Dir(c.path(name)), 0o755), os.WriteFile(c.path(name), content, 0o644)))
}

// writeVariety fills the volume with every kind of entry and attribute.
func (c *testCluster) writeVariety() {
	c.write("base/table", randomBytes(1, 3*folder.BlockSize+100))
	c.write("base/empty", nil)
	c.write("odd \x1b\xff\n name", []byte("odd"))
	c.write("locked/file", []byte("read-only"))
	c.write("sparse", []byte("head"))
	if os.Geteuid() == 0 {
		c.must(os.Lchown(c.path("base/table"), 1234, 5678))
	}
	_ = unix.Setxattr(c.path("locked/file"), "user.note", []byte("kept"), 0) // not every file system can
	c.must(errors.Join(
		os.Truncate(c.path("sparse"), 4<<20), os.Link(c.path("base/table"), c.path("second-name")),
		os.Symlink("/does/not/exist", c.path("link")), unix.Mkfifo(c.path("pipe"), 0o640),
		os.Link(c.path("pipe"), c.path("second-pipe")), os.Mkdir(c.path("shared"), 0o700), unix.Chmod(c.path("shared"), 0o3777),
		unix.Chmod(c.path("base/table"), 0o4750), os.Chmod(c.path("locked/file"), 0o400), os.Chmod(c.path("locked"), 0o500),
	))
}

func (c *testCluster) expectSparse(name string) {
	c.Helper()
	info, err := os.Stat(c.path(name))
	c.must(err)
	if used := statOf(info).Blocks * 512; used > info.Size()/4 {
		c.Errorf("%s uses %d bytes for a size of %d", name, used, info.Size())
	}
}

// mutate makes random changes below dir. Changes that are impossible are left out.
func mutate(r *rand.Rand, dir string, count int) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return
	}
	defer root.Close()
	names := []string{"a", "b", "c", "d", "a/a", "a/b", "b/a", "a/a/a", "a.b"}
	offset := func() int64 { return int64(r.IntN(4)*folder.BlockSize + r.IntN(3)*r.IntN(1000)) }
	edit := func(name string, change func(*os.File)) {
		if f, err := root.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o640); err == nil {
			change(f)
			f.Close()
		}
	}
	for range count {
		name, other := names[r.IntN(len(names))], names[r.IntN(len(names))]
		switch r.IntN(12) {
		case 0, 1, 2:
			edit(name, func(f *os.File) { _, _ = f.WriteAt(randomBytes(r.Uint64(), int(offset())), offset()) })
		case 3:
			edit(name, func(f *os.File) { _, _ = f.WriteAt(make([]byte, offset()), offset()) })
		case 4:
			edit(name, func(f *os.File) { _ = f.Truncate(offset()) })
		case 5:
			edit(name, func(f *os.File) { _ = unix.Fsetxattr(int(f.Fd()), "user.note", []byte(other), 0) })
		case 6:
			edit(name, func(f *os.File) {
				_, _ = unix.Fremovexattr(int(f.Fd()), "user.note"), f.Chmod(0o400|fs.FileMode(r.IntN(0o400)))
			})
		case 7:
			_ = root.RemoveAll(name)
		case 8:
			_ = root.Rename(name, other)
		case 9:
			_, _ = root.Remove(name), root.MkdirAll(name, 0o750)
		case 10:
			_, _ = root.RemoveAll(name), root.Symlink(other, name)
		case 11:
			_, _ = root.Remove(other), root.Link(name, other)
		}
	}
}
