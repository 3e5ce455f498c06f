package folder

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"

	"github.com/selfware/selfware/internal/base/linux"
)

// node is an entry of a folder as tests see it, without using the code under test.
type node struct {
	mode fs.FileMode
	// data is the content of a file or the target of a link.
	data    string
	modTime int64
	// uid and gid are 0 unless they belong to containers.
	uid, gid   int
	capability string
}

// nodes is a folder, by path.
type nodes map[string]node

const someTime = 1_700_000_000_123_456_789

func (n node) String() string {
	return fmt.Sprintf("mode %v, owner %d:%d, capability %x, time %d and %d bytes", n.mode, n.uid, n.gid, n.capability, n.modTime, len(n.data))
}

func dirNode() node               { return node{mode: fs.ModeDir | 0o555, modTime: someTime} }
func fileNode(data string) node   { return node{mode: 0o444, data: data, modTime: someTime} }
func linkNode(target string) node { return node{mode: fs.ModeSymlink | 0o777, data: target} }

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %s", err, text)
	}
}

// tempDir is like t.TempDir, but can remove read-only folders.
func tempDir(t testing.TB) string {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	t.Cleanup(func() { check(t, RemoveAll(dir)) })
	return dir
}

func (all nodes) sortedPaths() []string { return slices.SortedFunc(maps.Keys(all), ComparePaths) }

func (all nodes) writeTo(t testing.TB, dir string) {
	t.Helper()
	paths := all.sortedPaths()
	for _, p := range paths {
		switch n, name := all[p], filepath.Join(dir, p); n.mode.Type() {
		case fs.ModeDir:
			check(t, os.MkdirAll(name, 0o700))
		case fs.ModeSymlink:
			check(t, os.Symlink(n.data, name))
		default:
			check(t, os.WriteFile(name, []byte(n.data), 0o600))
		}
	}
	for _, p := range slices.Backward(paths) {
		n, name := all[p], filepath.Join(dir, p)
		if n.uid != 0 {
			check(t, os.Lchown(name, n.uid, n.gid))
		}
		if n.mode.Type() != fs.ModeSymlink {
			check(t, os.Chmod(name, n.mode))
			check(t, os.Chtimes(name, time.Time{}, time.Unix(0, n.modTime)))
		}
		if n.capability != "" {
			check(t, unix.Setxattr(name, CapabilityXattr, []byte(n.capability), 0))
		}
	}
}

func readNode(t testing.TB, name string) node {
	info, err := os.Lstat(name)
	check(t, err)
	n := node{mode: info.Mode(), modTime: info.ModTime().UnixNano()}
	if stat := info.Sys().(*syscall.Stat_t); layout.IsContainerID(stat.Uid) {
		n.uid, n.gid = int(stat.Uid), int(stat.Gid)
	}
	switch info.Mode().Type() {
	case fs.ModeDir:
	case fs.ModeSymlink:
		n.data, err = os.Readlink(name)
		check(t, err)
		if n.uid == 0 {
			n.modTime = 0 // only an image with owners keeps the times of links
		}
	default:
		data, err := os.ReadFile(name)
		check(t, err)
		capability := make([]byte, 64)
		length, _ := unix.Getxattr(name, CapabilityXattr, capability)
		n.data, n.capability = string(data), string(capability[:max(length, 0)])
	}
	return n
}

func readNodes(t testing.TB, dir string) nodes {
	all := nodes{}
	check(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		check(t, err)
		p, err := filepath.Rel(dir, name)
		all[p] = readNode(t, name)
		return err
	}))
	return all
}

// differenceTo describes the first difference, and returns "" if there is none.
func (all nodes) differenceTo(want nodes) string {
	for _, p := range append(want.sortedPaths(), all.sortedPaths()...) {
		if a, b := all[p], want[p]; a != b {
			return fmt.Sprintf("%q has %v, want %v (same content: %v)", p, a, b, a.data == b.data)
		}
	}
	return ""
}

func wantFolder(t testing.TB, dir string, want nodes) {
	t.Helper()
	if difference := readNodes(t, dir).differenceTo(want); difference != "" {
		t.Fatal(difference)
	}
}

func randomText(random *rand.Rand, length int) string {
	data := make([]byte, length)
	rand.NewChaCha8([32]byte{byte(random.Uint32()), byte(random.Uint32()), byte(random.Uint32()), byte(random.Uint32())}).Read(data)
	return string(data)
}

