package raftstore

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// A program that floods the disk can delay a write for seconds, although the disk works. If that counted as a hanging
// disk, the node would exit, and its exclusive children would stop. The counters of the device tell the two apart: a
// flooded device is always busy and completes requests, and a hanging one completes nothing.

// diskStats holds the counters of a block device.
type diskStats struct {
	sectors uint64        // read and written by completed requests
	busy    time.Duration // the time in which requests were in flight
}

// isFloodedSince reports whether the device has worked for most of a step, at whose beginning it had the counters
// before.
func (now diskStats) isFloodedSince(before diskStats, step time.Duration) bool {
	return before.sectors > 0 && now.sectors > before.sectors && now.busy-before.busy >= step*3/4
}

// diskStatsReader returns a function that reads the counters of the device that holds dir. That function never waits
// for a disk. It returns the zero value if there is no such device, as with NFS, ZFS or an overlay.
func diskStatsReader(dir string) func() diskStats {
	var st unix.Stat_t
	_ = unix.Stat(dir, &st) // device 0:0 has no counters
	path := fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(st.Dev), unix.Minor(st.Dev))
	return func() diskStats {
		text, _ := os.ReadFile(path)
		return parseDiskStats(string(text))
	}
}

// parseDiskStats parses the stat file of a block device.
func parseDiskStats(text string) diskStats {
	const sectorsRead, sectorsWritten, busyMillis = 2, 6, 9
	fields := strings.Fields(text)
	if len(fields) <= busyMillis {
		return diskStats{}
	}
	number := func(i int) uint64 {
		n, _ := strconv.ParseUint(fields[i], 10, 64)
		return n
	}
	return diskStats{number(sectorsRead) + number(sectorsWritten), time.Duration(number(busyMillis)) * time.Millisecond}
}
