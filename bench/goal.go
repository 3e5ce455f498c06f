package bench

import "fmt"

// stat selects a figure of a Summary.
type stat string

const (
	byMedian stat = "median"
	byP99    stat = "p99"
	byMax    stat = "worst"
)

func (s stat) of(sum *Summary) float64 {
	switch s {
	case byP99:
		return sum.P99
	case byMax:
		return sum.Max
	}
	return sum.Median
}

// goal is the target for a row. Exactly one of the limits is set.
type goal struct {
	stat   stat
	most   float64 // at most this
	least  float64 // at least this
	times  float64 // at most this many times the floor
	beyond float64 // at most this much more than the floor
	share  float64 // at least this many times the floor
	none   bool    // every sample is 0

	timesP99 float64 // beside times, the same for p99
}

// text describes the goal in the unit of its row.
func (g goal) text(unit string) string {
	switch {
	case g.most > 0:
		return fmt.Sprintf("%s ≤ %s %s", g.stat, number(g.most), unit)
	case g.least > 0:
		return fmt.Sprintf("%s ≥ %s %s", g.stat, number(g.least), unit)
	case g.none:
		return "0"
	case g.share > 0:
		return fmt.Sprintf("%s ≥ %s × floor", g.stat, number(g.share))
	case g.timesP99 > 0:
		return fmt.Sprintf("%s ≤ %s ×, p99 ≤ %s × floor", g.stat, number(g.times), number(g.timesP99))
	case g.times > 0:
		return fmt.Sprintf("%s ≤ %s × floor", g.stat, number(g.times))
	case g.beyond > 0:
		return fmt.Sprintf("%s ≤ floor + %s %s", g.stat, number(g.beyond), unit)
	}
	return ""
}

// met tells whether the goal is met; ok is false if there is no goal, or no floor to compare
// with.
func (g goal) met(ours, floor *Summary) (met, ok bool) {
	switch {
	case g.most > 0:
		return g.stat.of(ours) <= g.most, true
	case g.least > 0:
		return g.stat.of(ours) >= g.least, true
	case g.none:
		return ours.Max == 0, true
	case g.share > 0 && floor != nil:
		return g.stat.of(ours) >= g.share*g.stat.of(floor), true
	case g.times > 0 && floor != nil:
		return g.stat.of(ours) <= g.times*g.stat.of(floor) && (g.timesP99 == 0 || ours.P99 <= g.timesP99*floor.P99), true
	case g.beyond > 0 && floor != nil:
		return g.stat.of(ours) <= g.stat.of(floor)+g.beyond, true
	}
	return false, false
}
