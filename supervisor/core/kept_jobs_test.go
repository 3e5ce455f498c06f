package core

import (
	"strings"
	"testing"
)

// newJobOnItsNode returns a tree whose job t/j has a run in progress on n1. The back-off is 5 seconds.
func newJobOnItsNode(t *testing.T, level int, settings string) player {
	return newPlayerAt(t, level, "t backoff=fixed:5s\n  j schedule=manual "+settings, "start", "run-job t/j", "settle now")
}

func TestWhichRunsOfAJobAreKeptOnALostNode(t *testing.T) {
	const retry = "crash t/j, place t/j n1"
	for name, c := range map[string]struct {
		level                 int
		settings, steps, want string
	}{
		"it runs":               {keptJobsLevel, "", "at 1s", "true"},
		"it runs at level 7":    {keptJobsLevel - 1, "", "at 1s", "false"},
		"it is exclusive":       {keptJobsLevel, "exclusive", "at 1s", "false"},
		"it is stopping":        {keptJobsLevel, "", "stop t/j", "false"},
		"it is in its back-off": {keptJobsLevel, "", retry + ", at 4s", "false"},
		"its back-off is over":  {keptJobsLevel, "", retry + ", at 5s", "true"},
		"it has started early":  {keptJobsLevel, "", retry + ", at 4s, spawned t/j", "true"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newJobOnItsNode(t, c.level, c.settings)
			p.playHistory(c.steps + ", lose n1 tied=(t/j)")
			p.expect(c.want, p.inspect("t/j").IsKept())
		})
	}
}

func TestKeptRunMakesWayOnlyIfNothingElseWouldReplaceIt(t *testing.T) {
	for name, c := range map[string]struct{ settings, want string }{
		"it is the last attempt":         {"temporary", "wait"},
		"a retry would replace it":       {"", "refused"},
		"its volume is on the lost node": {"temporary volume", "refused"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newJobOnItsNode(t, keptJobsLevel, c.settings)
			p.play("lose n1 tied=(t/j)")
			outcome, _, _ := strings.Cut(p.try("run-job t/j"), ":")
			p.expect(c.want, outcome)
		})
	}
}

func TestStopOfAKeptJobDoesNotWaitForItsNode(t *testing.T) {
	p := newJobOnItsNode(t, keptJobsLevel, "")
	p.play("lose n1 tied=(t/j)", "stop t/j")
	job := p.inspect("t/j")
	p.expect("stopped false 0", job.Phase(), job.IsKept(), len(p.tree.stoppedWhileStranded))
}

func TestEditEndsAKeptJobButNotAKeptMigration(t *testing.T) {
	p := newProjectWith(t, keptJobsLevel, "j schedule=manual; m transient; web starts_after=m:finished")
	p.playHistory("run-job t/j, settle now, lose n1 tied=(t/j,t/m), apply web")
	_, hasJob := p.tree.Find("t/j")
	p.expect("false true", hasJob, p.inspect("t/m").IsKept())
}