// randomNodes returns a shipped folder with odd names, holes, repeated blocks and links.
func randomNodes(random *rand.Rand, count int) nodes {
	names := []string{"a", "a.b", "a b", "a-", "-", "\xff\xfe", "new\nline", "...", `back\slash`, strings.Repeat("n", 255)}
	blocks := []string{string(zeroBlock[:]), randomText(random, BlockSize), strings.Repeat("text", BlockSize/4)}
	all, dirs := nodes{".": dirNode()}, []string{"."}
	for len(all) <= count {
		p := path.Join(dirs[random.IntN(len(dirs))], names[random.IntN(len(names))])
		if _, taken := all[p]; taken || len(p) > 1000 {
			p = fmt.Sprint("file", len(all))
		}
		n := fileNode("")
		switch random.IntN(8) {
		case 0, 1:
			n, dirs = dirNode(), append(dirs, p)
		case 2:
			all[p] = linkNode(strings.Repeat("../", strings.Count(p, "/")) + "missing")
			continue
		case 3, 4:
			for range random.IntN(4) {
				n.data += blocks[random.IntN(len(blocks))]
			}
			n.data += blocks[random.IntN(len(blocks))][:random.IntN(3)*500]
		default:
			n.data, n.mode = randomText(random, random.IntN(2000)), n.mode|fs.FileMode(random.IntN(2)*0o111)
		}
		n.modTime += random.Int64N(1e15)
		all[p] = n
	}
	return all
}

// sourceFolder is a folder on disk that has been scanned.
type sourceFolder struct {
	*Reader
	dir      string
	manifest *Manifest
}

func newSource(t testing.TB, all nodes) sourceFolder {
	t.Helper()
	dir := tempDir(t)
	all.writeTo(t, dir)
	return openSource(t, dir)
}

func openSource(t testing.TB, dir string) sourceFolder {
	t.Helper()
	m, _, err := Scan(t.Context(), dir, nil)
	check(t, err)
	r, err := NewReader(dir, m)
	check(t, err)
	t.Cleanup(func() { r.Close() })
	return sourceFolder{r, dir, m}
}

func (s sourceFolder) streamOf(t testing.TB, set BlockSet) *bytes.Buffer {
	t.Helper()
	var stream bytes.Buffer
	check(t, s.Send(t.Context(), &stream, set, Smallest, nil))
	return &stream
}

// imageOptions say how an image is written.
type imageOptions struct {
	setsOwners bool
	// earlier is nil, or a folder to link from.
	earlier *Reader
}

// destination has the paths for a Writer, in two different parents.
type destination struct {
	partial, final string
	imageOptions
}

func newDestination(t testing.TB, dir string) destination {
	check(t, os.Mkdir(dir+"/work", 0o700))
	check(t, os.Mkdir(dir+"/files", 0o700))
	return destination{partial: dir + "/work/folder", final: dir + "/files/folder"}
}

func (d destination) openWriter(t testing.TB, m *Manifest, disk disk) *Writer {
	t.Helper()
	w, err := newWriter(t.Context(), d.partial, d.final, m, disk, d.setsOwners)
	check(t, err)
	t.Cleanup(func() { w.Close() })
	if d.earlier != nil {
		check(t, w.LinkFrom(t.Context(), d.earlier))
	}
	return w
}

// completeFrom sends the missing blocks and finishes the folder.
func (d destination) completeFrom(t testing.TB, source sourceFolder, disk disk) {
	t.Helper()
	w := d.openWriter(t, source.manifest, disk)
	check(t, receiveStream(w, source.streamOf(t, w.Missing())))
	check(t, w.Finish(t.Context()))
}

// unsyncedDisk keeps tests from waiting for the disk.
type unsyncedDisk struct{ realDisk }

func (unsyncedDisk) syncFile(*os.File) error                  { return nil }
func (unsyncedDisk) syncWrittenFiles(*linux.WriteWatch) error { return nil }
func (unsyncedDisk) syncFileSystem(*linux.WriteWatch) error   { return nil }

// receiveStream reads a stream of blocks to its end and calls Put for each, as a store does.
func receiveStream(w *Writer, r io.Reader) error {
	for decoder := NewDecoder(r); ; {
		number, data, err := decoder.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = w.Put(number, data)
		}
		if err != nil {
			return err
		}
	}
}
