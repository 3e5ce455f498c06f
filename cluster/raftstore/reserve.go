package raftstore

import (
	"os"

	"golang.org/x/sys/unix"
)

// When the disk is full, a node should go on: often something else has filled it, and is removed soon.
// So the file of the log has some room ahead, except on file systems that write each page to a new place,
// such as btrfs.
const (
	reserve = 16 << 20
	// Where less is free, nothing is added to the reserve.
	reserveFrom = 4 * reserve
	// valuesRoom is more than bolt ever uses for a file without entries, in pages.
	valuesRoom = 32
)

// room allocates the space behind what is used of a file.
type room struct {
	file *os.File
	upTo int64 // bytes that are allocated
}

// roomOf knows what an earlier process has allocated.
func roomOf(file *os.File) room {
	var stat unix.Stat_t
	_ = unix.Fstat(int(file.Fd()), &stat) // then there is none
	return room{file: file, upTo: stat.Blocks * 512}
}

// free returns the free bytes of the disk; 0 if they are unknown.
func (r *room) free() int64 {
	var disk unix.Statfs_t
	if unix.Fstatfs(int(r.file.Fd()), &disk) != nil {
		return 0
	}
	return int64(disk.Bavail) * int64(disk.Bsize)
}

// keepForValues allocates what term and vote need, if it can.
func (r *room) keepForValues() {
	_ = unix.Fallocate(int(r.file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, int64(valuesRoom*os.Getpagesize()))
}

// keep is called with the size at each write. On a full disk the reserve is used up.
func (r *room) keep(used int64) {
	if used+reserve/2 < r.upTo || r.free() < reserveFrom {
		return
	}
	r.allocate(used)
}

// allocate allocates the reserve behind the used bytes, if the disk has room for it.
func (r *room) allocate(used int64) {
	if unix.Fallocate(int(r.file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, used+reserve) == nil {
		r.upTo = used + reserve
	}
}
