package leakguard

import "slices"

// These are shares of the machine's memory.
const (
	// stepShare is by how much the use of memory must change before the children are measured again.
	stepShare = 0.01
	// historyShare is how much of the machine's growth is remembered. With less, a short peak of a healthy child would
	// outweigh a slow leak. With more, so would the cache that a database has filled after its start.
	historyShare = 0.25
	// minGrowthShare is the least growth of a child that counts as a leak.
	minGrowthShare = 0.03
	// minRecentShare is how much a leak must have contributed to the last minGrowthShare of the machine's growth.
	minRecentShare = 0.003
	// minChildShare is the size below which a child is not recorded. That limits the size of the history.
	minChildShare = 0.001
)

// machineMemory is the memory of the machine, in bytes.
type machineMemory struct{ used, swapped, total int64 }

// taken returns how much memory programs have taken. Swapping does not change it.
func (m machineMemory) taken() int64 { return m.used + m.swapped }

func (m machineMemory) bytesOf(share float64) int64 { return int64(share * float64(m.total)) }

// measurement is the memory of the machine, and of its children by path, at one time.
type measurement struct {
	machineMemory
	children map[string]int64
}

// takenOutside returns the memory that belongs to none of the recorded children.
func (m measurement) takenOutside() int64 {
	rest := m.taken()
	for _, bytes := range m.children {
		rest -= bytes
	}
	return rest
}

// history has the measurements on the way up to the present use of memory. Each is higher than the one before it, and the
// last is the newest.
type history []measurement

// needsMeasurement reports whether the use of memory has changed enough since the newest measurement.
func (h history) needsMeasurement(now machineMemory) bool {
	if len(h) == 0 {
		return true
	}
	change := now.taken() - h[len(h)-1].taken()
	return max(change, -change) >= now.bytesOf(stepShare)
}

func (h *history) add(now measurement) {
	lowest := now.taken() - now.bytesOf(historyShare)
	*h = slices.DeleteFunc(*h, func(m measurement) bool { return m.taken() < lowest || m.taken() >= now.taken() })
	*h = append(*h, now)
}

// growth is how the memory of a child has changed, in bytes.
type growth struct {
	path     string
	from, to int64
}

func (g growth) bytes() int64 { return g.to - g.from }

// findLeak returns the child that has grown the most, if it has outgrown the rest of the machine and is still growing.
func (h history) findLeak() (leak growth, found bool) {
	if len(h) == 0 {
		return growth{}, false
	}
	first, now := h[0], h[len(h)-1]
	for path, bytes := range now.children {
		if g := (growth{path, first.children[path], bytes}); g.bytes() > leak.bytes() {
			leak = g
		}
	}
	minGrowth := now.bytesOf(minGrowthShare)
	if leak.bytes() < minGrowth || leak.bytes() <= now.takenOutside()-first.takenOutside() {
		return growth{}, false
	}
	for _, earlier := range slices.Backward(h) {
		if now.taken()-earlier.taken() >= minGrowth {
			return leak, leak.to-earlier.children[leak.path] >= now.bytesOf(minRecentShare)
		}
	}
	return growth{}, false
}
