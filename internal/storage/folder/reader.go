package folder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"syscall"
)

// Reader reads verified blocks from a folder on disk. It is safe for concurrent use.
//
// Its methods return a *ChangedError if a file is gone or a block does not match the manifest. Those that take a
// buffer use it if it is large enough; it may be nil.
type Reader struct {
	root  *os.Root
	index *Index

	mu sync.Mutex
	// file is the file that was read last, and entry is its position in the manifest.
	file    *os.File
	entry   int
	parents parentCache
}

// NewReader opens the folder that a valid manifest describes. The caller must call Close.
func NewReader(dir string, m *Manifest) (*Reader, error) {
	root, err := openFolder(dir)
	if err != nil {
		return nil, fileError("open the folder", dir, err)
	}
	return &Reader{root: root, index: NewIndex(m)}, nil
}

// Index returns the index of the Reader's manifest.
func (r *Reader) Index() *Index { return r.index }

// Close closes the folder.
func (r *Reader) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeFile()
	r.parents.close()
	return r.root.Close()
}

func (r *Reader) closeFile() {
	if r.file != nil {
		r.file.Close()
		r.file = nil
	}
}

// ReadBlock returns the block with a number. Index.Number gives the number for a block of an entry.
func (r *Reader) ReadBlock(number int, buf []byte) ([]byte, error) {
	if number < 0 || number >= r.index.Len() {
		return nil, fmt.Errorf("%w: %d", ErrUnknownBlock, number)
	}
	b := r.index.Block(number)
	if cap(buf) < b.Len {
		buf = make([]byte, b.Len)
	}
	data, path := buf[:b.Len], r.index.manifest.Entries[b.Entry].Path
	if err := r.readUnverified(path, b, data); err != nil {
		return nil, err
	}
	if HashBlock(data) != b.Hash {
		return nil, &ChangedError{Path: path}
	}
	return data, nil
}

// ReadHash returns the block with a hash.
func (r *Reader) ReadHash(hash Hash, buf []byte) ([]byte, error) {
	number, found := r.index.Find(hash)
	if !found {
		return nil, fmt.Errorf("%w: %x", ErrUnknownBlock, hash)
	}
	return r.ReadBlock(number, buf)
}

func (r *Reader) readUnverified(path string, b Block, data []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file == nil || r.entry != b.Entry {
		r.closeFile()
		f, err := openRegular(r.root, &r.parents, path)
		if err != nil {
			return err
		}
		r.file, r.entry = f, b.Entry
	}
	_, err := r.file.ReadAt(data, b.Offset)
	return readError(path, err)
}

// Send writes a stream with the blocks of a set. If it fails, the stream has no end, so the receiver fails too.
// If progress is not nil, it is called with the length of each block, before compression.
func (r *Reader) Send(ctx context.Context, w io.Writer, set BlockSet, compression Compression, progress func(bytes int)) error {
	encoder := NewEncoder(w, compression)
	buf := make([]byte, BlockSize)
	for number := range set.All() {
		if err := ctx.Err(); err != nil {
			return err
		}
		data, err := r.ReadBlock(number, buf)
		if err != nil {
			// The blocks before this one are still useful to the receiver.
			return errors.Join(err, encoder.out.Flush())
		}
		if err := encoder.Write(number, data); err != nil {
			return err
		}
		if progress != nil {
			progress(len(data))
		}
	}
	return encoder.Close()
}

// openRegular opens a file for reading. It does not block if the file has been replaced by a named pipe.
func openRegular(root *os.Root, parents *parentCache, path string) (*os.File, error) {
	f, err := parents.openFile(root, path, os.O_RDONLY, 0)
	if err != nil {
		if info, statErr := root.Lstat(path); statErr == nil && !info.Mode().IsRegular() {
			return nil, &ChangedError{Path: path} // for example, it is now a link that leads out of the folder
		}
		return nil, readError(path, err)
	}
	info, err := f.Stat()
	if err != nil {
		f.Close()
		return nil, readError(path, err)
	}
	if !info.Mode().IsRegular() {
		f.Close()
		return nil, &ChangedError{Path: path}
	}
	return f, nil
}

// readError describes an error from reading a file that the manifest lists. It returns nil if err is nil.
func readError(path string, err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return &ChangedError{Path: path}
	}
	return fileError("read", path, err)
}
