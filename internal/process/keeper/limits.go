package keeper

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// This file writes the limits of a child to its cgroup before the cgroup has a process, because lowering
// memory.max would kill a running process at once.

const (
	// cpuPeriod is the kernel's default period, and minCPUQuota the smallest quota that it accepts, in
	// microseconds.
	cpuPeriod   = 100_000
	minCPUQuota = 1000
	// maxBFQWeight is the highest weight that the BFQ I/O scheduler accepts. Its default is 100, like
	// that of io.weight.
	maxBFQWeight = 1000
)

// applyLimits writes limits to an empty cgroup; cgroup is "" if there is none. It returns which limits
// are not enforced and why, or "" if all are enforced.
func (g *cgroups) applyLimits(cgroup string, l *wire.Limits) string {
	if l == nil {
		return ""
	}
	if cgroup == "" {
		return "the node cannot create cgroups: it needs Linux 5.14 with cgroup v2, and Delegate=yes or Docker's writable-cgroups=true"
	}
	var reasons []string
	keys := make(map[string][]string) // by reason
	for _, s := range cgroupSettingsOf(l) {
		if err := g.applySetting(cgroup, s); err != nil {
			why := err.Error()
			keys[why] = append(keys[why], s.key)
			if len(keys[why]) == 1 {
				reasons = append(reasons, why)
			}
		}
	}
	for i, why := range reasons {
		reasons[i] = strings.Join(keys[why], ", ") + " (" + why + ")"
	}
	return strings.Join(reasons, "; ")
}

// setting is one limit: its key in a tree file, and its file in a cgroup.
type setting struct {
	key, file string
	value     int64
	write     func(cgroup, file string, value int64) error
}

func cgroupSettingsOf(l *wire.Limits) []setting {
	return []setting{
		{"memory", "memory.max", l.Memory, writeMemoryMax},
		{"memory_high", "memory.high", l.MemoryHigh, writeCgroupNumber},
		{"processes", "pids.max", l.Processes, writeCgroupNumber},
		{"cpu", "cpu.max", l.CPU, writeCPUQuota},
		{"cpu_weight", "cpu.weight", l.CPUWeight, writeCgroupNumber},
		{"io_weight", "io.weight", l.IOWeight, writeIOWeight},
	}
}

func (g *cgroups) applySetting(cgroup string, s setting) error {
	if s.value == 0 {
		return nil
	}
	controller, _, _ := strings.Cut(s.file, ".")
	if err := g.enableController(controller); err != nil {
		return err
	}
	err := s.write(cgroup, s.file, s.value)
	if errors.Is(err, unix.ENOENT) {
		return errors.New("this kernel has no " + s.file)
	}
	return err
}

func writeCgroupNumber(cgroup, file string, n int64) error {
	return writeCgroupFile(cgroup, file, strconv.FormatInt(n, 10))
}

// writeMemoryMax writes the memory limit. It also makes the kernel kill all processes of the cgroup
// together, so that no part of a child keeps running.
func writeMemoryMax(cgroup, file string, bytes int64) error {
	if err := writeCgroupNumber(cgroup, "memory.oom.group", 1); err != nil {
		return err
	}
	return writeCgroupNumber(cgroup, file, bytes)
}

func writeCPUQuota(cgroup, file string, thousandths int64) error {
	period := int64(cpuPeriod)
	if thousandths*period/1000 < minCPUQuota {
		period *= 10
	}
	return writeCgroupFile(cgroup, file, fmt.Sprint(thousandths*period/1000, period))
}

// writeIOWeight sets the weight for both parts of Linux that support I/O weights, BFQ and the cost
// controller. A kernel may have either.
func writeIOWeight(cgroup, file string, weight int64) error {
	bfq, cost := writeCgroupNumber(cgroup, "io.bfq.weight", min(weight, maxBFQWeight)), writeCgroupNumber(cgroup, file, weight)
	if bfq == nil && errors.Is(cost, unix.ENOENT) {
		return nil
	}
	return cost
}
