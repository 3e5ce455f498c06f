package keeper

import "testing"

// missUntilHung starts an agent that never answers, and returns after how many checks it counts as hung.
func missUntilHung(t *testing.T, c *checkCounter, isExcused func(check int) bool) int {
	t.Helper()
	c.startOver()
	for check := 1; check <= 10_000; check++ {
		c.countMiss(isExcused(check))
		if c.isHung {
			return check
		}
	}
	t.Fatal("the agent never counts as hung")
	return 0
}

func neverExcused(int) bool { return false }

func TestLimitsOfMissedChecks(t *testing.T) {
	for name, tt := range map[string]struct {
		isExcused func(check int) bool
		want      []int // for one agent after the other
	}{
		"no excuse":            {neverExcused, []int{10, 20, 40}},
		"always excused":       {func(int) bool { return true }, []int{120, 240, 480}},
		"excused now and then": {func(check int) bool { return check%5 == 0 }, []int{12, 24, 49}},
	} {
		var c checkCounter
		for i, want := range tt.want {
			if got := missUntilHung(t, &c, tt.isExcused); got != want {
				t.Errorf("%s: agent %d is killed after %d checks, want %d", name, i+1, got, want)
			}
		}
	}
}

func TestAnswerClearsMissedChecks(t *testing.T) {
	var c checkCounter
	for range 100 {
		for range maxMissedChecks - 1 {
			c.countMiss(false)
		}
		c.countAnswer()
	}
	if c.isHung {
		t.Error("an agent that keeps answering counts as hung")
	}
}

func TestLimitsReturnToNormalOnlyAfterStableAgent(t *testing.T) {
	for answers, want := range map[int]int{stableChecks - 1: 2 * maxMissedChecks, stableChecks: maxMissedChecks} {
		var c checkCounter
		missUntilHung(t, &c, neverExcused)
		c.startOver()
		c.countAnswer()
		c.countMiss(false) // the answer before it does not count
		for range answers {
			c.countAnswer()
		}
		if got := missUntilHung(t, &c, neverExcused); got != want {
			t.Errorf("after %d answers, the limit is %d, want %d", answers, got, want)
		}
	}
}
