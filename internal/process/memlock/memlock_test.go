package memlock

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func TestParseMappings(t *testing.T) {
	files, anonymous := parseMappings(`10000-20000 r-xp 00000000 fe:00 7 /opt/my node/x (deleted)
20000-30000 rw-p 00010000 fe:00 7 /opt/my node/x (deleted)
30000-40000 rw-p 00000000 00:00 0
40000-50000 ---p 00000000 00:00 0
50000-60000 rw-p 00000000 00:00 0 [anon: Go: heap]
60000-70000 r--s 00000000 fe:00 8 /data/raft.db
70000-80000 r-xp 00000000 00:00 0 [vdso]
90000-a0000 rw-p 00000000 00:00 0
a0000-c0000 rw-p 00000000 00:00 0 [stack]
`)
	if want := []mapping{{0x10000, 0x20000}, {0x20000, 0x30000}}; !slices.Equal(files, want) {
		t.Errorf("files are %x, want %x", files, want)
	}
	stack := mapping{0x90000 + uint64(os.Getpagesize()), 0xc0000}
	if want := []mapping{{0x30000, 0x40000}, {0x50000, 0x60000}, stack}; !slices.Equal(anonymous, want) {
		t.Errorf("anonymous mappings are %x, want %x", anonymous, want)
	}
}

const (
	limitedKey = "MEMLOCK_TEST_LIMITED"
	hardLimit  = 8 << 20 // the usual one
)

// TestLimitNeverFailsAnAllocation: a process without CAP_IPC_LOCK locks its binary under the hard limit,
// keeps its soft limit, and can then allocate far more than either.
func TestLimitNeverFailsAnAllocation(t *testing.T) {
	if os.Getenv(limitedKey) != "" {
		lockAndAllocate(t)
		return
	}
	argv := []string{os.Args[0], "-test.v", "-test.run=^" + t.Name() + "$"}
	if os.Getuid() == 0 {
		argv = append([]string{"setpriv", "--bounding-set", "-ipc_lock"}, argv...)
	}
	if _, err := exec.LookPath(argv[0]); err != nil {
		t.Skip("needs the program " + argv[0])
	}
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Env = append(os.Environ(), limitedKey+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if strings.Contains(string(out), "--- SKIP") {
		t.Skipf("%s", out)
	}
}

func lockAndAllocate(t *testing.T) {
	limit := syscall.Rlimit{Cur: 64 << 10, Max: hardLimit}
	if err := syscall.Setrlimit(rlimitMemlock, &limit); err != nil {
		t.Skip("the hard limit is below 8 MiB: ", err)
	}
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := parseMappings(string(maps))
	var size uint64
	for _, m := range files {
		size += m.to - m.from
	}
	if size > hardLimit {
		t.Skip("this test binary and its libraries do not fit into the limit")
	}
	for range 2 {
		if future, err := Lock(); future || err != nil {
			t.Fatalf("Lock returns %v, %v", future, err)
		}
		runtime.KeepAlive(make([]byte, 16*hardLimit))
		debug.FreeOSMemory()
	}
	var now syscall.Rlimit
	if err := syscall.Getrlimit(rlimitMemlock, &now); err != nil || now != limit {
		t.Errorf("the limit is %+v, %v; want %+v", now, err, limit)
	}
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "VmLck:")
	var lockedKiB uint64
	if _, err := fmt.Sscan(rest, &lockedKiB); err != nil || lockedKiB<<10 < size {
		t.Errorf("%d KiB are locked, %v; the binary has %d bytes", lockedKiB, err, size)
	}
}

// TestReservedMemoryIsLockedWhenUsed: a C library reserves address space for a thread's stack or heap, and
// makes it writable later. Lock may run between the two steps.
func TestReservedMemoryIsLockedWhenUsed(t *testing.T) {
	reserved, err := syscall.Mmap(-1, 0, 1<<20, syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(reserved)
	future, _ := Lock() // without the capability, the binary may exceed the limit
	defer syscall.Munlockall()
	if !future {
		t.Skip("this needs root with CAP_IPC_LOCK, outside a user namespace")
	}
	if err := syscall.Mprotect(reserved, syscall.PROT_READ|syscall.PROT_WRITE); err != nil {
		t.Fatal(err)
	}
	reserved[0] = 1
	// The kernel refuses to discard locked pages.
	if err := syscall.Madvise(reserved, syscall.MADV_DONTNEED); err != syscall.EINVAL {
		t.Errorf("the memory is not locked: discarding it returns %v, want %v", err, syscall.EINVAL)
	}
}
