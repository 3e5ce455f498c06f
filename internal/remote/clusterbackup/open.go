package clusterbackup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/folder"
)

// Backup is a backup with files that has been checked.
type Backup struct {
	// Snapshot is the sealed snapshot.
	Snapshot []byte

	file    io.ReaderAt
	blocks  map[folder.Hash]span
	folders []storedFolder
}

// span is a part of the file.
type span struct {
	offset int64
	length int
}

type storedFolder struct {
	tree, digest string
	manifest     span
}

// Open reads and checks a whole backup. The file must stay open while the Backup is used.
func Open(ctx context.Context, file io.ReaderAt) (*Backup, error) {
	r, err := newRecordReader(io.NewSectionReader(file, 0, math.MaxInt64))
	if err != nil {
		return nil, err
	}
	b := &Backup{file: file, blocks: make(map[folder.Hash]span)}
	for ctx.Err() == nil {
		kind, data, err := r.readRecord()
		switch {
		case errors.Is(err, io.EOF) && b.Snapshot == nil:
			return nil, errDamaged
		case errors.Is(err, io.EOF):
			return b, nil
		case err != nil:
			return nil, err
		}
		if err := b.addRecord(kind, data, r.offset); err != nil {
			return nil, err
		}
	}
	return nil, ctx.Err()
}

// addRecord checks a record and adds it to b. end is the offset in the file at which its data ends.
func (b *Backup) addRecord(kind byte, data []byte, end int64) error {
	switch {
	case (kind == recordSnapshot) != (b.Snapshot == nil): // the first record, and no other, is the snapshot
		return errDamaged
	case kind == recordSnapshot:
		b.Snapshot = slices.Clone(data)
		return nil
	case kind == recordBlock:
		b.blocks[folder.HashBlock(data)] = span{end - int64(len(data)), len(data)}
		return nil
	}
	treeName, encoded, _ := bytes.Cut(data, []byte{0})
	m, err := folder.Decode(encoded)
	if err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	index := folder.NewIndex(m)
	for number := range index.Needed().All() {
		if block := index.Block(number); b.blocks[block.Hash].length != block.Len {
			return errDamaged
		}
	}
	b.folders = append(b.folders, storedFolder{string(treeName), m.Digest(), span{end - int64(len(encoded)), len(encoded)}})
	return nil
}

// Deliveries returns what must be uploaded before the state is restored.
func (b *Backup) Deliveries() (all []upload.Delivery) {
	for _, f := range b.folders {
		if len(all) == 0 || all[len(all)-1].Tree != f.tree {
			all = append(all, upload.Delivery{Tree: f.tree})
		}
		d := &all[len(all)-1]
		d.Stage.Digests = append(d.Stage.Digests, f.digest)
		d.Folders = append(d.Folders, upload.Folder{
			Name: "the files of " + f.tree, Digest: f.digest, ReadBlock: b.readBlock,
			Open: func() (*folder.Manifest, error) { return b.readManifest(f.manifest) },
		})
	}
	return all
}

func (b *Backup) readSpan(s span, buf []byte) ([]byte, error) {
	data := slices.Grow(buf[:0], s.length)[:s.length]
	if _, err := b.file.ReadAt(data, s.offset); err != nil {
		return nil, fmt.Errorf("cannot read the backup again: %w", err)
	}
	return data, nil
}

func (b *Backup) readManifest(s span) (*folder.Manifest, error) {
	data, err := b.readSpan(s, nil)
	if err != nil {
		return nil, err
	}
	return folder.Decode(data)
}

func (b *Backup) readBlock(hash folder.Hash, buf []byte) ([]byte, error) {
	data, err := b.readSpan(b.blocks[hash], buf)
	if err == nil && folder.HashBlock(data) != hash {
		return nil, errors.New("the backup has changed while it was restored")
	}
	return data, err
}
