package bounded

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
)

// ErrTooLarge means that the input is larger than the limit.
var ErrTooLarge = errors.New("the input is too large")

const minChunkSize, maxChunkSize = 512, 1 << 20

// ReadAll is like io.ReadAll, but returns ErrTooLarge if r has more than limit bytes. It returns no data with an error.
func ReadAll(r io.Reader, limit int64) ([]byte, error) {
	if KnownSize(r) > limit {
		return nil, ErrTooLarge
	}
	// io.ReadAll would join the chunks even after an error, which doubles the memory.
	var full [][]byte
	chunk, total := make([]byte, 0, minChunkSize), int64(0)
	for r = io.LimitReader(r, limit+1); ; {
		if len(chunk) == cap(chunk) {
			full, chunk = append(full, chunk), make([]byte, 0, min(2*cap(chunk), maxChunkSize))
		}
		n, err := r.Read(chunk[len(chunk):cap(chunk)])
		chunk, total = chunk[:len(chunk)+n], total+int64(n)
		switch {
		case total > limit:
			return nil, ErrTooLarge
		case err == io.EOF:
			return bytes.Join(append(full, chunk), nil), nil
		case err != nil:
			return nil, err
		}
	}
}

// KnownSize returns how many bytes are left in r, without reading them. It returns 0 if r does not tell, as for a pipe.
func KnownSize(r io.Reader) int64 {
	switch r := r.(type) {
	case peekedReader:
		return KnownSize(r.head) + KnownSize(r.rest)
	case *bytes.Reader:
		return int64(r.Len())
	case *bytes.Buffer:
		return int64(r.Len())
	case *strings.Reader:
		return int64(r.Len())
	case *os.File:
		info, err := r.Stat()
		if err != nil || !info.Mode().IsRegular() {
			return 0
		}
		if offset, err := r.Seek(0, io.SeekCurrent); err == nil {
			return max(0, info.Size()-offset)
		}
	}
	return 0
}

// Peek returns the first n bytes of r, or fewer if r ends before. whole reads r from its beginning, and has its KnownSize.
func Peek(r io.Reader, n int) (head []byte, whole io.Reader, err error) {
	head, err = io.ReadAll(io.LimitReader(r, int64(n)))
	unread := bytes.NewReader(head)
	return head, peekedReader{io.MultiReader(unread, r), unread, r}, err
}

// peekedReader reads head and then rest.
type peekedReader struct {
	io.Reader
	head, rest io.Reader
}
