package image

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/selfware/selfware/internal/storage/folder"
)

// maxTrackedBlocks limits the blocks that addFile remembers in order to store them only once. It keeps the memory small
// until an image is known to be within the limits.
const maxTrackedBlocks = 200_000

// tempFile is a temporary file without a name. It is created by the first write.
type tempFile struct {
	file *os.File
	size int64
}

// spool holds the blocks of files, and archives that cannot be read in place.
type spool struct {
	tempFile
	blocks map[folder.Hash]extent
	buf    []byte
}

// extent is a part of a file.
type extent struct{ offset, length int64 }

// spoolError is a fault of this machine, and not of an image or a registry.
type spoolError struct{ cause error }

func (e *spoolError) Error() string {
	return fmt.Sprintf("cannot use a temporary file in %q: %v; free some space, or set TMPDIR to another folder", os.TempDir(), withoutPath(e.cause))
}

// withoutPath removes the file name that package os puts in its errors, because that name is not quoted.
func withoutPath(err error) error {
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		return inner.Err
	}
	return err
}

func newSpool() *spool {
	return &spool{blocks: make(map[folder.Hash]extent), buf: make([]byte, folder.BlockSize)}
}

// Write appends data to the file.
func (s *tempFile) Write(data []byte) (int, error) {
	if s.file == nil {
		file, err := os.CreateTemp("", "selfware-image-")
		if err != nil {
			return 0, &spoolError{err}
		}
		s.file = file
		if err := os.Remove(file.Name()); err != nil {
			return 0, &spoolError{err}
		}
	}
	n, err := s.file.WriteAt(data, s.size)
	s.size += int64(n)
	if err != nil {
		return n, &spoolError{err}
	}
	return n, nil
}

// addFile reads the content of an entry, and keeps its blocks. readBlock is sure to find them only after registerBlocks.
func (s *spool) addFile(e folder.Entry, content io.Reader) (*loggedEntry, error) {
	logged := &loggedEntry{Entry: e}
	for block := range folder.BlockCount(e.Size) {
		data := s.buf[:e.BlockLen(block)]
		if _, err := io.ReadFull(content, data); err != nil {
			return nil, err
		}
		hash := folder.HashBlock(data)
		at, known := s.blocks[hash]
		if !known && !hash.IsHole() {
			at = extent{s.size, int64(len(data))}
			if _, err := s.Write(data); err != nil {
				return nil, err
			}
			if len(s.blocks) < maxTrackedBlocks {
				s.blocks[hash] = at
			}
		}
		logged.Entry.Blocks, logged.Offsets = append(logged.Entry.Blocks, hash), append(logged.Offsets, at.offset)
	}
	return logged, nil
}

// registerBlocks makes the blocks of an entry available to readBlock.
func (s *spool) registerBlocks(e *loggedEntry) {
	for block, hash := range e.Entry.Blocks {
		if !hash.IsHole() {
			s.blocks[hash] = extent{e.Offsets[block], int64(e.Entry.BlockLen(block))}
		}
	}
}

func (s *spool) readBlock(hash folder.Hash, buf []byte) ([]byte, error) {
	at, known := s.blocks[hash]
	if !known {
		return nil, fmt.Errorf("%w: %x", folder.ErrUnknownBlock, hash)
	}
	if int64(cap(buf)) < at.length {
		buf = make([]byte, at.length)
	}
	data := buf[:at.length]
	if _, err := s.file.ReadAt(data, at.offset); err != nil {
		return nil, &spoolError{err}
	}
	if folder.HashBlock(data) != hash {
		return nil, &spoolError{errors.New("its content has changed")}
	}
	return data, nil
}

func (s *tempFile) close() error {
	if s.file == nil {
		return nil
	}
	return s.file.Close()
}
