package fsm

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// A leader of version 0.2 cannot read a step as large as its range, and would never run the job.
func TestLargeStepInAScheduleNeedsLevelTwo(t *testing.T) {
	for schedule, level := range map[string]int{"*/30 * * * *": 1, "every 10m": 1, "*/60 * * * *": 2, "TZ=UTC 0 */24 * * *": 2} {
		job := tree.ChildSpec{ID: "report", Job: &tree.Job{Schedule: schedule}}
		c := applyTree(tree.Spec{Name: "shop", Children: []tree.ChildSpec{job}})
		if need := c.Needs(); need.Level != level {
			t.Errorf("%s needs %+v, want level %d", schedule, need, level)
		}
	}
}
