package logs

import (
	"io/fs"
	"time"

	"golang.org/x/sys/unix"
)

// This file frees the memory in which the kernel caches log files. The kernel does not take that memory back while it is
// within the node's reserve, yet counts it as available. So the children could run out of memory without a warning.

const (
	// cacheInterval is how often the cache is freed, if at least maxCachedOutput bytes have been written since the last time.
	cacheInterval   = time.Minute
	maxCachedOutput = 4 << 20
	// cachedTail is the end of each file that stays cached, so that neither appending nor showing the last lines reads the disk.
	cachedTail = 64 << 10
)

// freeCache frees the cache of all log files, except for their ends. An error only leaves a file cached.
func (ls *Store) freeCache() {
	ls.cachedOutput.Store(0)
	_ = fs.WalkDir(ls.root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		if ls.isStopped() {
			return fs.SkipAll
		}
		if err != nil || !e.Type().IsRegular() {
			return nil
		}
		if info, err := e.Info(); err == nil && info.Size() > cachedTail {
			ls.freeCacheOfFile(name, info.Size()-cachedTail)
		}
		return nil
	})
}

func (ls *Store) freeCacheOfFile(name string, length int64) {
	f, err := ls.root.Open(name)
	if err != nil {
		return
	}
	defer f.Close()
	_ = unix.SyncFileRange(int(f.Fd()), 0, length, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT) // unsaved pages would stay
	_ = unix.Fadvise(int(f.Fd()), 0, length, unix.FADV_DONTNEED)
}
