package clock

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/internal/test/patch"
)

// Variable is the environment variable that holds the path of a program's page. If it is not set, the
// program uses DefaultPage.
const (
	Variable    = "SELFWARE_CLOCK"
	DefaultPage = "/tmp/selfware-clock"
)

var patches = []patch.Patch{
	patch.In("runtime/time_nofake.go", "\treturn nanotime1()\n}", "\treturn labClockMono(nanotime1())\n}"),
	patch.In("runtime/time.go", "\t\treturn sec, nsec, 0\n\t}\n\treturn time_now()\n}", "\t\treturn sec, nsec, 0\n\t}\n\treturn labClockNow()\n}"),
	patch.In("syscall/syscall_linux.go", "\tr1, r2, errno = linux.Syscall6(trap, a1, a2, a3, a4, a5, a6)\n",
		"\tlabClockBefore(trap, a2, a3)\n\tr1, r2, errno = linux.Syscall6(trap, a1, a2, a3, a4, a5, a6)\n\tlabClockAfter(trap, a1, a2, a3, errno)\n"),
}

// runtimeSource is added to package runtime, and reads the page. It may run on any stack and in any
// state of a goroutine, so it must not allocate, lock or grow the stack.
const runtimeSource = `package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

type labClock struct {
	slot  uint32
	_     uint32
	reads uint64
	slots [2]labClockSlot
}

type labClockSlot struct{ wall, base, mono, rate int64 }

var labClockPage unsafe.Pointer

//go:linkname labClockUse main.labClockUse
func labClockUse(page unsafe.Pointer) { atomic.StorepNoWB(unsafe.Pointer(&labClockPage), page) }

//go:nosplit
func labClockWrong() *labClockSlot {
	c := (*labClock)(atomic.Loadp(unsafe.Pointer(&labClockPage)))
	if c == nil {
		return nil
	}
	switch atomic.Load(&c.slot) {
	case 1:
		atomic.Xadd64(&c.reads, 1)
		return &c.slots[0]
	case 2:
		atomic.Xadd64(&c.reads, 1)
		return &c.slots[1]
	}
	return nil
}

//go:nosplit
func labClockMono(real int64) int64 {
	s := labClockWrong()
	if s == nil {
		return real
	}
	return real + s.mono + (real-s.base)/1000*s.rate/1000
}

func labClockNow() (sec int64, nsec int32, mono int64) {
	sec, nsec, mono = time_now()
	s := labClockWrong()
	if s == nil {
		return sec, nsec, mono
	}
	wall := sec*1000000000 + int64(nsec) + s.wall
	return wall / 1000000000, int32(wall % 1000000000), mono + s.mono + (mono-s.base)/1000*s.rate/1000
}

//go:linkname labClockShift syscall.labClockShift
//go:nosplit
func labClockShift() (wall, mono int64) {
	s := labClockWrong()
	if s == nil {
		return 0, 0
	}
	return s.wall, s.mono + (nanotime1()-s.base)/1000*s.rate/1000
}
`

// syscallSource is added to package syscall. It skews the result of clock_gettime, and converts absolute
// timers back to true time.
const syscallSource = `package syscall

import "unsafe"

func labClockShift() (wall, mono int64)

const (
	labClockRealtime  = 0
	labClockMonotonic = 1
	labClockRaw       = 4
	labClockBoottime  = 7
	labTimerSettime   = LABTIMERSETTIME
)

//go:nosplit
func labClockAdd(t *[2]int64, d int64) {
	n := t[0]*1000000000 + t[1] + d
	t[0], t[1] = n/1000000000, n%1000000000
}

// labClockBefore takes what is shown too much from the moment of an absolute
// timer. All timers here are of the boot time or monotonic clock.
//
//go:nosplit
func labClockBefore(trap, flags, spec uintptr) { labClockTimer(trap, flags, spec, -1) }

//go:nosplit
func labClockTimer(trap, flags, spec uintptr, sign int64) {
	if trap != labTimerSettime || flags&1 == 0 || spec == 0 {
		return
	}
	value := (*[2]int64)(unsafe.Add(unsafe.Pointer(spec), 16))
	if value[0] == 0 && value[1] == 0 {
		return
	}
	_, mono := labClockShift()
	if n := value[0]*1000000000 + value[1] + sign*mono; n > 0 {
		value[0], value[1] = n/1000000000, n%1000000000
	} else {
		value[0], value[1] = 0, 1
	}
}

// labClockAfter adds to what clock_gettime has read.
//
//go:nosplit
func labClockAfter(trap, clock, out, _ uintptr, errno uintptr) {
	if trap != SYS_CLOCK_GETTIME || errno != 0 {
		return
	}
	wall, mono := labClockShift()
	switch clock {
	case labClockRealtime:
		labClockAdd((*[2]int64)(unsafe.Pointer(out)), wall)
	case labClockMonotonic, labClockRaw, labClockBoottime:
		labClockAdd((*[2]int64)(unsafe.Pointer(out)), mono)
	}
}
`

// mainSource is added to package main. It maps the page before the program's own code runs.
const mainSource = `package main

import (
	"os"
	"syscall"
	"unsafe"
)

//go:linkname labClockUse
func labClockUse(page unsafe.Pointer)

var _ = labClockOpen()

func labClockOpen() bool {
	path := os.Getenv("SELFWARE_CLOCK")
	if path == "" {
		path = "/tmp/selfware-clock"
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if err == nil {
		err = f.Truncate(4096)
	}
	if err != nil {
		println("cannot open the clock's page:", err.Error())
		os.Exit(1)
	}
	page, err := syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		println("cannot map the clock's page:", err.Error())
		os.Exit(1)
	}
	f.Close()
	labClockUse(unsafe.Pointer(&page[0]))
	return true
}
`

// Overlay writes into dir the overlay for the main package in mainFolder. It returns the file to pass to
// go build -overlay.
func Overlay(dir, mainFolder string) (string, error) {
	out, err := exec.Command("go", "env", "GOROOT", "GOOS", "GOARCH").Output()
	if err != nil {
		return "", fmt.Errorf("cannot find Go: %w", err)
	}
	env := strings.Fields(string(out))
	if len(env) != 3 || env[1] != "linux" || env[2] != "amd64" && env[2] != "arm64" {
		return "", fmt.Errorf("cannot set clocks wrong on %v: only on linux, amd64 or arm64", env)
	}
	timer := map[string]string{"amd64": "286", "arm64": "86"}[env[2]] // SYS_TIMERFD_SETTIME, which package syscall lacks
	overlay, err := patch.Write(filepath.Join(env[0], "src"), dir, patches, map[string]string{
		"runtime/zz_labclock.go":                    runtimeSource,
		"syscall/zz_labclock.go":                    strings.Replace(syscallSource, "LABTIMERSETTIME", timer, 1),
		filepath.Join(mainFolder, "aa_labclock.go"): mainSource,
	})
	if err != nil {
		return "", fmt.Errorf("cannot set clocks wrong with this release of Go: %w", err)
	}
	return overlay, nil
}
