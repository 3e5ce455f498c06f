package usage

import (
	"bytes"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// files reads files of the kernel, with plain system calls and one buffer.
type files struct {
	root string // for tests
	buf  []byte
}

// read returns a file, valid until the next call; nothing if it cannot be read.
func (f *files) read(path string) []byte {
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

// numbers reads the first words of a text. What is no number, such as "max", is 0.
func numbers(text []byte, into []int64) {
	i := 0
	for word := range bytes.FieldsSeq(text) {
		if word[0] >= '0' && word[0] <= '9' {
			into[i], _ = strconv.ParseInt(string(word), 10, 64)
		}
		if i++; i == len(into) {
			return
		}
	}
}

func number(text []byte) int64 {
	var first [1]int64
	numbers(text, first[:])
	return first[0]
}

// after returns the rest of the first line that begins with key.
func after(text []byte, key string) []byte {
	for line := range bytes.Lines(text) {
		if rest, found := bytes.CutPrefix(line, []byte(key)); found {
			return bytes.TrimSpace(rest)
		}
	}
	return nil
}
