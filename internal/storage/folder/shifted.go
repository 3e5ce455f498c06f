package folder

import (
	"context"
	"slices"
)

// FindShifted finds blocks of another manifest that an edit has shifted. If bytes are inserted into a file or removed from
// it, every later block gets another hash. But its content is still in the old file, at the same distance from the end.
//
// FindShifted looks for the wanted blocks there, in the Reader's file with the same path, and calls found with each block
// that matches its hash. The data is valid only during the call. The search goes backwards, and leaves a file at the first
// block that differs, so a file that has changed everywhere costs one read.
func (r *Reader) FindShifted(ctx context.Context, other *Index, wanted BlockSet, found func(number int, data []byte) error) error {
	buf := make([]byte, BlockSize)
	differs := -1 // the entry whose search has ended
	for _, number := range slices.Backward(slices.Collect(wanted.All())) {
		if err := ctx.Err(); err != nil {
			return err
		}
		b := other.Block(number)
		if b.Entry == differs {
			continue
		}
		if !r.readShifted(&other.manifest.Entries[b.Entry], b, buf[:b.Len]) {
			differs = b.Entry
		} else if err := found(number, buf[:b.Len]); err != nil {
			return err
		}
	}
	return nil
}

// readShifted fills data from the Reader's version of the file e, and reports whether that is the content of e's block b.
func (r *Reader) readShifted(e *Entry, b Block, data []byte) bool {
	entry, exists := r.index.manifest.Find(e.Path)
	if !exists {
		return false
	}
	old := &r.index.manifest.Entries[entry]
	at := Block{Entry: entry, Offset: b.Offset + old.Size - e.Size}
	if old.Kind != File || old.Size == e.Size || at.Offset < 0 {
		return false
	}
	return r.readUnverified(e.Path, at, data) == nil && HashBlock(data) == b.Hash
}
