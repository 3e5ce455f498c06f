package restic

import (
	"bytes"
	"context"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file notices that restic makes no progress. Its output cannot tell, because several commands print nothing while
// they work, and others print while they hang. So progress is what the kernel counts for restic and its subprocesses.

// work is how much some processes have read, written and computed.
type work struct {
	bytes int64
	cpu   time.Duration
}

// patience says how long restic may take to do either part of some work. That work is more than a waiting restic spends on
// refreshing its lock, connecting again and collecting garbage.
type patience struct {
	limit time.Duration
	work
}

var (
	// shortPatience is for opening and listing. It ends before the API gives up on a list, so that the user sees the reason.
	shortPatience = patience{40 * time.Second, work{64 << 10, 100 * time.Millisecond}}
	// transferPatience is for storing and restoring.
	transferPatience = patience{5 * time.Minute, work{128 << 10, 6 * time.Second}}
	// upkeepPatience is for checking and removing, which may list or delete files for long without reading any.
	upkeepPatience = patience{30 * time.Minute, work{512 << 10, 30 * time.Second}}
)

const (
	samplesPerLimit = 20
	// unmeasuredLimit replaces the limit if the kernel does not tell what restic reads and writes.
	unmeasuredLimit = 24 * time.Hour
	clockTick       = 10 * time.Millisecond // the unit of the times in /proc
)

// waitForStall returns how long there has been no progress, once that reaches the limit. It returns 0 when ctx ends.
func (p patience) waitForStall(ctx context.Context, measure func() (work, bool)) time.Duration {
	var last work
	for since := time.Now(); wait.Sleep(ctx, p.limit/samplesPerLimit); {
		now, isKnown := measure()
		limit := p.limit
		if !isKnown {
			limit = unmeasuredLimit
		}
		last = work{min(last.bytes, now.bytes), min(last.cpu, now.cpu)} // a subprocess may have exited
		if now.bytes-last.bytes >= p.bytes || now.cpu-last.cpu >= p.cpu {
			last, since = now, time.Now()
		} else if time.Since(since) >= limit {
			return limit
		}
	}
	return 0
}

// measureWork returns the work of a process and its descendants, and whether the bytes of the process itself are known.
func measureWork(pid int) (total work, isKnown bool) {
	for _, p := range listFamily(pid) {
		total.cpu += p.cpu
		text, err := os.ReadFile("/proc/" + strconv.Itoa(p.pid) + "/io")
		isKnown = isKnown || p.pid == pid && err == nil
		for line := range strings.Lines(string(text)) {
			if name, value, _ := strings.Cut(line, ":"); name == "rchar" || name == "wchar" || name == "read_bytes" {
				count, _ := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
				total.bytes += count
			}
		}
	}
	return total, isKnown
}

type process struct {
	pid int
	cpu time.Duration
}

// listFamily returns a process and its descendants.
func listFamily(root int) (family []process) {
	// These are positions in /proc/PID/stat, after the name.
	const parentField, userField, systemField = 1, 11, 12
	children := make(map[int][]process)
	entries, _ := os.ReadDir("/proc") // the result is then empty
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat") // it may have exited
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) <= systemField {
			continue
		}
		parent, _ := strconv.Atoi(fields[parentField])
		user, _ := strconv.Atoi(fields[userField])
		system, _ := strconv.Atoi(fields[systemField])
		if p := (process{pid, time.Duration(user+system) * clockTick}); pid == root {
			family = append(family, p)
		} else {
			children[parent] = append(children[parent], p)
		}
	}
	for i := 0; i < len(family); i++ {
		family = append(family, children[family[i].pid]...)
	}
	return family
}
