package usage

import (
	"bytes"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// fileReader reads files of the kernel, with plain system calls and one buffer.
type fileReader struct {
	root string // for tests
	buf  []byte
}

// readFile returns the content of a file, or nothing if it cannot be read. The result is valid until the
// next call.
func (f *fileReader) readFile(path string) []byte {
	fd, err := unix.Open(f.root+path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer unix.Close(fd)
	for f.buf = f.buf[:0]; ; {
		f.buf = slices.Grow(f.buf, 2048)
		n, _ := unix.Read(fd, f.buf[len(f.buf):cap(f.buf)])
		if n <= 0 {
			return f.buf
		}
		f.buf = f.buf[:len(f.buf)+n]
	}
}

// parseNumbers fills into from the first words of text. It skips a word that is not a number, such as
// "max", which leaves its element 0.
func parseNumbers(text []byte, into []int64) {
	i := 0
	for word := range bytes.FieldsSeq(text) {
		if word[0] >= '0' && word[0] <= '9' {
			into[i], _ = strconv.ParseInt(string(word), 10, 64)
		}
		i++
		if i == len(into) {
			return
		}
	}
}

func parseFirstNumber(text []byte) int64 {
	var first [1]int64
	parseNumbers(text, first[:])
	return first[0]
}

// valueAfterKey returns the rest of the first line that begins with key.
func valueAfterKey(text []byte, key string) []byte {
	for line := range bytes.Lines(text) {
		if rest, found := bytes.CutPrefix(line, []byte(key)); found {
			return bytes.TrimSpace(rest)
		}
	}
	return nil
}
