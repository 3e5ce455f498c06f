package core

import "testing"

func TestRunOfAJobOutlastsItsNodeOnlyIfItIsTiedThere(t *testing.T) {
	for name, c := range map[string]struct {
		level      int
		loss, want string
	}{
		"it is tied":            {keptJobsLevel, "lose n1 tied=(t/j)", "running true wait"},
		"it is not tied":        {keptJobsLevel, "lose n1", "scheduled false fail"},
		"it is tied at level 7": {keptJobsLevel - 1, "lose n1 tied=(t/j)", "scheduled false fail"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, "t\n  j schedule=manual temporary", "start", "run-job t/j", "settle now", c.loss)
			job := p.inspect("t/j")
			p.expect(c.want, job.Phase(), job.IsKept(), p.tree.journal.lastDecision(job.n).Verdict)
		})
	}
}
