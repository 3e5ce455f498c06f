package linux

import "os"

// writebackBytes is how much a WritebackFile writes before it asks the kernel to save it.
const writebackBytes = 8 << 20

// WritebackFile writes a file, and has the kernel save the data meanwhile. That shortens the sync at the end, and keeps
// unsaved data from delaying the syncs of other programs. It does not replace that sync, which reports any error.
type WritebackFile struct {
	File    *os.File
	unsaved int
}

// Write implements io.Writer.
func (w *WritebackFile) Write(p []byte) (int, error) {
	n, err := w.File.Write(p)
	w.countUnsaved(n)
	return n, err
}

// WriteAt implements io.WriterAt.
func (w *WritebackFile) WriteAt(p []byte, offset int64) (int, error) {
	n, err := w.File.WriteAt(p, offset)
	w.countUnsaved(n)
	return n, err
}

func (w *WritebackFile) countUnsaved(n int) {
	w.unsaved += n
	if w.unsaved >= writebackBytes {
		startWriteback(w.File)
		w.unsaved = 0
	}
}
