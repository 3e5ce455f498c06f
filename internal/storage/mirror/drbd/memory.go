package drbd

import (
	"os"
	"strconv"
	"strings"
	"time"
)

// This file keeps a machine from hanging if it runs out of memory while a device is frozen.
//
// Linux counts the data that waits for the device as memory that it will soon get back, so it does not start its OOM
// killer. It keeps evicting the code of running programs instead. Then no program makes progress, not even those that would
// end the freeze. The guard's code is locked in memory, so the guard can still start the OOM killer. Its rescue
// is not enough, because the system calls of a rescue wait for memory too.

const (
	// stallTime is for how long a device must be frozen, and all programs must have waited for memory half of the time.
	stallTime = 10 * time.Second
	// minSpareMemory is the memory below which such a stall is one of the whole machine, and not of a cgroup.
	minSpareMemory = 32 << 20
)

// memoryGuard watches the machine's memory while a device is frozen. The zero value is ready to use.
type memoryGuard struct {
	// since is when the current period began. stalled and kills were the machine's totals then.
	since   time.Time
	stalled time.Duration
	kills   int64
}

// killIfStalled starts the kernel's OOM killer if the machine is stalled. Call it often.
func (g *memoryGuard) killIfStalled(isAnyFrozen bool) {
	if !g.isStalled(isAnyFrozen, os.ReadFile) {
		return
	}
	logToKernel("the machine has run out of memory while a mirrored volume is frozen; starting the OOM killer")
	if err := os.WriteFile("/proc/sysrq-trigger", []byte("f"), 0); err != nil {
		logToKernel("cannot start the OOM killer: " + err.Error())
	}
}

func (g *memoryGuard) isStalled(isAnyFrozen bool, readFile func(string) ([]byte, error)) bool {
	if !isAnyFrozen {
		g.since = time.Time{}
		return false
	}
	period := time.Since(g.since)
	if period < stallTime {
		return false
	}
	pressure, _ := readFile("/proc/pressure/memory") // a kernel without it never counts as stalled
	memory, _ := readFile("/proc/meminfo")
	counters, _ := readFile("/proc/vmstat")
	previous := *g
	*g = memoryGuard{since: time.Now(), stalled: parseTotalStall(string(pressure)), kills: numberAfter(string(counters), "\noom_kill ")}
	if previous.since.IsZero() || g.kills != previous.kills { // a recent kill may have ended the stall
		return false
	}
	return g.stalled-previous.stalled >= period/2 && parseSpareMemory(string(memory)) < minSpareMemory
}

// parseTotalStall returns for how long all programs have waited for memory, according to /proc/pressure/memory.
func parseTotalStall(pressure string) time.Duration {
	_, full, _ := strings.Cut(pressure, "full ")
	return time.Duration(numberAfter(full, "total=")) * time.Microsecond
}

// parseSpareMemory returns how many bytes the kernel can get without writing to a file, according to /proc/meminfo.
func parseSpareMemory(memory string) int64 {
	kilobytes := func(name string) int64 { return numberAfter(memory, "\n"+name+":") }
	return (kilobytes("MemAvailable") + kilobytes("SwapFree") - kilobytes("Dirty") - kilobytes("Writeback")) << 10
}

// numberAfter returns the number that follows a label in a text, or 0.
func numberAfter(text, label string) (number int64) {
	_, rest, _ := strings.Cut(text, label)
	if words := strings.Fields(rest); len(words) > 0 {
		number, _ = strconv.ParseInt(words[0], 10, 64)
	}
	return number
}
