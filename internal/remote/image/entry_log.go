package image

import (
	"bufio"
	"errors"
	"io"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/storage/folder"
)

// entryLog is a temporary file with the entries of the layers that have been read. They stay there until all layers of an
// image are known to be within the limits, so an image with too many files is refused without the memory for its entries.
type entryLog struct{ tempFile }

// loggedEntry is an entry, with the position of each of its blocks in the spool.
type loggedEntry struct {
	Entry   folder.Entry
	Offsets []int64
}

// appendLayer calls read, which passes it the entries of a layer. It returns the part of the log that has those entries.
func (l *entryLog) appendLayer(read func(add func(*loggedEntry) error) error) (extent, error) {
	start, buffered := l.size, bufio.NewWriterSize(l, folder.BlockSize)
	encoder := cbor.NewEncoder(buffered)
	err := read(func(e *loggedEntry) error { return encoder.Encode(e) })
	if err == nil {
		err = buffered.Flush()
	}
	return extent{start, l.size - start}, err
}

// visitLayer calls visit with each entry in a part of the log.
func (l *entryLog) visitLayer(at extent, visit func(*loggedEntry) error) error {
	mode, err := cbor.DecOptions{UTF8: cbor.UTF8DecodeInvalid, MaxArrayElements: folder.MaxBlocks}.DecMode()
	if err != nil {
		return err
	}
	decoder := mode.NewDecoder(bufio.NewReaderSize(io.NewSectionReader(l.file, at.offset, at.length), folder.BlockSize))
	for {
		var e loggedEntry
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return &spoolError{err}
		}
		if err := visit(&e); err != nil {
			return err
		}
	}
}
