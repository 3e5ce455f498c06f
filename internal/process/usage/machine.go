package usage

import (
	"bytes"
	"fmt"
	"time"

	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/health"
)

const (
	// pressureWarmUp is how long the kernel's averages still describe the time before the node started, and
	// the burst of its children's starts.
	pressureWarmUp = 10 * time.Minute
	// busyShare is the share of the cores that must be in use for CPU pressure to count as sustained.
	busyShare = 0.5
)

// pressure holds the shares of the time in which some task was waiting for a resource, from 0 to 1.
type pressure struct{ last10s, last1m, last5m float64 }

func (f *fileReader) readPressure(resource string) (p pressure) {
	line := valueAfterKey(f.readFile("/proc/pressure/"+resource), "some ")
	_, _ = fmt.Sscanf(string(line), "avg10=%f avg60=%f avg300=%f", &p.last10s, &p.last1m, &p.last5m) // a kernel without the file has no pressure
	return pressure{p.last10s / 100, p.last1m / 100, p.last5m / 100}
}

// cpuTicks is the time of all processors since the machine started.
type cpuTicks struct {
	busy, all int64
	cores     int
}

func (f *fileReader) readCPUTicks() (t cpuTicks) {
	const idle, iowait = 3, 4
	var columns [8]int64
	text := f.readFile("/proc/stat")
	parseNumbers(valueAfterKey(text, "cpu "), columns[:])
	for _, n := range columns {
		t.all += n
	}
	t.busy, t.cores = t.all-columns[idle]-columns[iowait], bytes.Count(text, []byte("\ncpu"))
	return t
}

func (m *Meter) measureMachine(now time.Time) nodereport.MachineUsage {
	t := m.files.readCPUTicks()
	used, total := health.UsedMemory()
	u := nodereport.MachineUsage{Cores: t.cores, Memory: int64(used), MemoryTotal: int64(total)}
	if t.all > m.ticks.all {
		u.CPU = float64(t.cores) * float64(t.busy-m.ticks.busy) / float64(t.all-m.ticks.all)
	}
	m.ticks = t
	for _, resource := range []string{"cpu", "memory", "io"} {
		stalled := m.files.readPressure(resource)
		if stalled.last10s > u.Pressure {
			u.Pressure, u.PressureOn = stalled.last10s, resource
		}
		// A child that is throttled by its own CPU limit counts as stalled, even on an idle machine.
		idle := resource == "cpu" && u.CPU < busyShare*float64(u.Cores)
		sustained := min(stalled.last1m, stalled.last5m)
		if sustained > u.SustainedPressure && !idle && now.Sub(m.created) >= pressureWarmUp {
			u.SustainedPressure, u.SustainedPressureOn = sustained, resource
		}
	}
	u.DiskP99, u.DiskWrites = m.Writes.recentP99(now)
	return u
}
