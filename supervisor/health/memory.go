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

// Memory checks how much memory is in use. For the machine, this is everything that a new program
// could not get without swapping (MemAvailable of /proc/meminfo). For a container with a limit,
// it is what counts against the limit, without inactive page cache. The fuller of the two counts.
// Above the share Degraded the status is Degraded; above Unhealthy it is Unhealthy and Critical.
type Memory struct {
	Degraded, Unhealthy float64 // 0 to 1; 0 means the defaults
}

// Name returns "memory".
func (c Memory) Name() string { return "memory" }

// Check reads /proc/meminfo and the figures of the container.
func (c Memory) Check(context.Context) HealthStatus { return c.check("/") }

func (c Memory) check(root string) HealthStatus {
	used, total, err := machineMemory(root)
	if err != nil {
		return statusOf(err)
	}
	if u, t, limited := containerMemory(root); limited && float64(u)/float64(t) > float64(used)/float64(total) {
		used, total = u, t
	}
	return rate("memory", used, total, c.Degraded, c.Unhealthy)
}

// TotalMemory returns how many bytes the programs of this machine can use, or those of this
// container if its limit is lower; 0 if it cannot find out.
func TotalMemory() uint64 { return totalMemory("/") }

func totalMemory(root string) uint64 {
	_, total := usedMemory(root)
	return total
}

// UsedMemory returns TotalMemory, and how many of those bytes are in use.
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

// parseMeminfo returns numbers of bytes.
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

// accounts are the files where the kernel says how much memory a container may use, how much it
// uses, and how much of that is inactive: for cgroups v2, and for v1, which has a number where v2
// says "max".
var accounts = [...]struct{ dir, limit, used, idle string }{
	{"sys/fs/cgroup", "memory.max", "memory.current", "inactive_file"},
	{"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file"},
}

// containerMemory returns what counts against the limit of this container, if it has one.
func containerMemory(root string) (used, limit uint64, limited bool) {
	for _, a := range accounts {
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

// readNumber reads the number in a file, or the one after a key at the beginning of a line.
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
