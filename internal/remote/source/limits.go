package source

import (
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"syscall"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/download"
	"github.com/selfware/selfware/internal/storage/folder"
)

// limits bounds what a download may cost. Tests lower them.
type limits struct {
	maxBytes   int64 // of a download, and of what is unpacked
	maxEntries int
	// An archive may always expand to minExpansion bytes. Beyond that it may expand to maxRatio times its size.
	minExpansion, maxRatio int64
	// uncountedEntries is how many entries of a tar archive are unpacked before all its entries are counted, which takes a
	// second pass.
	uncountedEntries int
	patience         download.Policy
	// room returns how many bytes may be written to the folder for temporary files.
	room func() int64
}

func defaultLimits() limits {
	return limits{
		maxBytes: folder.MaxShippedBytes, maxEntries: folder.MaxEntries, minExpansion: 256 << 20, maxRatio: 100,
		uncountedEntries: 10_000, patience: download.DefaultPolicy(), room: roomForTempFiles,
	}
}

func roomForTempFiles() int64 {
	const keepFree = 16 << 20
	var disk syscall.Statfs_t
	if syscall.Statfs(os.TempDir(), &disk) != nil || disk.Blocks == 0 {
		return math.MaxInt64 // a full disk still makes a write fail
	}
	return int64(disk.Bavail)*int64(disk.Bsize) - keepFree
}

func noRoomError() error {
	return fmt.Errorf("there is not enough space for it in %q; free some space, or set TMPDIR to a folder on a larger disk", os.TempDir())
}

// sizeLimit is a number of bytes, with the error for exceeding it.
type sizeLimit struct {
	bytes    int64
	exceeded error
}

// onDisk returns the lower of maxBytes and the free space.
func (l limits) onDisk() sizeLimit {
	if room := l.room(); room < l.maxBytes {
		return sizeLimit{room, noRoomError()}
	}
	return sizeLimit{l.maxBytes, fmt.Errorf("it is larger than %s, which is the limit for files", textutil.Bytes(l.maxBytes))}
}

// forUnpacking returns the limit for the content of an archive of the given size.
func (l limits) forUnpacking(archiveSize int64) sizeLimit {
	limit, expansion := l.onDisk(), max(l.minExpansion, l.maxRatio*min(archiveSize, l.maxBytes))
	if limit.bytes <= expansion {
		return limit
	}
	return sizeLimit{expansion, fmt.Errorf("it looks like a decompression bomb: its %s expand to more than %s; "+
		"if you trust it, unpack it yourself and give files the folder", textutil.Bytes(archiveSize), textutil.Bytes(expansion))}
}

// subtract lowers the limit by n bytes, or fails if fewer are left.
func (l *sizeLimit) subtract(n int64) error {
	if n < 0 || n > l.bytes {
		return l.exceeded
	}
	l.bytes -= n
	return nil
}

// limitedReader fails when it has read more than its limit, or when its context is done.
type limitedReader struct {
	ctx   context.Context
	from  io.Reader
	limit *sizeLimit // nil if there is none
}

func (r limitedReader) Read(p []byte) (int, error) {
	if r.ctx.Err() != nil {
		return 0, context.Cause(r.ctx)
	}
	n, err := r.from.Read(p)
	if r.limit != nil && r.limit.subtract(int64(n)) != nil {
		return 0, r.limit.exceeded
	}
	return n, err
}
