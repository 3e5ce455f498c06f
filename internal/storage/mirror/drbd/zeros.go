package drbd

import (
	"context"
	"encoding/binary"
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// This file spares a catch-up the parts of the images that have never been written.
//
// DRBD names each state of a disk with a UUID, and its bitmap has the blocks that have changed since a state that both disks
// had. For a new mirror, that common state is an image full of zeros. A catch-up covers the blocks in either node's bitmap.

const (
	// zerosUUID names an image full of zeros. DRBD uses the lowest bit as a flag.
	zerosUUID = 0x5e1f_0000_0000_0000
	// The offsets of fields in the first block of the metadata, in the format v08. They are big-endian, and count sectors.
	sizeField, uuidField, bitmapField = 0, 8, 76

	sectorSize  = 512
	bytesPerBit = 4096
)

// visitData calls visit for each part of the image, from an offset on, that may have bytes other than zero.
func (d Device) visitData(offset int64, visit func(start, end int64)) error {
	f, err := os.Open(d.imagePath())
	if err != nil {
		return err
	}
	defer f.Close()
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // cached zeros would count as data
	for {
		start, err := f.Seek(offset, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return nil
		}
		if err == nil {
			offset, err = f.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil {
			return err
		}
		visit(start, offset)
	}
}

// isZeroFrom reports whether the image is known to have only zeros from an offset on.
func (d Device) isZeroFrom(offset int64) bool {
	hasData := false
	err := d.visitData(offset, func(_, _ int64) { hasData = true })
	return err == nil && !hasData
}

// SkipZeros limits the first catch-up to the blocks that either image has ever had written, if the peer calls it too. It must
// directly follow ResetMetadata. Only the first standby of a mirror may call it, and only once: DRBD could take a second
// one for the first, and leave out what it has sent already.
func (d Device) SkipZeros() error {
	size := d.ImageSize()
	bitmap := make([]byte, size/bytesPerBit/8) // an image consists of whole mebibytes
	err := d.visitData(0, func(start, end int64) {
		for bit := start / bytesPerBit; bit*bytesPerBit < end; bit++ {
			bitmap[bit/8] |= 1 << (bit % 8)
		}
	})
	if err != nil {
		return err
	}
	f, err := os.OpenFile(d.metadataPath(), os.O_RDWR|os.O_SYNC, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	header := make([]byte, sectorSize)
	if _, err := f.ReadAt(header, 0); err != nil {
		return err
	}
	if _, err := f.WriteAt(bitmap, int64(binary.BigEndian.Uint32(header[bitmapField:]))*sectorSize); err != nil {
		return err
	}
	binary.BigEndian.PutUint64(header[sizeField:], uint64(size/sectorSize))
	binary.BigEndian.PutUint64(header[uuidField:], zerosUUID)
	_, err = f.WriteAt(header, 0)
	return err
}

// attachWithZerosAdded makes a secondary device as large as its image, without marking the new part in its bitmap.
func (d Device) attachWithZerosAdded(ctx context.Context) error {
	if err := d.Remove(ctx); err != nil {
		return err
	}
	f, err := os.OpenFile(d.metadataPath(), os.O_WRONLY|os.O_SYNC, 0)
	if err != nil {
		return err
	}
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // DRBD has written past the cache
	_, err = f.WriteAt(binary.BigEndian.AppendUint64(nil, uint64(d.ImageSize()/sectorSize)), sizeField)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return d.Attach(ctx)
}
