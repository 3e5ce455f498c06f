package keeper

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
)

// This file writes the limits of a child to its cgroup, before there is a process in it: a lower
// memory.max would kill a running one at once.

const (
	// cpuPeriod is the kernel's default, and leastQuota the least that it accepts, in microseconds.
	cpuPeriod  = 100_000
	leastQuota = 1000
	// maxBFQWeight is the most that this I/O scheduler takes. Its default is 100 as well.
	maxBFQWeight = 1000
)

// limit writes limits to an empty cgroup, "" if there is none. It returns which of them are not
// enforced, and why; "" if all are.
func (g *cgroups) limit(cgroup string, l *wire.Limits) string {
	if l == nil {
		return ""
	}
	if cgroup == "" {
		return "the node cannot create cgroups: it needs Linux 5.14 with cgroup v2, and Delegate=yes or Docker's writable-cgroups=true"
	}
	var reasons []string
	keys := make(map[string][]string) // by reason
	for _, s := range settingsOf(l) {
		if err := g.set(cgroup, s); err != nil {
			why := err.Error()
			if keys[why] = append(keys[why], s.key); len(keys[why]) == 1 {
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

func settingsOf(l *wire.Limits) []setting {
	return []setting{
		{"memory", "memory.max", l.Memory, writeMemoryMax},
		{"memory_high", "memory.high", l.MemoryHigh, writeNumber},
		{"processes", "pids.max", l.Processes, writeNumber},
		{"cpu", "cpu.max", l.CPU, writeQuota},
		{"cpu_weight", "cpu.weight", l.CPUWeight, writeNumber},
		{"io_weight", "io.weight", l.IOWeight, writeIOWeight},
	}
}

func (g *cgroups) set(cgroup string, s setting) error {
	if s.value == 0 {
		return nil
	}
	controller, _, _ := strings.Cut(s.file, ".")
	if err := g.enable(controller); err != nil {
		return err
	}
	err := s.write(cgroup, s.file, s.value)
	if errors.Is(err, unix.ENOENT) {
		return errors.New("this kernel has no " + s.file)
	}
	return err
}

func writeNumber(cgroup, file string, n int64) error {
	return writeSetting(cgroup, file, strconv.FormatInt(n, 10))
}

// writeMemoryMax also has the kernel kill all processes or none, so that no half of a child goes on.
func writeMemoryMax(cgroup, file string, bytes int64) error {
	if err := writeNumber(cgroup, "memory.oom.group", 1); err != nil {
		return err
	}
	return writeNumber(cgroup, file, bytes)
}

func writeQuota(cgroup, file string, thousandths int64) error {
	period := int64(cpuPeriod)
	if thousandths*period/1000 < leastQuota {
		period *= 10
	}
	return writeSetting(cgroup, file, fmt.Sprint(thousandths*period/1000, period))
}

// writeIOWeight serves both parts of Linux that know weights. A kernel may have either.
func writeIOWeight(cgroup, file string, weight int64) error {
	bfq, cost := writeNumber(cgroup, "io.bfq.weight", min(weight, maxBFQWeight)), writeNumber(cgroup, file, weight)
	if bfq == nil && errors.Is(cost, unix.ENOENT) {
		return nil
	}
	return cost
}
