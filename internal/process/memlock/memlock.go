package memlock

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

// Package syscall lacks these constants.
const (
	rlimitMemlock = 8 // RLIMIT_MEMLOCK
	mclOnFault    = 4 // MCL_ONFAULT
	mlockOnFault  = 1 // MLOCK_ONFAULT
)

// Lock locks the memory of this process, and leaves its resource limits as they were. It changes
// RLIMIT_MEMLOCK for a moment, so no other thread may fork meanwhile.
//
// If future is true, memory that is mapped later is locked too. Otherwise the caller may call Lock
// again when its heap has changed.
func Lock() (future bool, err error) {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(rlimitMemlock, &limit); err != nil {
		return false, os.NewSyscallError("getrlimit", err)
	}
	defer syscall.Setrlimit(rlimitMemlock, &limit)

	// With MCL_FUTURE, an mmap beyond the limit fails, which is fatal in Go. So it is requested under
	// a limit of 0: the kernel then grants it only to a process to which no limit applies.
	// MCL_CURRENT covers the address space that a C library has reserved, and makes writable later.
	if err := syscall.Setrlimit(rlimitMemlock, &syscall.Rlimit{Cur: 0, Max: limit.Max}); err == nil {
		future = syscall.Mlockall(syscall.MCL_CURRENT|syscall.MCL_FUTURE|mclOnFault) == nil
		_ = syscall.Setrlimit(rlimitMemlock, &syscall.Rlimit{Cur: limit.Max, Max: limit.Max}) // if it fails, so does mlock
	}
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return false, err
	}
	files, anonymous := parseMappings(string(maps))
	for _, m := range files {
		// mlock2 also returns ENOMEM for a file that a C library has unmapped meanwhile.
		if err := m.lock(0); err != nil && isStillMapped(m) {
			_ = syscall.Munlockall() // locking only a part of the binary is useless
			return false, err
		}
	}
	for _, m := range anonymous {
		_ = m.lock(mlockOnFault) // a failure matters only with swap, and then `doctor` reports it
	}
	return future, nil
}

// RelockFiles brings back the pages of the binary and its libraries that the kernel has unmapped since Lock.
// It may wait for a disk. Unlike Lock, it unlocks nothing if that disk fails.
func RelockFiles() {
	maps, _ := os.ReadFile("/proc/self/maps") // after any error, the next call tries again
	files, _ := parseMappings(string(maps))
	for _, m := range files {
		_ = m.lock(0)
	}
}

// mapping is a range of addresses.
type mapping struct{ from, to uint64 }

// lock calls mlock2(2) for the range.
func (m mapping) lock(flags uintptr) error {
	var call uintptr
	switch runtime.GOARCH {
	case "amd64":
		call = 325
	case "arm64", "riscv64", "loong64":
		call = 284
	default:
		return os.NewSyscallError("mlock2", syscall.ENOSYS)
	}
	if _, _, errno := syscall.Syscall(call, uintptr(m.from), uintptr(m.to-m.from), flags); errno != 0 {
		return os.NewSyscallError("mlock2", errno)
	}
	return nil
}

// isStillMapped reports whether a mapping of a file still exists.
func isStillMapped(m mapping) bool {
	maps, err := os.ReadFile("/proc/self/maps")
	files, _ := parseMappings(string(maps))
	for _, other := range files {
		if other.from < m.to && m.from < other.to {
			return true
		}
	}
	return err != nil
}

// parseMappings returns the mappings in the text of /proc/PID/maps that are to be locked. It leaves
// out reserved address space, the pages of the kernel, and shared mappings other than memory files.
func parseMappings(maps string) (files, anonymous []mapping) {
	for line := range strings.Lines(maps) {
		fields := strings.Fields(line)
		if len(fields) < 5 || fields[1][0] != 'r' {
			continue
		}
		var m mapping
		from, to, _ := strings.Cut(fields[0], "-")
		m.from, _ = strconv.ParseUint(from, 16, 64)
		m.to, _ = strconv.ParseUint(to, 16, 64)
		switch name := strings.Join(fields[5:], " "); {
		case fields[1][3] != 'p':
			if strings.HasPrefix(name, "/memfd:") {
				anonymous = append(anonymous, m)
			}
		case strings.HasPrefix(name, "/"):
			files = append(files, m)
		case name == "[stack]":
			// The lowest page stays unlocked, because a locked stack cannot grow beyond the limit.
			// After an earlier call, that page is a nameless mapping directly below this one.
			if n := len(anonymous); n > 0 && anonymous[n-1].to == m.from {
				m.from, anonymous = anonymous[n-1].from, anonymous[:n-1]
			}
			anonymous = append(anonymous, mapping{m.from + uint64(os.Getpagesize()), m.to})
		case fields[1][1] == 'w':
			anonymous = append(anonymous, m)
		}
	}
	return files, anonymous
}
