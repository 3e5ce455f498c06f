package watcher

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// area is a range of addresses.
type area struct{ from, to uint64 }

func (a area) advise(advice uintptr) {
	_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, uintptr(a.from), uintptr(a.to-a.from), advice)
}

// GiveBack gives the memory back that holds the binary. What is used again is read again, as a rule
// from the page cache.
func GiveBack() {
	for _, a := range binaryAreas() {
		a.advise(syscall.MADV_DONTNEED)
	}
}

var binaryAreas = sync.OnceValue(func() []area {
	smaps, _ := os.ReadFile("/proc/self/smaps")
	all := cleanAreas(string(smaps))
	for _, a := range all {
		a.split()
	}
	return all
})

// cleanAreas returns those that the loader has mapped from a file, and has changed nothing in. They stay for
// the life of the process, which a shared mapping, such as bolt's, does not.
func cleanAreas(smaps string) (clean []area) {
	var a area
	for line := range strings.Lines(smaps) {
		switch f := strings.Fields(line); {
		case len(f) > 5 && (f[1] == "r-xp" || f[1] == "r--p") && f[5][0] == '/':
			from, to, _ := strings.Cut(f[0], "-")
			a.from, _ = strconv.ParseUint(from, 16, 64)
			a.to, _ = strconv.ParseUint(to, 16, 64)
		case len(f) > 4 && strings.Contains(f[0], "-"):
			a = area{}
		case len(f) > 1 && f[0] == "Anonymous:" && f[1] == "0" && a.to != 0:
			clean = append(clean, a)
		}
	}
	return clean
}

const (
	stripe = 256 << 10
	// dontDump is MADV_DONTDUMP. Core files leave such areas out anyway.
	dontDump = 16
)

// split keeps one touched byte from bringing back 2 MiB. Linux maps a whole folio of the page cache at a fault,
// unless the folio lies in two mappings. A flag on every other stripe makes such borders, in the middle of each
// folio that has the size of a stripe or more.
func (a area) split() {
	for at := a.from/stripe*stripe + stripe/2; at < a.to; at += 2 * stripe {
		area{max(at, a.from), min(at+stripe, a.to)}.advise(dontDump)
	}
}
