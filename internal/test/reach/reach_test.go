package reach

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/seed"
)

func init() { seed.SetForRapid() }

// recorder is a test that only records its failure.
type recorder struct {
	testing.TB
	hasFailed bool
}

func (r *recorder) Fail() { r.hasFailed = true }

func TestCounterFailsOnlyAtZero(t *testing.T) {
	for _, isReached := range []bool{false, true} {
		var r recorder
		t.Run("", func(t *testing.T) {
			r.TB = t
			NewCounter(&r, "things").CountIf(isReached)
		})
		if r.hasFailed == isReached {
			t.Errorf("reached: %v, failed: %v", isReached, r.hasFailed)
		}
	}
}

func TestCheckGoesOnWithOtherCases(t *testing.T) {
	seen, late := make(map[uint64]bool), NewCounter(t, "cases after 300 different ones")
	Check(t, func(rt *rapid.T) {
		seen[rapid.Uint64().Draw(rt, "number")] = true
		late.CountIf(len(seen) > 300)
	}, late)
}

func TestCheckGivesUp(t *testing.T) {
	cases := 0
	Check(t, func(*rapid.T) { cases++ }, new(Counter))
	if cases < maxCases {
		t.Errorf("it gave up after %d cases", cases)
	}
}
