package folder

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/seed"
)

func wantAbsent(t *testing.T, path string) {
	t.Helper()
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s should not exist: %v", path, err)
	}
}

func wantMissing(t *testing.T, w *Writer, blocks int, bytes int64) {
	t.Helper()
	if set := w.Missing(); set.Len() != blocks || w.MissingBytes() != bytes || w.Index().Bytes(set) != bytes {
		t.Errorf("%d blocks and %d bytes are missing, want %d and %d", set.Len(), w.MissingBytes(), blocks, bytes)
	}
}

func TestWriterNeedsOnlyNewBlocks(t *testing.T) {
	a, b := strings.Repeat("a", BlockSize), strings.Repeat("b", BlockSize)
	old := newSource(t, nodes{".": dirNode(), "damaged": {mode: 0o600, data: "lost"}, "old": fileNode(a)})
	check(t, os.Truncate(old.dir+"/damaged", 0))
	want := nodes{".": dirNode(), "x": fileNode(b + a + b + "lost"), "y": fileNode(b), "zeros": fileNode(strings.Repeat("\x00", 1<<20))}
	source, to := newSource(t, want), newDestination(t, tempDir(t))
	w := to.openWriter(t, source.manifest, unsyncedDisk{})
	wantMissing(t, w, 3, 2*BlockSize+4)
	damaged, err := w.CopyFrom(t.Context(), old.Reader)
	if err != nil || !slices.Equal(damaged, []string{"damaged"}) {
		t.Errorf("got %q, %v", damaged, err)
	}
	wantMissing(t, w, 2, BlockSize+4)
	if err := w.Finish(t.Context()); !errors.Is(err, ErrIncomplete) {
		t.Errorf("an early Finish returned %v", err)
	}
	wantAbsent(t, to.final)

	// A stream that is cut off keeps its whole blocks, also for the next Writer.
	stream := source.streamOf(t, w.Missing()).Bytes()
	wantError(t, receiveStream(w, bytes.NewReader(stream[:len(stream)-frameHeaderLen-1])), "unexpected EOF")
	check(t, w.Close())
	check(t, os.Remove(to.partial+"/y"))
	wantMissing(t, to.openWriter(t, source.manifest, unsyncedDisk{}), 1, 4)
	to.completeFrom(t, source, unsyncedDisk{})
	wantFolder(t, to.final, want)
	wantAbsent(t, to.partial)
	var zeros syscall.Stat_t
	check(t, syscall.Stat(to.final+"/zeros", &zeros))
	if zeros.Blocks*512 >= BlockSize || source.manifest.DiskSize() != 4*BlockSize+2*4096 {
		t.Errorf("the holes take %d sectors, and the estimate is %d bytes", zeros.Blocks, source.manifest.DiskSize())
	}
}

func TestWriterRefusesWrongInput(t *testing.T) {
	to := newDestination(t, tempDir(t))
	_, err := NewWriter(t.Context(), to.partial, to.final, manifestOf(linkEntry("a", "..")))
	wantError(t, err, "leads out")
	wantAbsent(t, to.partial)

	longer := fileEntry("b", "right")
	longer.Size++
	w := to.openWriter(t, manifestOf(fileEntry("a", "right"), longer), unsyncedDisk{})
	wantError(t, w.Put(0, []byte("wrong")), `byte 0 of "a" does not match`)
	wantError(t, w.Put(2, []byte("right")), "no block 2")
	wantError(t, w.Put(0, []byte("right")), `byte 0 of "b" does not match`)
	wantError(t, w.Finish(t.Context()), "incomplete")
}

func TestWriterReplacesWhatAnotherManifestLeft(t *testing.T) {
	random, outside := seed.Rand(t), tempDir(t)
	for range 10 {
		want, left := randomNodes(random, 15), randomNodes(random, 15)
		want["was-link"], want["was-link/file"], left["was-link"] = dirNode(), fileNode("x"), linkNode(outside)
		want["was-data"], left["was-data"] = fileNode("\x00\x00\x00"), fileNode("longer data")
		to := newDestination(t, tempDir(t))
		left.writeTo(t, to.partial)
		to.completeFrom(t, newSource(t, want), unsyncedDisk{})
		wantFolder(t, to.final, want)
		wantAbsent(t, outside+"/file")
	}
}

func TestWriterTakesSeveralStreamsAtOnce(t *testing.T) {
	want := randomNodes(seed.Rand(t), maxSeparateSyncs+1)
	source, to := newSource(t, want), newDestination(t, tempDir(t))
	w, missing := to.openWriter(t, source.manifest, unsyncedDisk{}), source.Index().Needed()
	var streams sync.WaitGroup
	for range 3 {
		streams.Go(func() {
			var stream bytes.Buffer
			if err := errors.Join(source.Send(t.Context(), &stream, missing, Fastest, nil), receiveStream(w, &stream)); err != nil {
				t.Error(err)
			}
		})
	}
	streams.Wait()
	wantMissing(t, w, 0, 0)
	check(t, w.Finish(t.Context()))
	wantFolder(t, to.final, want)
}

