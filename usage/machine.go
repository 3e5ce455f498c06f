package usage

import (
	"bytes"
	"strconv"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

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

func (m *Meter) measureMachine(now time.Time) MachineUsage {
	t := m.files.readCPUTicks()
	used, total := health.UsedMemory()
	u := MachineUsage{Cores: t.cores, Memory: int64(used), MemoryTotal: int64(total)}
	if t.all > m.ticks.all {
		u.CPU = float64(t.cores) * float64(t.busy-m.ticks.busy) / float64(t.all-m.ticks.all)
	}
	m.ticks = t
	for _, resource := range []string{"cpu", "memory", "io"} {
		word, _, _ := bytes.Cut(valueAfterKey(m.files.readFile("/proc/pressure/"+resource), "some avg10="), []byte(" "))
		if percent, _ := strconv.ParseFloat(string(word), 64); percent/100 > u.Pressure {
			u.Pressure, u.PressureOn = percent/100, resource
		}
	}
	u.DiskP99, u.DiskWrites = m.Writes.recentP99(now)
	return u
}
