package bench

import "fmt"

// stat selects a figure of a Summary.
type stat string

const (
	byMedian stat = "median"
	byP99    stat = "p99"
	byMax    stat = "worst"
)

func (s stat) valueIn(sum *Summary) float64 {
	switch s {
	case byP99:
		return sum.P99
	case byMax:
		return sum.Max
	}
	return sum.Median
}

// goal is the target for a result. At most one of the limits is set; the zero goal has no target.
type goal struct {
	stat       stat
	atMost     float64
	maxRatio   float64 // at most this multiple of the floor
	maxExcess  float64 // at most this much more than the floor
	minRatio   float64 // at least this multiple of the floor
	mustBeZero bool    // every sample must be 0

	maxRatioP99 float64 // like maxRatio, but for p99; only together with maxRatio

	// cause is a sentence that says where the time or the memory goes. The report prints it if the goal is missed.
	cause string
}

// The usual goals for a figure that depends on the processor, as multiples of the floor.
const (
	// nearFloor applies if the floor is the same work without selfware.
	nearFloor = 1.5
	// twiceAsFast applies if the floor is a competing tool.
	twiceAsFast = 0.5
	// linearGrowth applies if the floor is the same work at a tenth of the size.
	linearGrowth = 11
)

// format describes the goal in the given unit.
func (g goal) format(unit string) string {
	switch {
	case g.atMost > 0:
		return fmt.Sprintf("%s ≤ %s %s", g.stat, formatNumber(g.atMost), unit)
	case g.mustBeZero:
		return "0"
	case g.minRatio > 0:
		return fmt.Sprintf("%s ≥ %s × floor", g.stat, formatNumber(g.minRatio))
	case g.maxRatioP99 > 0:
		return fmt.Sprintf("%s ≤ %s ×, p99 ≤ %s × floor", g.stat, formatNumber(g.maxRatio), formatNumber(g.maxRatioP99))
	case g.maxRatio > 0:
		return fmt.Sprintf("%s ≤ %s × floor", g.stat, formatNumber(g.maxRatio))
	case g.maxExcess > 0:
		return fmt.Sprintf("%s ≤ floor + %s %s", g.stat, formatNumber(g.maxExcess), unit)
	}
	return ""
}

// isMet reports whether the goal is met. ok is false if there is no goal, or no floor to compare with.
func (g goal) isMet(ours, floor *Summary) (met, ok bool) {
	switch {
	case g.atMost > 0:
		return g.stat.valueIn(ours) <= g.atMost, true
	case g.mustBeZero:
		return ours.Max == 0, true
	case g.minRatio > 0 && floor != nil:
		return g.stat.valueIn(ours) >= g.minRatio*g.stat.valueIn(floor), true
	case g.maxRatio > 0 && floor != nil:
		return g.stat.valueIn(ours) <= g.maxRatio*g.stat.valueIn(floor) && (g.maxRatioP99 == 0 || ours.P99 <= g.maxRatioP99*floor.P99), true
	case g.maxExcess > 0 && floor != nil:
		return g.stat.valueIn(ours) <= g.stat.valueIn(floor)+g.maxExcess, true
	}
	return false, false
}
