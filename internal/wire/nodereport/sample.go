package nodereport

import "time"

// Sample is one reading of a machine and its children. It is shared, and must not be modified.
type Sample struct {
	At       time.Time    `json:"at,omitzero" doc:"When it was read, by the clock of the node"`
	Machine  MachineUsage `json:"machine,omitzero"`
	Children []ChildUsage `json:"children,omitempty" doc:"By path"`
	// Sleep is not measured, so usage.Meter leaves it empty.
	Sleep []Sleep `json:"sleep,omitempty" doc:"The workers with idle that have been asleep in their current run, by path"`
}

// MachineUsage is what all programs of a machine use.
type MachineUsage struct {
	CPU         float64 `json:"cpu" doc:"Cores in use, on average since the reading before"`
	Cores       int     `json:"cores"`
	Memory      int64   `json:"memory" doc:"Bytes in use; of the container, if it has a limit"`
	MemoryTotal int64   `json:"memory_total"`
	Pressure    float64 `json:"pressure" doc:"Share of the last 10 s in which some task was stalled, from 0 to 1: the worst of cpu, memory and io"`
	PressureOn  string  `json:"pressure_on,omitempty" enum:"cpu,memory,io"`
	DiskP99     float64 `json:"disk_p99" doc:"Seconds: the 99th percentile of the writes to the raft log in the last 5 minutes"`
	DiskWrites  int     `json:"disk_writes" doc:"How many writes disk_p99 is of"`

	SustainedPressure   float64 `json:"sustained_pressure,omitempty" doc:"Like pressure, but the lower of the averages over 1 and 5 minutes. It is absent in the node's first 10 minutes"`
	SustainedPressureOn string  `json:"sustained_pressure_on,omitempty" enum:"cpu,memory,io"`
	RelayFault          string  `json:"relay_fault,omitempty" doc:"Why the node serves no ports"`
}

// ChildUsage is what all processes of a child use in its present run. Limits are those that the
// kernel enforces.
type ChildUsage struct {
	Path        string    `json:"path"`
	Started     time.Time `json:"started"`
	CPU         float64   `json:"cpu" doc:"Cores in use, on average since the reading before"`
	CPUSeconds  float64   `json:"cpu_seconds"`
	CPULimit    float64   `json:"cpu_limit,omitempty" doc:"Cores"`
	Throttled   float64   `json:"throttled_seconds,omitempty"`
	Memory      int64     `json:"memory" doc:"Bytes, without inactive page cache"`
	MemoryPeak  int64     `json:"memory_peak" doc:"The kernel's figure, with page cache, if its cgroup has one; else the most that was read"`
	MemoryLimit int64     `json:"memory_limit,omitempty"`
	Processes   int       `json:"processes"`
	Tasks       int       `json:"tasks,omitempty" doc:"Processes and threads, if they have a limit"`
	TaskLimit   int       `json:"task_limit,omitempty"`
	ChildFacts
}

// Fullness returns the fraction of its memory limit or of its task limit that the child uses, whichever
// is larger.
func (c *ChildUsage) Fullness() (share float64) {
	if c.MemoryLimit > 0 {
		share = float64(c.Memory) / float64(c.MemoryLimit)
	}
	if c.TaskLimit > 0 {
		share = max(share, float64(c.Tasks)/float64(c.TaskLimit))
	}
	return share
}

// Notable reports whether the child is close to a limit, or has any of the ChildFacts.
func (c *ChildUsage) Notable() bool { return c.Fullness() >= 0.8 || c.ChildFacts != ChildFacts{} }
