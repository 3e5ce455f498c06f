//go:build linux

package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/selfware/selfware/internal/base/linux"
)

// Writer builds a shipped folder or an image under a temporary name, and gives it its final name when it is complete and
// on disk. It is safe for concurrent use.
type Writer struct {
	partial, final string
	manifest       *Manifest
	index          *Index
	disk           disk
	// setsOwners is true for an image that gets its owners, modes and capabilities.
	setsOwners bool
	// user is the effective user id of this process.
	user uint32

	mu sync.Mutex
	// root is the partial folder. It is nil after Close and Finish.
	root *os.Root
	// writes is open while root is.
	writes *linux.WriteWatch
	// written says for each block whether its place on disk has the right content.
	written      []bool
	missingBytes int64
	// linked says for each entry whether it is a hard link into another folder. Such a file must never be changed.
	linked []bool
	// file is the file that was written last, and entry is its position in the manifest.
	file    *os.File
	entry   int
	parents parentCache
}

// NewWriter prepares to build the folder that a manifest describes, which must pass CheckStorable. The work is done
// in the folder partial. If that exists, its right blocks are kept and all else in it is removed.
//
// The parents of partial and final must exist, durably and on the same file system. Only one Writer at a time may
// use these paths. The caller must call Close.
//
// An image needs CanSetOwners. The Writer adds layout.FirstID to all its owners.
func NewWriter(ctx context.Context, partial, final string, m *Manifest) (*Writer, error) {
	return newWriter(ctx, partial, final, m, realDisk{}, m.IsImage())
}

// NewWriterWithoutOwners is like NewWriter, but any user can write an image with it. All files belong to that user, and
// can be read by nobody else. A Reader can read every block of the result, but a container cannot run from it.
func NewWriterWithoutOwners(ctx context.Context, partial, final string, m *Manifest) (*Writer, error) {
	return newWriter(ctx, partial, final, m, realDisk{}, false)
}

func newWriter(ctx context.Context, partial, final string, m *Manifest, d disk, setsOwners bool) (*Writer, error) {
	if err := m.CheckStorable(); err != nil {
		return nil, err
	}
	w := &Writer{partial: filepath.Clean(partial), final: filepath.Clean(final), manifest: m, index: NewIndex(m), disk: d, setsOwners: setsOwners}
	w.user = uint32(os.Geteuid())
	w.written, w.linked = make([]bool, w.index.Len()), make([]bool, len(m.Entries))
	if err := w.openPartial(); err != nil {
		return nil, err
	}
	if err := w.resumePartial(ctx); err != nil {
		w.Close()
		if errors.Is(err, syscall.EIO) { // every later Writer would fail at the same place
			err = errors.Join(err, RemoveAll(w.partial))
		}
		return nil, err
	}
	return w, nil
}

// Index returns the index of the Writer's manifest.
func (w *Writer) Index() *Index { return w.index }

// Close releases the Writer's files. It leaves an unfinished folder for the next Writer, and may follow Finish.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.closeRoot()
}

func (w *Writer) closeRoot() error {
	if w.root == nil {
		return nil
	}
	w.parents.close()
	w.writes.Close()
	err := errors.Join(w.closeFile(), w.root.Close())
	w.root = nil
	return err
}

func (w *Writer) closeFile() error {
	if w.file == nil {
		return nil
	}
	err := w.file.Close()
	w.file = nil
	return fileError("write", w.manifest.Entries[w.entry].Path, err)
}

// Missing returns the blocks that the Writer still needs. A block that occurs several times is listed once.
func (w *Writer) Missing() BlockSet {
	w.mu.Lock()
	defer w.mu.Unlock()
	var set BlockSet
	for number := range w.written {
		if w.isFirstMissing(number) {
			set.Add(number)
		}
	}
	return set
}

// MissingBytes returns the total length of the blocks that Missing would return. It is cheap.
func (w *Writer) MissingBytes() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.missingBytes
}

// isFirstMissing reports whether a block is missing and is the first with its hash. storeBlock writes that place
// last, so it is missing for as long as any other place with the same hash is.
func (w *Writer) isFirstMissing(number int) bool {
	return !w.written[number] && w.index.isFirstOfHash(number)
}

// Put verifies a block, and writes it to every place where it occurs. A block that is already there is ignored.
func (w *Writer) Put(number int, data []byte) error {
	if err := w.index.Verify(number, data); err != nil {
		return err
	}
	return w.storeBlock(w.index.Block(number).Hash, data)
}

// CopyFrom takes the missing blocks that another folder on this machine has, including those that FindShifted finds.
// Blocks that cannot be read there stay missing, and the paths of their files are returned as damaged.
func (w *Writer) CopyFrom(ctx context.Context, source *Reader) (damaged []string, err error) {
	buf := make([]byte, BlockSize)
	reported := make(map[int]bool)
	for number := range w.Missing().All() {
		if err := ctx.Err(); err != nil {
			return damaged, err
		}
		hash := w.index.Block(number).Hash
		sourceNumber, found := source.index.Find(hash)
		if !found {
			continue
		}
		data, readErr := source.ReadBlock(sourceNumber, buf)
		if readErr == nil {
			if err := w.storeBlock(hash, data); err != nil {
				return damaged, err
			}
		} else if entry := source.index.Block(sourceNumber).Entry; !reported[entry] {
			reported[entry] = true
			damaged = append(damaged, source.index.manifest.Entries[entry].Path)
		}
	}
	return damaged, source.FindShifted(ctx, w.index, w.Missing(), func(number int, data []byte) error {
		return w.storeBlock(w.index.Block(number).Hash, data)
	})
}

// storeBlock writes verified data to all places that have its hash and lack it. The first place comes last.
func (w *Writer) storeBlock(hash Hash, data []byte) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.root == nil {
		return fs.ErrClosed
	}
	numbers := w.index.numbersOf(hash)
	if len(numbers) == 0 || w.written[numbers[0]] {
		return nil
	}
	for _, number := range numbers[1:] {
		if err := w.writeBlock(int(number), data); err != nil {
			return err
		}
	}
	if err := w.writeBlock(int(numbers[0]), data); err != nil {
		return err
	}
	w.missingBytes -= int64(len(data))
	return nil
}

// writeBlock writes verified data to one place, unless it is there already.
func (w *Writer) writeBlock(number int, data []byte) error {
	if w.written[number] {
		return nil
	}
	b := w.index.Block(number)
	if b.Len != len(data) {
		// The manifest gives the same hash to blocks of different lengths.
		return w.index.mismatchError(b)
	}
	if err := w.openFile(b.Entry); err != nil {
		return err
	}
	if err := w.disk.writeAt(w.file, data, b.Offset); err != nil {
		return fileError("write", w.manifest.Entries[b.Entry].Path, err)
	}
	w.written[number] = true
	return nil
}

// openFile makes w.file the file of an entry, and creates the file if necessary.
func (w *Writer) openFile(entry int) error {
	if w.file != nil && w.entry == entry {
		return nil
	}
	if err := w.closeFile(); err != nil {
		return err
	}
	path := w.manifest.Entries[entry].Path
	f, err := w.parents.openFile(w.root, path, os.O_RDWR|os.O_CREATE, workFileMode)
	if err != nil {
		return fileError("create", path, err)
	}
	w.writes.Add(f)
	w.file, w.entry = f, entry
	return nil
}
