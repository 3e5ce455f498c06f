package waitlist

import (
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// Name is the name under which the keeper stores the file.
const Name = "waiting starts"

// Each line of the file is a key with one of these endings. The mark comes last, so that an incomplete write lists
// nothing. Agents of other versions read the file, so its format must not change.
const (
	listed  = "+\n"
	removed = "-\n"
)

// List is a set of keys in a file in memory. It is not safe for concurrent use.
type List struct {
	file    *os.File
	size    int64
	offsets map[string]int64
	unused  map[int][]int64 // the offsets of removed lines, by the length of their keys
}

// New returns an empty list.
func New() (*List, error) {
	fd, err := unix.MemfdCreate(Name, unix.MFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("cannot create a file in memory for the waiting starts: %w", err)
	}
	return &List{file: os.NewFile(uintptr(fd), Name), offsets: make(map[string]int64), unused: make(map[int][]int64)}, nil
}

// FD returns the descriptor of the file, which is valid until Close.
func (l *List) FD() int { return int(l.file.Fd()) }

// Close closes this process's descriptor. Like Add and Remove, it does nothing if l is nil.
func (l *List) Close() {
	if l != nil {
		l.file.Close()
	}
}

// Add adds a key, unless it is in the list.
func (l *List) Add(key string) {
	if l == nil {
		return
	}
	if _, isListed := l.offsets[key]; isListed {
		return
	}
	at, unused := l.size, l.unused[len(key)]
	if len(unused) > 0 {
		at, l.unused[len(key)] = unused[0], unused[1:]
	}
	if n, err := l.file.WriteAt([]byte(key+listed), at); err == nil {
		l.offsets[key], l.size = at, max(l.size, at+int64(n))
	}
}

// Remove removes a key, if it is in the list.
func (l *List) Remove(key string) {
	if l == nil {
		return
	}
	if at, ok := l.offsets[key]; ok {
		_, _ = l.file.WriteAt([]byte(removed), at+int64(len(key))) // overwriting needs no memory, so it does not fail
		delete(l.offsets, key)
		l.unused[len(key)] = append(l.unused[len(key)], at)
	}
}

// Take returns the keys in the file of an earlier List, and then empties and closes the file. f may be nil.
func Take(f *os.File) (keys []string) {
	if f == nil {
		return nil
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, 0, math.MaxInt64))
	if err != nil || f.Truncate(0) != nil {
		return nil
	}
	for line := range strings.Lines(string(text)) {
		if key, ok := strings.CutSuffix(line, listed); ok {
			keys = append(keys, key)
		}
	}
	return keys
}
