package logs

import (
	"bufio"
	"io"
	"os"

	"github.com/klauspost/compress/gzip"
)

// fileView reads a file up to the size that it had when the log was last locked.
type fileView struct {
	file       *os.File // nil = the file does not exist
	compressed bool
	pos, limit int64
}

// Read implements io.Reader. After io.EOF it can read more if the limit has grown.
func (v *fileView) Read(p []byte) (int, error) {
	if v.pos >= v.limit {
		return 0, io.EOF
	}
	n, err := v.file.ReadAt(p[:min(int64(len(p)), v.limit-v.pos)], v.pos)
	v.pos += int64(n)
	return n, err
}

// open opens the file at path, or else its compressed form. It leaves v empty if neither exists.
func (v *fileView) open(root *os.Root, path string) (err error) {
	v.file, err = root.Open(path)
	v.compressed = isNotExist(err)
	if v.compressed {
		v.file, err = root.Open(path + gzipExt)
	}
	if isNotExist(err) {
		return nil
	}
	return err
}

// readFromStart returns a reader of the uncompressed content, from its beginning.
func (v *fileView) readFromStart() (io.Reader, error) {
	v.pos = 0
	if v.compressed && v.limit > 0 {
		return gzip.NewReader(bufio.NewReaderSize(v, 32<<10))
	}
	return v, nil
}

// segment is one file of a source together with its index. It stays readable when the files are renamed
// or deleted.
type segment struct {
	generation  int
	data, index fileView
}

// openSegment opens the i-th rotated file, or returns nil if there is none. Under the lock of the log.
func (f *file) openSegment(i int) (*segment, error) {
	seg := &segment{generation: f.generation - i}
	if err := seg.data.open(f.log.store.root, f.rotatedPath(dataExt, i)); seg.data.file == nil {
		return nil, err
	}
	seg.refreshLimits(f)
	return seg, nil
}

// refreshLimits extends seg to what has been written since the last call. Under the lock of the log.
func (seg *segment) refreshLimits(f *file) {
	if seg.index.file == nil {
		_ = seg.index.open(f.log.store.root, f.rotatedPath(indexExt, f.generation-seg.generation)) // lines can be read without an index
	}
	seg.data.limit = fileSize(seg.data.file)
	switch {
	case seg.index.file == nil:
	case seg.data.compressed:
		seg.index.limit = fileSize(seg.index.file)
	case !seg.index.compressed:
		seg.index.limit = int64(countValidRecords(seg.index.file, seg.data.file)) * recordSize
	}
}

// wasTruncated reports whether the file of seg was truncated, and now holds a later generation.
func (seg *segment) wasTruncated(f *file) bool {
	if seg.generation == f.generation {
		return false
	}
	mine, _ := seg.data.file.Stat()
	current, err := f.log.store.root.Stat(f.rotatedPath(dataExt, 0))
	return err == nil && os.SameFile(mine, current)
}

func (seg *segment) close() {
	seg.data.file.Close()
	if seg.index.file != nil {
		seg.index.file.Close()
	}
}

// scanner reads a segment forwards.
type scanner struct {
	data, index *bufio.Reader
	offset      int64
	record      record // the first record that ends beyond offset, or else the last record
}

func newScanner(seg *segment) (*scanner, error) {
	data, err := seg.data.readFromStart()
	if err != nil {
		return nil, err
	}
	index, err := seg.index.readFromStart()
	if err != nil {
		index = &fileView{} // lines can be read without an index
	}
	return &scanner{data: bufio.NewReaderSize(data, 32<<10), index: bufio.NewReader(index)}, nil
}

// readPiece returns a line with its newline, or part of a line, and the index record of its first byte
// (zero if there is none). The text is valid until the next call, and is empty at the end of the
// segment.
func (s *scanner) readPiece() (text []byte, of record, err error) {
	text, err = s.data.ReadSlice('\n')
	if len(text) > 0 || err == io.EOF {
		err = nil // a real error is returned again by the next call
	}
	for s.record.endOffset() <= s.offset {
		b, short := s.index.Peek(recordSize)
		if short != nil {
			break
		}
		s.record = decodeRecord(b)
		s.index.Discard(recordSize)
	}
	if s.record.offset <= s.offset && s.offset < s.record.endOffset() {
		of = s.record
	}
	s.offset += int64(len(text))
	return text, of, err
}
