package soaktest

import (
	"fmt"
	"testing"
)

// allowedGrowth is how far the mean of the last third may be above the mean of the middle third.
const allowedGrowth = 0.10

// rule says how the samples of a figure are judged. The zero rule allows only allowedGrowth.
type rule struct {
	// step is growth that is allowed even if it is more than allowedGrowth.
	step float64
	// limit, if it is not 0, replaces the comparison of the thirds: no sample may be above it.
	limit float64
}

// thirds has the samples of one figure, by the third of the run in which they were taken.
type thirds [3][]float64

func mean(samples []float64) float64 {
	sum := 0.0
	for _, sample := range samples {
		sum += sample
	}
	return sum / float64(max(1, len(samples)))
}

// judge reports whether the samples keep to the rule, and describes the result.
func (r rule) judge(samples thirds) (verdict string, ok bool) {
	highest := 0.0
	for _, third := range samples {
		if len(third) == 0 {
			return "a third has no samples", false
		}
		for _, sample := range third {
			highest = max(highest, sample)
		}
	}
	middle, last := mean(samples[1]), mean(samples[2])
	switch {
	case r.limit > 0 && highest > r.limit:
		return fmt.Sprintf("%.0f is above the limit of %.0f", highest, r.limit), false
	case r.limit > 0:
		return fmt.Sprintf("compared with its limit: at most %.0f of %.0f", highest, r.limit), true
	case last <= middle*(1+allowedGrowth):
		return "ok", true
	case last <= middle+r.step:
		return fmt.Sprintf("ok: grew by at most %.0f", r.step), true
	}
	return "grows", false
}

func TestJudge(t *testing.T) {
	for _, c := range []struct {
		name    string
		rule    rule
		samples thirds
		ok      bool
	}{
		{"the first third does not count", rule{}, thirds{{1}, {100}, {100}}, true},
		{"10 % more", rule{}, thirds{{100}, {100}, {110}}, true},
		{"11 % more", rule{}, thirds{{200}, {100}, {111}}, false},
		{"less", rule{}, thirds{{100}, {100}, {50}}, true},
		{"rising and falling", rule{}, thirds{{100}, {90, 110}, {140, 60, 100}}, true},
		{"always 0", rule{}, thirds{{0}, {0}, {0}}, true},
		{"more than 0", rule{}, thirds{{0}, {0}, {0, 1}}, false},
		{"one step", rule{step: 1}, thirds{{8}, {8}, {9}}, true},
		{"two steps", rule{step: 1}, thirds{{8}, {8}, {10}}, false},
		{"up to the limit", rule{limit: 30}, thirds{{10}, {20}, {30}}, true},
		{"once above the limit", rule{limit: 30}, thirds{{31, 1}, {20}, {20}}, false},
		{"no samples in the last third", rule{}, thirds{{1}, {1}, {}}, false},
	} {
		if verdict, ok := c.rule.judge(c.samples); ok != c.ok {
			t.Errorf("%s: got %v (%s), want %v", c.name, ok, verdict, c.ok)
		}
	}
}
