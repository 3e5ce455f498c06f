package logs

import (
	"bufio"
	"compress/gzip"
	"io"
	"os"
)

// view reads a file as far as it was written when the log was last locked.
type view struct {
	file       *os.File // nil = there is none
	packed     bool
	pos, limit int64
}

// Read implements io.Reader. After io.EOF it goes on if the limit has grown.
func (v *view) Read(p []byte) (int, error) {
	if v.pos >= v.limit {
		return 0, io.EOF
	}
	n, err := v.file.ReadAt(p[:min(int64(len(p)), v.limit-v.pos)], v.pos)
	v.pos += int64(n)
	return n, err
}

// open leaves v empty if there is no such file, compressed or not.
func (v *view) open(root *os.Root, path string) (err error) {
	v.file, err = root.Open(path)
	if v.packed = missing(err); v.packed {
		v.file, err = root.Open(path + gzipExt)
	}
	if missing(err) {
		return nil
	}
	return err
}

// content returns a reader from the start of the file.
func (v *view) content() (io.Reader, error) {
	if v.pos = 0; v.packed && v.limit > 0 {
		return gzip.NewReader(v)
	}
	return v, nil
}

// segment is one file of a source, with its index. It stays readable whatever becomes of their names.
type segment struct {
	generation  int
	data, index view
}

// openSegment opens the i-th older file; nil if there is none. Under the lock of the log.
func (f *file) openSegment(i int) (*segment, error) {
	seg := &segment{generation: f.generation - i}
	if err := seg.data.open(f.log.store.root, f.path(dataExt, i)); seg.data.file == nil {
		return nil, err
	}
	seg.extend(f)
	return seg, nil
}

// extend takes in what was written since. Under the lock of the log.
func (seg *segment) extend(f *file) {
	if seg.index.file == nil {
		_ = seg.index.open(f.log.store.root, f.path(indexExt, f.generation-seg.generation)) // lines can do without
	}
	seg.data.limit = sizeOf(seg.data.file)
	switch {
	case seg.index.file == nil:
	case seg.data.packed:
		seg.index.limit = sizeOf(seg.index.file)
	case !seg.index.packed:
		seg.index.limit = int64(validRecords(seg.index.file, seg.data.file)) * recordSize
	}
}

// wasTruncated is true if the file of seg has begun anew, as a later generation.
func (seg *segment) wasTruncated(f *file) bool {
	if seg.generation == f.generation {
		return false
	}
	mine, _ := seg.data.file.Stat()
	current, err := f.log.store.root.Stat(f.path(dataExt, 0))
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
	record      record // the first one that ends beyond offset, or the last one
}

func newScanner(seg *segment) (*scanner, error) {
	data, err := seg.data.content()
	if err != nil {
		return nil, err
	}
	index, err := seg.index.content()
	if err != nil {
		index = &view{} // lines can do without
	}
	return &scanner{data: bufio.NewReaderSize(data, 32<<10), index: bufio.NewReader(index)}, nil
}

// next returns a line with its newline, or a part of one, and the record of its first byte: the zero
// record if there is none. The bytes are valid until the next call; there are none at the end.
func (s *scanner) next() (text []byte, of record, err error) {
	text, err = s.data.ReadSlice('\n')
	if len(text) > 0 || err == io.EOF {
		err = nil // any other comes again
	}
	for s.record.end() <= s.offset {
		b, short := s.index.Peek(recordSize)
		if short != nil {
			break
		}
		s.record = decodeRecord(b)
		s.index.Discard(recordSize)
	}
	if s.record.offset <= s.offset && s.offset < s.record.end() {
		of = s.record
	}
	s.offset += int64(len(text))
	return text, of, err
}
