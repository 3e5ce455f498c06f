package logs

import (
	"bytes"
	"os"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func TestOnlyTheEndOfALogStaysCached(t *testing.T) {
	g := newRig(t, t.TempDir(), 2*maxCachedOutput, 1)
	l := g.acquireLog("web")
	defer l.release()
	l.mu.Lock()
	for range maxCachedOutput / 4096 {
		l.fileForSource("stdout").write(bytes.Repeat([]byte("out\n"), 1024), run{}, 1)
	}
	l.mu.Unlock()

	f, err := os.Open(g.dir + "/web/stdout.log")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var disk unix.Statfs_t
	if err := unix.Fstatfs(int(f.Fd()), &disk); err != nil || disk.Type != unix.EXT4_SUPER_MAGIC && disk.Type != unix.XFS_SUPER_MAGIC {
		t.Skip("needs a temporary folder on ext4 or XFS")
	}
	g.freeCache()
	if start, end := isCached(t, f, 0), isCached(t, f, maxCachedOutput-cachedTail); start || !end {
		t.Errorf("the start is cached: %v; the end is cached: %v", start, end)
	}
}

// isCached reports whether the page at an offset is in memory.
func isCached(t *testing.T, f *os.File, offset int64) bool {
	page, err := unix.Mmap(int(f.Fd()), offset, 1, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(page)
	var state byte
	if _, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&page[0])), 1, uintptr(unsafe.Pointer(&state))); errno != 0 {
		t.Fatal(errno)
	}
	return state&1 != 0
}
