package check

import (
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// checkRefusals checks P15: a request beyond a limit gets a clear refusal, and never an internal error.
// checkDurability and checkLinearizable verify the effects of refused and acknowledged requests. This
// checker makes sure that there were both.
func checkRefusals(in *Input, v *Verdict) {
	busy, added, refused, full := 0, 0, 0, 0
	var longest time.Duration
	for _, c := range in.pairCalls() {
		switch {
		case c.outcome == history.OK && c.Kind == history.Add:
			added++
		case c.outcome == history.Fail && history.Limits[c.answer.Error]:
			longest = max(longest, c.returned.Sub(c.Time))
			if c.answer.Error == "busy" {
				busy++
			} else {
				full++
			}
			if c.Kind == history.Add {
				refused++
			}
		case c.answer.Error == "internal":
			v.addFinding("%s %s %s (%s) was answered by %s with a fault of its own", c.Kind, c.Key, c.Value, c.ID, c.Node)
		}
	}
	v.requireCoverage(busy > 0, "nobody was told that a node is too busy")
	v.requireCoverage(refused > 0, "no addition to the set was refused")
	v.requireCoverage(added > 0, "no addition to the set was acknowledged")
	v.addCount("told busy", busy)
	v.addCount("told that all is full", full)
	v.addCount("additions acknowledged", added)
	v.addCount("additions refused", refused)
	v.addCount("longest until refused, ms", int(longest.Milliseconds()))
}
