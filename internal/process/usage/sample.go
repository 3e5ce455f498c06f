package usage

import "time"

// Sample is one reading of a machine and its children. It is shared, and must not be modified.
type Sample struct {
	At       time.Time    `json:"at,omitzero" doc:"When it was read, by the clock of the node"`
	Machine  MachineUsage `json:"machine,omitzero"`
	Children []ChildUsage `json:"children,omitempty" doc:"By path"`
	// Sleep is not measured, so a Meter leaves it empty.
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
	NotEnforced string    `json:"not_enforced,omitempty" doc:"Which of its limits its node does not enforce, and why"`
	NotReady    string    `json:"not_ready,omitempty" doc:"Why its readiness check fails, or why it is being stopped as unhealthy"`
	ReadyUntil  time.Time `json:"ready_until,omitzero" doc:"When it stopped being ready, by the clock of its node"`
	ClosedPort  string    `json:"closed_port,omitempty" doc:"A TCP port on which it does not listen, although it is up"`
	ClosedSince time.Time `json:"closed_since,omitzero" doc:"When the port was first found closed, by the clock of its node"`
	HasListened bool      `json:"has_listened,omitempty" doc:"With closed_port: it has listened earlier in this run"`
	Waiting     string    `json:"waiting,omitempty" doc:"Why its start waits for its files or volumes. Then it has no process, and started is when the wait began"`
}

// Run is a child that runs, or that waits for its files or volumes.
type Run struct {
	Path        string
	PID         int
	Started     time.Time
	NotEnforced string
	NotReady    string
	ReadyUntil  time.Time
	ClosedPort  string
	HasListened bool
	Waiting     string
}

// copyFacts copies what the node knows about the run without measuring it.
func (c *ChildUsage) copyFacts(r Run, now time.Time) {
	c.NotEnforced = r.NotEnforced
	c.NotReady = r.NotReady
	c.ReadyUntil = r.ReadyUntil
	switch {
	case r.ClosedPort == "":
		c.ClosedSince = time.Time{}
	case c.ClosedPort == "":
		c.ClosedSince = now
	}
	c.ClosedPort = r.ClosedPort
	c.HasListened = r.HasListened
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

// NoLongerReady reports whether the child's readiness check fails after it has passed in this run.
func (c *ChildUsage) NoLongerReady() bool { return !c.ReadyUntil.IsZero() }

// Notable reports whether the child is close to a limit, has a limit that is not enforced, fails its
// readiness check, has a closed port, or waits for its files or volumes.
func (c *ChildUsage) Notable() bool {
	hasLimitProblem := c.NotEnforced != "" || c.Fullness() >= 0.8
	isUnready := c.NoLongerReady() || c.NotReady != ""
	return hasLimitProblem || isUnready || c.ClosedPort != "" || c.Waiting != ""
}
