package image

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/selfware/selfware/internal/folder"
)

// spool is a temporary file without a name. It holds each distinct block once, and archives that cannot be read in place.
// The file is created by the first write.
type spool struct {
	file   *os.File
	size   int64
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
func (s *spool) Write(data []byte) (int, error) {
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

// addFile reads size bytes, keeps their blocks, and returns the hashes of those.
func (s *spool) addFile(content io.Reader, size int64) (hashes []folder.Hash, err error) {
	for left := size; left > 0; left -= folder.BlockSize {
		data := s.buf[:min(left, folder.BlockSize)]
		if _, err := io.ReadFull(content, data); err != nil {
			return nil, err
		}
		hash := folder.HashBlock(data)
		hashes = append(hashes, hash)
		if _, known := s.blocks[hash]; known || hash.IsHole() {
			continue
		}
		at := extent{s.size, int64(len(data))}
		if _, err := s.Write(data); err != nil {
			return nil, err
		}
		s.blocks[hash] = at
	}
	return hashes, nil
}

// addStream keeps all that a reader returns, and returns a way to read it in any order.
func (s *spool) addStream(from io.Reader) (*io.SectionReader, error) {
	start := s.size
	if _, err := io.CopyBuffer(s, from, s.buf); err != nil {
		return nil, err
	}
	return io.NewSectionReader(s.file, start, s.size-start), nil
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

func (s *spool) close() error {
	if s.file == nil {
		return nil
	}
	return s.file.Close()
}
