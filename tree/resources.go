package tree

import "slices"

// Resources are the limits that the kernel enforces on all processes of a child together, with cgroup
// v2. They are the key `limits` of a tree file. Zero means no limit.
type Resources struct {
	// Above Memory, in bytes, the child is killed; above MemoryHigh it is throttled.
	Memory     int64 `json:"memory,omitempty"`
	MemoryHigh int64 `json:"memory_high,omitempty"`
	// Processes counts threads as well.
	Processes int `json:"processes,omitempty"`
	// CPU is a quota, in thousandths of a core.
	CPU int64 `json:"cpu,omitempty"`
	// CPUWeight and IOWeight set the child's share when the children of a node compete.
	CPUWeight int `json:"cpu_weight,omitempty"`
	IOWeight  int `json:"io_weight,omitempty"`
	// Required keeps the child off nodes that cannot enforce all these limits.
	Required bool `json:"required,omitempty"`
}

// DefaultWeight is the default of CPUWeight and IOWeight.
const DefaultWeight = 100

// OOM says whose memory was used up when the kernel killed a child.
type OOM string

const (
	OOMLimit   OOM = "limit"   // the child's own limit, Resources.Memory
	OOMMachine OOM = "machine" // the memory of the machine, or of the node's unit or container
)

// ExitOOM is the Exit of a child that was killed for lack of memory.
const ExitOOM Exit = "oom"

// KnowsOOM reports whether the worker has limits, or a rule for ExitOOM.
func (c *ChildSpec) KnowsOOM() bool {
	return c.Program != nil && c.Program.Resources != nil ||
		slices.ContainsFunc(c.Exits.Lists(), func(l ExitList) bool { return slices.Contains(l.Exits, ExitOOM) })
}
