package volume

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/test/need"
)

// newData returns the empty data folder of a volume without a node.
func (c *testCluster) newData() string {
	data := filepath.Join(c.TempDir(), dataFolder)
	c.must(os.Mkdir(data, privateMode))
	return data
}

func (c *testCluster) packData(data string) []byte {
	var archive bytes.Buffer
	c.must(packFolder(c.Context(), data, &archive))
	return archive.Bytes()
}

func (c *testCluster) unpackData(archive []byte) string {
	data := c.newData()
	c.must(unpack(c.Context(), data, bytes.NewReader(archive), func() (int64, error) { return math.MaxInt32, nil }, func(int64) {}))
	return data
}

func (c *testCluster) writeSparse(path string, size int64, offsets ...int64) {
	f, err := os.Create(path)
	c.must(err)
	for _, offset := range offsets {
		_, err := f.WriteAt([]byte("data"), offset)
		c.must(err)
	}
	c.must(errors.Join(f.Truncate(size), f.Close()))
}

func TestSparseFilesStaySmall(t *testing.T) {
	c := &testCluster{T: t}
	data := c.newData()
	c.writeSparse(data+"/only a hole", 1<<20)
	c.writeSparse(data+"/ends with data", 1<<20+3, 1<<20-1)
	c.writeSparse(data+"/"+strings.Repeat("long \xff", 30), 1<<20+1, 0, 64<<10, 128<<10, 192<<10, 256<<10)
	_ = unix.Setxattr(data+"/ends with data", "user.note", []byte("kept"), 0) // not every file system can
	c.must(errors.Join(os.Link(data+"/only a hole", data+"/second name"), os.WriteFile(data+"/plain", []byte("plain"), 0o600)))
	want, archive := describeTree(t, data), c.packData(data)
	if len(archive) > 64<<10 {
		t.Errorf("the archive has %d bytes", len(archive))
	}
	imported := c.unpackData(archive)
	c.expectTree("after the import", imported, want)
	if used := DiskUsage(t.Context(), imported); used > 64<<10 {
		t.Errorf("the imported volume uses %d bytes", used)
	}

	need.Program(t, "tar")
	if version, _ := exec.Command("tar", "--version").Output(); !bytes.Contains(version, []byte("GNU")) {
		t.Skip("needs GNU tar")
	}
	extracted := c.newData()
	extract := exec.Command("tar", "--extract", "--preserve-permissions", "--xattrs", "--directory", extracted)
	extract.Stdin = bytes.NewReader(archive)
	if output, err := extract.CombinedOutput(); err != nil {
		t.Fatalf("GNU tar: %v: %s", err, output)
	}
	c.expectTree("after GNU tar", extracted, want)
}

// TestImportKeepsZerosAtTheEndOfFiles also checks that an entry replaces an earlier one of its name, and is not written through it.
func TestImportKeepsZerosAtTheEndOfFiles(t *testing.T) {
	c := &testCluster{T: t}
	outside := filepath.Join(t.TempDir(), "outside")
	var archive bytes.Buffer
	out, want := tar.NewWriter(&archive), map[string][]byte{}
	for _, size := range []int{0, 1, holeSize + 1, bulkio.BufferSize, bulkio.BufferSize + 1} {
		for _, filled := range []int{0, min(1, size), min(bulkio.BufferSize, size)} {
			name, content := fmt.Sprint(filled, " of ", size), append(bytes.Repeat([]byte("x"), filled), make([]byte, size-filled)...)
			c.must(out.WriteHeader(&tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: outside}))
			c.must(out.WriteHeader(&tar.Header{Name: name, Size: int64(size), Mode: 0o600}))
			_, err := out.Write(content)
			c.must(err)
			want[name] = content
		}
	}
	c.must(out.Close())
	data := c.unpackData(archive.Bytes())
	for name, content := range want {
		if got, err := os.ReadFile(filepath.Join(data, name)); err != nil || !bytes.Equal(got, content) {
			t.Errorf("%s has %d bytes, %v", name, len(got), err)
		}
	}
	if _, err := os.Lstat(outside); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file was written through a link: %v", err)
	}
}

func TestTooManyRegionsIncludeTheSmallestHoles(t *testing.T) {
	c, path := &testCluster{T: t}, t.TempDir()+"/file"
	c.writeSparse(path, 64<<20, 0, 1<<20, 2<<20, 32<<20, 33<<20)
	f, err := os.Open(path)
	c.must(err)
	defer f.Close()
	regions, err := listDataRegions(f, 64<<20, 2)
	c.must(err)
	for i := range regions {
		regions[i].end = regions[i].end >> 20 << 20 // the last block is as large as the file system likes
	}
	if want := []region{{0, 2 << 20}, {32 << 20, 33 << 20}}; !slices.Equal(regions, want) {
		t.Errorf("the regions are %v, want %v", regions, want)
	}
}

func TestOnlyAContainerTakesTheTopModeFromTheArchive(t *testing.T) {
	needContainerIDs(t)
	c := &testCluster{T: t}
	for _, test := range []struct {
		archiveOwner, user int
		want               fs.FileMode
	}{{0, inside, 0o775}, {7, inside + 5, 0o775}, {inside, inside, 0o775}, {0, 0, 0o700}, {7, 5, 0o700}, {inside, 5, 0o700}} {
		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		c.must(errors.Join(
			w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "./", Mode: 0o775, Uid: test.archiveOwner}),
			w.WriteHeader(&tar.Header{Name: "file"}), w.Close(),
		))
		data := c.unpackData(c.packData(c.unpackData(archive.Bytes()))) // an export before the first start keeps the mode
		for _, want := range []fs.FileMode{test.want, 0o750} {
			c.must(startOn(data, test.user))
			if info, err := os.Stat(data); err != nil || info.Mode().Perm() != want {
				t.Errorf("%+v: the top folder is %+v (%v), want the mode %v", test, info, err, want)
			}
			c.must(os.Chmod(data, 0o750)) // the program's own choice outlasts a restart
		}
	}
}
