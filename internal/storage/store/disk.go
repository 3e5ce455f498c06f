package store

import (
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
)

const (
	// A store never uses the last reservePercent of the bytes and inodes of its file system, nor the last reserveBytes.
	reservePercent = 5
	reserveBytes   = 1 << 30
	// Old folders give way to a new folder until wantedFreePercent of the file system is free.
	wantedFreePercent = 20
	// unlimitedInodes is more inodes than any folder needs.
	unlimitedInodes = 1 << 60
)

// Disk is the size of a file system and its free space.
type Disk struct {
	Size, Free int64 // in bytes
	// Inodes is 0 if the file system does not count them.
	Inodes, FreeInodes int64
}

// DiskOf converts the result of statfs(2).
func DiskOf(fs *unix.Statfs_t) Disk {
	return Disk{
		Size: int64(fs.Blocks) * int64(fs.Frsize), Free: int64(fs.Bavail) * int64(fs.Frsize),
		Inodes: int64(min(fs.Files, unlimitedInodes)), FreeInodes: int64(min(fs.Ffree, unlimitedInodes)),
	}
}

func (l layout) measureDisk() (Disk, error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(string(l), &stat); err != nil {
		return Disk{}, fmt.Errorf("cannot measure the free space of %s: %w", l, err)
	}
	return DiskOf(&stat), nil
}

// Usable returns how many of the free bytes a store may use.
func (d Disk) Usable() int64 { return d.aboveReserve().usableBytes() }

func (d Disk) percentOfSize(n int64) Space { return Space{d.Size / 100 * n, d.Inodes / 100 * n} }

func (d Disk) reserve() Space {
	return d.percentOfSize(reservePercent).atLeast(Space{Bytes: reserveBytes})
}

// headroom returns how much should be free in addition to the reserve.
func (d Disk) headroom() Space {
	return d.percentOfSize(wantedFreePercent).minus(d.reserve()).atLeast(Space{})
}

// aboveReserve is negative if the reserve is not free.
func (d Disk) aboveReserve() Space {
	if d.Inodes == 0 {
		d.FreeInodes = unlimitedInodes
	}
	return Space{d.Free, d.FreeInodes}.minus(d.reserve())
}

// Space is an amount of disk space.
type Space struct {
	Bytes  int64 `cbor:"bytes"`
	Inodes int64 `cbor:"inodes"`
}

func (a Space) plus(b Space) Space    { return Space{a.Bytes + b.Bytes, a.Inodes + b.Inodes} }
func (a Space) minus(b Space) Space   { return Space{a.Bytes - b.Bytes, a.Inodes - b.Inodes} }
func (a Space) atLeast(b Space) Space { return Space{max(a.Bytes, b.Bytes), max(a.Inodes, b.Inodes)} }
func (a Space) covers(b Space) bool   { return a.Bytes >= b.Bytes && a.Inodes >= b.Inodes }

// usableBytes returns 0 if there are no inodes to go with the bytes.
func (a Space) usableBytes() int64 {
	if a.Inodes <= 0 {
		return 0
	}
	return max(a.Bytes, 0)
}

// String leaves out a part that is zero.
func (a Space) String() string {
	switch inodes := textutil.Count(int(a.Inodes), "inode", "inodes"); {
	case a.Inodes == 0:
		return textutil.Bytes(a.Bytes)
	case a.Bytes == 0:
		return inodes
	default:
		return textutil.Bytes(a.Bytes) + " and " + inodes
	}
}
