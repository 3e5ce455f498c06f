package volume

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/storage/folder"
)

// maxSharedSpoolBytes is the size of the largest file that a spool appends to its shared file. A larger file gets a copy of its
// own, which keeps its holes and may be a clone.
const maxSharedSpoolBytes = folder.BlockSize

// spool keeps the contents of files in a scratch folder, until an export writes them. Small files share one file, because
// creating a file takes much longer than copying a few kilobytes.
type spool struct {
	ctx         context.Context
	dir         string
	space       spaceGuard
	checkInodes func(count int64) error
	ownFiles    int
	// pending writes to shared. sharedSize includes what pending has not written yet.
	shared     *os.File
	pending    *bufio.Writer
	sharedSize int64
	buffer     []byte
}

// spooledFile says where a spool has the content of a file.
type spooledFile struct {
	// number is the name of its own copy. If number is 0, the content is at offset in the shared file.
	number int
	offset int64
}

// newSpool returns a spool in the empty folder dir. The caller must close the spool, and delete the folder.
func (m *Manager) newSpool(ctx context.Context, dir string) (*spool, error) {
	shared, err := os.OpenFile(filepath.Join(dir, "shared"), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	return &spool{
		ctx: ctx, dir: dir, space: spaceGuard{free: m.cfg.Free}, checkInodes: m.checkInodes,
		shared: shared, pending: bufio.NewWriterSize(shared, bulkio.BufferSize), buffer: make([]byte, maxSharedSpoolBytes),
	}, nil
}

// close ignores errors, because nothing reads the spool afterwards.
func (s *spool) close() { s.shared.Close() }

func (s *spool) pathOf(file spooledFile) string {
	return filepath.Join(s.dir, strconv.Itoa(file.number))
}

// add copies the file f, which e describes, and closes it. The error is errChanged if the file has become shorter.
func (s *spool) add(f *os.File, e folder.Entry) (spooledFile, error) {
	defer f.Close()
	if e.Size > maxSharedSpoolBytes {
		s.ownFiles++
		file := spooledFile{number: s.ownFiles}
		if err := s.checkInodes(1); err != nil {
			return file, err
		}
		return file, captureFile(s.ctx, s.pathOf(file), f, e.Size, &s.space)
	}
	file, content := spooledFile{offset: s.sharedSize}, s.buffer[:e.Size]
	_, err := f.ReadAt(content, 0)
	if errors.Is(err, io.EOF) {
		return file, errChanged
	}
	if err := cmp.Or(err, s.space.take(e.Size)); err != nil {
		return file, err
	}
	s.sharedSize += e.Size
	_, err = s.pending.Write(content)
	return file, err
}

// flush must be called between the last add and the first read of the shared file.
func (s *spool) flush() error { return s.pending.Flush() }