func TestWriterWorksWithoutRoot(t *testing.T) {
	dir := dropFileAccess(t)
	want := nodes{".": dirNode(), "a": dirNode(), "a/b": fileNode("text"), "a/up": linkNode("..")}
	want.writeTo(t, dir+"/source")
	source, to := openSource(t, dir+"/source"), newDestination(t, dir)
	// A crash just before the last rename leaves a read-only folder beside the final name.
	want.writeTo(t, to.final+DetourSuffix)
	wantMissing(t, to.openWriter(t, source.manifest, realDisk{}), 0, 0)
	to.completeFrom(t, source, realDisk{})
	wantFolder(t, to.final, want)
	wantAbsent(t, to.final+DetourSuffix)

	w := to.openWriter(t, manifestOf(), realDisk{})
	if err := w.Finish(t.Context()); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a second folder for the same name: got %v", err)
	}
	wantFolder(t, to.final, want)

	check(t, Rename(to.final, dir+"/trash"))
	check(t, RemoveAll(dir+"/trash"))
	wantAbsent(t, dir+"/trash")
	check(t, RemoveAll(dir+"/trash"))
}

// fullDisk has room for a number of writes, and fails syncs with syncErr.
type fullDisk struct {
	unsyncedDisk
	room    int
	syncErr error
}

func (d *fullDisk) writeAt(f *os.File, data []byte, offset int64) error {
	d.room--
	if d.room < 0 {
		return &fs.PathError{Op: "write", Path: f.Name(), Err: syscall.ENOSPC}
	}
	return d.unsyncedDisk.writeAt(f, data, offset)
}

func (d *fullDisk) syncFile(*os.File) error { return d.syncErr }

func TestFullDiskAndFailedSync(t *testing.T) {
	want := nodes{".": dirNode(), "a": fileNode("same"), "b": fileNode("same"), "c": fileNode("other")}
	source, to := newSource(t, want), newDestination(t, tempDir(t))
	disk := &fullDisk{room: 1, syncErr: syscall.EIO}
	w := to.openWriter(t, source.manifest, disk)
	if err := receiveStream(w, source.streamOf(t, w.Missing())); !IsNoSpace(err) {
		t.Errorf("got %v", err)
	}
	wantMissing(t, w, 2, 9)
	disk.room = 2
	check(t, receiveStream(w, source.streamOf(t, w.Missing())))
	if err := w.Finish(t.Context()); !errors.Is(err, syscall.EIO) || IsNoSpace(err) {
		t.Errorf("got %v", err)
	}
	wantAbsent(t, to.partial)
	wantAbsent(t, to.final)
}

// writeLargeFiles makes files in which every block is different and does not compress.
func writeLargeFiles(t testing.TB, files, size int) string {
	dir, block := tempDir(t), []byte(randomText(seed.Rand(t), BlockSize))
	for i := range files {
		check(t, os.MkdirAll(fmt.Sprint(dir, "/", i/100), 0o700))
		f, err := os.Create(fmt.Sprint(dir, "/", i/100, "/", i))
		check(t, err)
		for offset := 0; offset < size; offset += BlockSize {
			copy(block, fmt.Sprint(i, offset, ";"))
			_, err := f.Write(block[:min(BlockSize, size-offset)])
			check(t, err)
		}
		check(t, f.Close())
	}
	return dir
}

func shipThroughPipe(t testing.TB, source sourceFolder, to destination, disk disk) {
	w := to.openWriter(t, source.manifest, disk)
	reader, writer := io.Pipe()
	defer reader.Close()
	go func() { writer.CloseWithError(source.Send(t.Context(), writer, w.Missing(), Fastest, nil)) }()
	check(t, receiveStream(w, reader))
	check(t, w.Finish(t.Context()))
}

func TestMemoryDoesNotGrowWithTheBytes(t *testing.T) {
	need.NoRaceDetector(t, "it changes allocations")
	dir := writeLargeFiles(t, 1, need.Size(32<<20, 2<<30))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	shipThroughPipe(t, openSource(t, dir), newDestination(t, tempDir(t)), unsyncedDisk{})
	runtime.ReadMemStats(&after)
	// The sum of all allocations is an upper bound for the peak.
	allocated := after.TotalAlloc - before.TotalAlloc
	t.Logf("allocated %d KiB", allocated>>10)
	if allocated > need.Size[uint64](8<<20, 32<<20) {
		t.Error("that is too much")
	}
}

func BenchmarkFolder(b *testing.B) {
	for _, files := range []int{1, 10_000} {
		source := openSource(b, writeLargeFiles(b, files, 100_000_000/files))
		b.Run(fmt.Sprint("scan/files=", files), func(b *testing.B) {
			b.SetBytes(source.manifest.Size())
			for b.Loop() {
				_, _, err := Scan(b.Context(), source.dir, nil)
				check(b, err)
			}
		})
		b.Run(fmt.Sprint("write/files=", files), func(b *testing.B) {
			b.SetBytes(source.manifest.Size())
			to := newDestination(b, tempDir(b))
			for b.Loop() {
				shipThroughPipe(b, source, to, realDisk{})
				b.StopTimer()
				check(b, RemoveAll(to.final))
				b.StartTimer()
			}
		})
	}
}
