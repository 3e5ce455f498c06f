package drbd

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// This file keeps the space of an image reserved.

// smallHoles is how many bytes FillHoles takes even from the store's reserve.
const smallHoles = 64 << 20

// allocationPiece is how many bytes are allocated at once. XFS needs free space for the whole range of a request, even where
// the file already has its blocks.
const allocationPiece = 64 << 20

// allocateBlocks allocates the first size bytes of a file. A shorter file grows only with the last piece, so that an
// interruption leaves no image of another size.
func allocateBlocks(f *os.File, size int64) error {
	for offset := int64(0); offset < size; offset += allocationPiece {
		var mode uint32
		if offset+allocationPiece < size {
			mode = unix.FALLOC_FL_KEEP_SIZE
		}
		if err := unix.Fallocate(int(f.Fd()), mode, offset, min(allocationPiece, size-offset)); err != nil {
			return &fs.PathError{Op: "allocate", Path: f.Name(), Err: err}
		}
	}
	return nil
}

// RestoreSettings turns off the device's flushes (rule 1), and its discards, which would free blocks of both images. DRBD may
// turn them on again at each connection. The call may wait for a frozen device.
//
// It also turns on stable writes, which Linux 6.12 before 6.12.75 loses on attach. Without them, a page can change while it is
// written, and the two copies then differ.
func (d Device) RestoreSettings() (err error) {
	for name, value := range map[string]string{"queue/write_cache": "write through", "queue/discard_max_bytes": "0", "queue/stable_writes": "1"} {
		if readLine(d.settingPath(name)) != value {
			err = errors.Join(err, os.WriteFile(d.settingPath(name), []byte(value), 0))
		}
	}
	return err
}

// MeasureHoles returns how many bytes of the image are not reserved. Besides a discard, a request to write zeros frees blocks.
func (d Device) MeasureHoles() int64 {
	allocated, _ := d.MeasureSpace()
	return max(0, d.ImageSize()-allocated)
}

// FillHoles reserves the whole image again. The device may be in use.
func (d Device) FillHoles() error {
	if d.MeasureHoles() > smallHoles {
		return allocateFile(d.imagePath(), d.ImageSize())
	}
	f, err := os.OpenFile(d.imagePath(), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(allocateBlocks(f, d.ImageSize()), f.Close())
}
