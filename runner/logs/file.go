package logs

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// overshoot is how far beyond its limit a log file may grow in the middle of a
// line; then it is rotated there.
const overshoot = 64 << 10

// file is the writing side of one source of a log, under the lock of that log. A fault never
// reaches who writes: what cannot be written is dropped and counted, and a line says so as soon as
// writing works again.
type file struct {
	log    *childLog
	source string

	data, index *os.File // nil = open them when needed
	size        int64
	records     int
	generation  int  // grows whenever a new file begins; followers find their place by it
	run         run  // that wrote last
	midLine     bool // the last byte was not a newline
	lost        int64
	why         error // of the loss
}

// write appends chunk, or counts it as lost.
func (f *file) write(chunk []byte, of run, stamp int64) {
	defer f.log.store.wrote(f.log.name)
	if err := f.ready(); err != nil {
		f.lose(len(chunk), err)
		return
	}
	if f.midLine && f.run != of {
		f.put([]byte("\n"), stamp)
	}
	f.run = of
	if f.lost > 0 && !f.notice(stamp) {
		f.lost += int64(len(chunk))
		return
	}
	for len(chunk) > 0 {
		n := f.fit(chunk)
		if !f.put(chunk[:n], stamp) {
			f.lose(len(chunk)-n, f.why)
			return
		}
		chunk = chunk[n:]
		if f.full() {
			f.rotate()
			if err := f.ready(); err != nil {
				f.lose(len(chunk), err)
				return
			}
		}
	}
}

// full is also true if many tiny writes have made the index twice as large as the file may be.
func (f *file) full() bool {
	over := max(f.size, int64(f.records)*recordSize/2) - f.log.maxSize
	return over >= overshoot || over >= 0 && !f.midLine
}

// fit returns how much of chunk goes into this file: all of it, or up to the
// first line end at or after the limit, if there is one within overshoot.
func (f *file) fit(chunk []byte) int {
	room := f.log.maxSize - f.size
	if int64(len(chunk)) < room {
		return len(chunk)
	}
	from := int(max(room-1, 0))
	if i := bytes.IndexByte(chunk[from:], '\n'); i >= 0 && i < overshoot {
		return from + i + 1
	}
	return len(chunk)
}

// put writes one piece and reports whether all of it is in the file.
func (f *file) put(piece []byte, stamp int64) bool {
	n, err := f.data.Write(piece)
	if n > 0 {
		f.appended(piece[:n], stamp)
	}
	if err != nil {
		f.lose(len(piece)-n, err)
	}
	return err == nil
}

// putWhole writes all of a text, or nothing.
func (f *file) putWhole(text string, stamp int64) bool {
	if f.midLine {
		text = "\n" + text
	}
	if _, err := f.data.WriteString(text); err != nil {
		f.data.Truncate(f.size)
		return false
	}
	f.appended([]byte(text), stamp)
	return true
}

// appended enters a piece in the index. If that fails, its lines have no time.
func (f *file) appended(piece []byte, stamp int64) {
	r := record{offset: f.size, length: uint32(len(piece)), sum: checksum(piece), stamp: stamp, run: f.run}
	if _, err := f.index.WriteAt(r.encode(), int64(f.records)*recordSize); err == nil {
		f.records++
	}
	f.size, f.midLine = r.end(), piece[len(piece)-1] != '\n'
}

// lose counts n bytes that could not be written.
func (f *file) lose(n int, why error) {
	if f.lost == 0 {
		f.log.store.log.Warn("output of a child is lost", "child", f.log.name, "file", f.path(dataExt, 0), "err", why)
	}
	f.lost += int64(n)
	f.why = why
}

// notice says in the log how much is missing here.
func (f *file) notice(stamp int64) bool {
	if !f.putWhole(fmt.Sprintf("[selfware: %d bytes of output are missing here: %v]\n", f.lost, f.why), stamp) {
		return false
	}
	f.lost, f.why = 0, nil
	return true
}

// endLine is called when a stream ends, so that its last line is complete, and so that a loss in
// the end is told.
func (f *file) endLine(of run) {
	if (!f.midLine && f.lost == 0) || f.ready() != nil {
		return
	}
	if f.lost > 0 {
		f.notice(f.log.last)
	} else if f.midLine && f.run == of {
		f.put([]byte("\n"), f.log.last)
	}
	f.log.store.wrote(f.log.name)
}

// ready opens the file. It does so again if somebody has deleted or truncated it to make room.
func (f *file) ready() error {
	if f.data != nil {
		var st unix.Stat_t
		if unix.Fstat(int(f.data.Fd()), &st) == nil && st.Nlink > 0 && st.Size == f.size {
			return nil
		}
		f.shut()
	}
	data, err := f.create(dataExt, os.O_APPEND)
	if err != nil {
		return err
	}
	index, err := f.create(indexExt, 0)
	if err != nil {
		data.Close()
		return err
	}
	f.data, f.index = data, index
	f.resume()
	f.log.store.opened(f)
	return nil
}

// resume finds out where the files that were just opened have left off.
func (f *file) resume() {
	size := sizeOf(f.data)
	if size < f.size {
		f.generation++
	}
	f.size, f.records = size, validRecords(f.index, f.data)
	if valid := int64(f.records) * recordSize; valid < sizeOf(f.index) {
		f.index.Truncate(valid)
	}
	var last [1]byte
	if _, err := f.data.ReadAt(last[:], size-1); err == nil {
		f.midLine, f.run = last[0] != '\n', recordAt(f.index, f.records-1).run
	}
}

// create opens the current file or its index, and makes the folder if need be.
func (f *file) create(ext string, flags int) (*os.File, error) {
	root, path := f.log.store.root, f.path(ext, 0)
	flags |= os.O_RDWR | os.O_CREATE
	file, err := root.OpenFile(path, flags, 0o640)
	if errors.Is(err, fs.ErrNotExist) {
		if err = root.MkdirAll(f.log.name, 0o750); err == nil {
			file, err = root.OpenFile(path, flags, 0o640)
		}
	}
	if err != nil {
		return nil, err
	}
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		file.Close()
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return file, nil
}

func (f *file) shut() {
	if f.data != nil {
		f.closeDescriptors()
		f.log.store.shutOne(f)
	}
}

func (f *file) closeDescriptors() {
	f.data.Close()
	f.index.Close()
	f.data, f.index = nil, nil
}
