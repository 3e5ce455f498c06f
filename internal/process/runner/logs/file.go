package logs

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// maxOvershoot is how far a log file may grow beyond its limit in the middle of a line. At that size the
// file is rotated even though the line is incomplete.
const maxOvershoot = 64 << 10

// file is the writing side of one source of a log. It is guarded by the lock of that log. Errors never
// reach the program: output that cannot be written is dropped and counted, and a line reports the loss
// as soon as writing works again.
type file struct {
	log    *childLog
	source string

	data, index *os.File // nil = closed; they are opened on demand
	size        int64
	records     int
	generation  int  // increases with each new file; followers use it to find their place
	run         run  // the run that wrote last
	midLine     bool // the last byte was not a newline
	lostBytes   int64
	lossCause   error // why the lost bytes could not be written
}

// write appends chunk, or counts it as lost.
func (f *file) write(chunk []byte, of run, stamp int64) {
	defer f.log.store.wakeFollowers(f.log.name)
	if err := f.ensureOpen(); err != nil {
		f.countLostBytes(len(chunk), err)
		return
	}
	if f.midLine && f.run != of {
		f.writePiece([]byte("\n"), stamp)
	}
	f.run = of
	if f.lostBytes > 0 && !f.writeLossNotice(stamp) {
		f.lostBytes += int64(len(chunk))
		return
	}
	for len(chunk) > 0 {
		n := f.bytesThatFit(chunk)
		if !f.writePiece(chunk[:n], stamp) {
			f.countLostBytes(len(chunk)-n, f.lossCause)
			return
		}
		chunk = chunk[n:]
		if f.reachedSizeLimit() {
			f.rotate()
			if err := f.ensureOpen(); err != nil {
				f.countLostBytes(len(chunk), err)
				return
			}
		}
	}
}

// reachedSizeLimit reports whether the file has reached its size limit. It is also true if many tiny writes
// have made the index twice as large as that limit.
func (f *file) reachedSizeLimit() bool {
	over := max(f.size, int64(f.records)*recordSize/2) - f.log.maxSize
	return over >= maxOvershoot || over >= 0 && !f.midLine
}

// bytesThatFit returns how much of chunk goes into the current file. That is all of it, unless chunk has
// a line end at the size limit or less than maxOvershoot beyond it.
func (f *file) bytesThatFit(chunk []byte) int {
	room := f.log.maxSize - f.size
	if int64(len(chunk)) < room {
		return len(chunk)
	}
	from := int(max(room-1, 0))
	if i := bytes.IndexByte(chunk[from:], '\n'); i >= 0 && i < maxOvershoot {
		return from + i + 1
	}
	return len(chunk)
}

// writePiece writes piece without rotating, and reports whether all of it is in the file.
func (f *file) writePiece(piece []byte, stamp int64) bool {
	n, err := f.data.Write(piece)
	if n > 0 {
		f.addToIndex(piece[:n], stamp)
	}
	if err != nil {
		f.countLostBytes(len(piece)-n, err)
	}
	return err == nil
}

// writeAllOrNothing writes text on a line of its own. If that fails, it removes the part that was
// written.
func (f *file) writeAllOrNothing(text string, stamp int64) bool {
	if f.midLine {
		text = "\n" + text
	}
	if _, err := f.data.WriteString(text); err != nil {
		f.data.Truncate(f.size)
		return false
	}
	f.addToIndex([]byte(text), stamp)
	return true
}

// addToIndex records a piece that was just appended to the file. If the index cannot be written, the
// lines of the piece have no time.
func (f *file) addToIndex(piece []byte, stamp int64) {
	r := record{offset: f.size, length: uint32(len(piece)), sum: checksumChunkStart(piece), stamp: stamp, run: f.run}
	if _, err := f.index.WriteAt(r.encode(), int64(f.records)*recordSize); err == nil {
		f.records++
	}
	f.log.store.cachedOutput.Add(int64(len(piece)) + recordSize)
	f.size, f.midLine = r.endOffset(), piece[len(piece)-1] != '\n'
}

// countLostBytes counts n bytes that could not be written.
func (f *file) countLostBytes(n int, why error) {
	if f.lostBytes == 0 {
		f.log.store.log.Warn("output of a child is lost", "child", f.log.name, "file", f.rotatedPath(dataExt, 0), "err", why)
	}
	f.lostBytes += int64(n)
	f.lossCause = why
}

// writeLossNotice writes a line that says how much output is missing, and reports whether that
// succeeded.
func (f *file) writeLossNotice(stamp int64) bool {
	if !f.writeAllOrNothing(fmt.Sprintf("[selfware: %d bytes of output are missing here: %v]\n", f.lostBytes, f.lossCause), stamp) {
		return false
	}
	f.lostBytes, f.lossCause = 0, nil
	return true
}

// endLine is called when a stream ends. It completes the stream's last line, or reports output that was
// lost at the end.
func (f *file) endLine(of run) {
	if (!f.midLine && f.lostBytes == 0) || f.ensureOpen() != nil {
		return
	}
	if f.lostBytes > 0 {
		f.writeLossNotice(f.log.lastTimestamp)
	} else if f.midLine && f.run == of {
		f.writePiece([]byte("\n"), f.log.lastTimestamp)
	}
	f.log.store.wakeFollowers(f.log.name)
}

// ensureOpen opens the file and its index. It reopens them if somebody has deleted or truncated the file
// to make room.
func (f *file) ensureOpen() error {
	if f.data != nil {
		var st unix.Stat_t
		if unix.Fstat(int(f.data.Fd()), &st) == nil && st.Nlink > 0 && st.Size == f.size {
			return nil
		}
		f.close()
	}
	data, err := f.openOrCreate(dataExt, os.O_APPEND)
	if err != nil {
		return err
	}
	index, err := f.openOrCreate(indexExt, 0)
	if err != nil {
		data.Close()
		return err
	}
	f.data, f.index = data, index
	f.loadPosition()
	f.log.store.trackOpenFile(f)
	return nil
}

// loadPosition reads the size, the number of records and the last run from the files that were just
// opened.
func (f *file) loadPosition() {
	size := fileSize(f.data)
	if size < f.size {
		f.generation++
	}
	f.size, f.records = size, countValidRecords(f.index, f.data)
	if valid := int64(f.records) * recordSize; valid < fileSize(f.index) {
		f.index.Truncate(valid)
	}
	var last [1]byte
	if _, err := f.data.ReadAt(last[:], size-1); err == nil {
		f.midLine, f.run = last[0] != '\n', recordAt(f.index, f.records-1).run
	}
}

// openOrCreate opens the current file or its index, and creates the folder if necessary.
func (f *file) openOrCreate(ext string, flags int) (*os.File, error) {
	root, path := f.log.store.root, f.rotatedPath(ext, 0)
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

func (f *file) close() {
	if f.data != nil {
		f.closeDescriptors()
		f.log.store.untrackOpenFile(f)
	}
}

func (f *file) closeDescriptors() {
	f.data.Close()
	f.index.Close()
	f.data, f.index = nil, nil
}
