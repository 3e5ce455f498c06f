package health

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Memory checks how much memory is in use. For the machine, that is everything that a new program could
// not get without swapping (see MemAvailable in /proc/meminfo). For a container with a limit, it is what
// counts against the limit, without the inactive page cache. The higher of the two shares is used. Above
// the share Degraded the status is Degraded. Above the share Unhealthy it is Unhealthy and Critical.
type Memory struct {
	Degraded, Unhealthy float64 // 0 to 1; 0 means the defaults
}

// Name returns "memory".
func (c Memory) Name() string { return "memory" }

// Check reads /proc/meminfo and the figures of the container.
func (c Memory) Check(context.Context) HealthStatus { return c.checkUnderRoot("/") }

func (c Memory) checkUnderRoot(root string) HealthStatus {
	used, total, err := machineMemory(root)
	if err != nil {
		return statusFromError(err)
	}
	if u, t, limited := containerMemory(root); limited && float64(u)/float64(t) > float64(used)/float64(total) {
		used, total = u, t
	}
	return statusForUsage("memory", used, total, c.Degraded, c.Unhealthy)
}

// TotalMemory returns how many bytes the programs on this machine can use, or the limit of this
// container if that is lower. It returns 0 if it cannot find out.
func TotalMemory() uint64 { return totalMemory("/") }

func totalMemory(root string) uint64 {
	_, total := usedMemory(root)
	return total
}

// UsedMemory returns how many bytes are in use, and TotalMemory.
func UsedMemory() (used, total uint64) { return usedMemory("/") }

func usedMemory(root string) (used, total uint64) {
	used, total, err := machineMemory(root)
	if inside, limit, limited := containerMemory(root); limited && (err != nil || limit < total) {
		return inside, limit
	}
	return used, total
}

func machineMemory(root string) (used, total uint64, err error) {
	f, err := os.Open(filepath.Join(root, "proc/meminfo"))
	if err != nil {
		return 0, 0, err
	}
	defer f.Close()
	return parseMeminfo(f)
}

// parseMeminfo reads /proc/meminfo from r. The results are in bytes.
func parseMeminfo(r io.Reader) (used, total uint64, err error) {
	var available uint64
	found := 0
	for lines := bufio.NewScanner(r); lines.Scan(); {
		var kib uint64
		key, rest, _ := strings.Cut(lines.Text(), ":")
		if _, err := fmt.Sscanf(rest, "%d kB", &kib); err != nil {
			continue
		}
		switch key {
		case "MemTotal":
			total, found = kib<<10, found+1
		case "MemAvailable":
			available, found = kib<<10, found+1
		}
	}
	if found != 2 || available > total {
		return 0, 0, fmt.Errorf("cannot find MemTotal and MemAvailable in /proc/meminfo")
	}
	return total - available, total, nil
}

// cgroupMemoryFiles says where the kernel reports how much memory a container may use, how much it uses,
// and how much of that is inactive. The first row is for cgroups v2 and the second for v1. Without a
// limit, v2 reports "max" and v1 reports a number.
var cgroupMemoryFiles = [...]struct{ dir, limit, used, idle string }{
	{"sys/fs/cgroup", "memory.max", "memory.current", "inactive_file"},
	{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file"},
}

// containerMemory returns the memory use and the limit of this container, if it has a limit.
func containerMemory(root string) (used, limit uint64, limited bool) {
	for _, a := range cgroupMemoryFiles {
		dir := filepath.Join(root, a.dir)
		limit, ok := readNumber(filepath.Join(dir, a.limit), "")
		if !ok || limit == 0 {
			continue
		}
		used, _ := readNumber(filepath.Join(dir, a.used), "")
		idle, _ := readNumber(filepath.Join(dir, "memory.stat"), a.idle)
		return used - min(used, idle), limit, true
	}
	return 0, 0, false
}

// readNumber reads a number from a file. If key is not empty, it reads the number that follows key at
// the beginning of a line.
func readNumber(path, key string) (uint64, bool) {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, false
	}
	for line := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), key); ok {
			if n, err := strconv.ParseUint(strings.TrimSpace(value), 10, 64); err == nil {
				return n, true
			}
		}
	}
	return 0, false
}
