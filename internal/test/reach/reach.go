package reach

import (
	"slices"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"
)

// Check gives up after this many cases, or rounds.
const maxCases = 2000

// Counter counts how often a test has reached an assertion. It is safe for concurrent use.
type Counter struct{ count atomic.Int64 }

// NewCounter returns a counter that fails t if it is still zero when t ends. what names the things that it counts.
// Pass the innermost test, because -run may leave out any subtest.
func NewCounter(t testing.TB, what string) *Counter {
	t.Helper()
	c := new(Counter)
	t.Cleanup(func() {
		t.Helper()
		switch {
		case t.Failed() || t.Skipped():
		case c.isZero():
			t.Logf("the test proves nothing: it has checked no %s", what)
			t.Fail()
		default:
			t.Logf("checked %d %s", c.count.Load(), what)
		}
	})
	return c
}

// Add adds n to the count.
func (c *Counter) Add(n int) { c.count.Add(int64(n)) }

// CountIf adds one to the count if isReached is true.
func (c *Counter) CountIf(isReached bool) {
	if isReached {
		c.Add(1)
	}
}

func (c *Counter) isZero() bool { return c.count.Load() == 0 }

// Check is like rapid.Check, but goes on with other cases while one of the counters is zero. So an unlucky seed or a
// small number of cases does not fail the test.
func Check(t *testing.T, property func(*rapid.T), counters ...*Counter) {
	t.Helper()
	cases := 0
	for round := range maxCases {
		rapid.Check(t, func(rt *rapid.T) {
			cases++
			for range round { // every round has the same seeds, so it must begin further along in their numbers
				rapid.Uint64().Draw(rt, "unused")
			}
			property(rt)
		})
		if cases >= maxCases || !slices.ContainsFunc(counters, (*Counter).isZero) {
			return
		}
	}
}
