package steps_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/test/need"
)

// TestNoConfirmedWriteIsLost checks P29 in the model, and that the volume recovers by itself from every state (P30).
func TestNoConfirmedWriteIsLost(t *testing.T) {
	faults := 1
	if need.IsTestAll() && !testing.Short() {
		faults = 2
	}
	story, states := explore(realRules, faults, true)
	if story != nil {
		t.Errorf("a promise is broken:\n%s", strings.Join(story, "\n"))
	}
	t.Logf("%d states with up to %d faults", states, faults)
}

// withChangedSteps returns rules in which change may alter each step.
func withChangedSteps(change func(steps.Task, steps.Local, *steps.Step)) rules {
	return rules{apply: realRules.apply, next: func(t steps.Task, l steps.Local) steps.Step {
		step := steps.Next(t, l)
		change(t, l, &step)
		return step
	}}
}

var seededBugs = map[string]rules{
	"promote: a home that has yielded does not attach its image": withChangedSteps(func(t steps.Task, _ steps.Local, s *steps.Step) {
		if t.IsHome && t.Yielded && slices.Contains(s.Commands, steps.Attach) {
			*s = steps.Step{}
		}
	}),
	"rule 2: the home resumes without a drop": withChangedSteps(func(_ steps.Task, _ steps.Local, s *steps.Step) {
		if slices.Contains(s.Commands, steps.Resume) {
			s.Op = ""
		}
	}),
	"rule 2: a rescued home starts without a drop": withChangedSteps(resumeAfterRescueWithoutDrop),
	"rule 3: a catch-up begins without a commit": withChangedSteps(func(_ steps.Task, _ steps.Local, s *steps.Step) {
		if s.Op == record.CatchUp {
			s.Op = ""
		}
	}),
	"rule 3: a late add is accepted": {next: steps.Next, apply: func(m record.Mirror, home string, c record.Change) (record.Mirror, bool) {
		if c.Op == record.Add {
			c.Version = m.Version
		}
		return m.Apply(home, c)
	}},
	"rule 4: a standby offers a disk that it has lost": withChangedSteps(func(t steps.Task, l steps.Local, s *steps.Step) {
		if !t.IsHome && t.IsFailoverDue && l.Disk == steps.Diskless && l.Link == steps.StandAlone {
			*s = steps.Step{Op: record.Offer}
		}
	}),
	"rule 4: a restarted home trusts its disk": withChangedSteps(func(_ steps.Task, l steps.Local, s *steps.Step) {
		if s.Op == record.Yield && !l.IsPrimary {
			*s = steps.Step{Op: record.Drop, Commands: []steps.Command{steps.PromoteAlone}}
		}
	}),
	"rule 5: a standby attaches its disk without a rejoin": withChangedSteps(func(_ steps.Task, _ steps.Local, s *steps.Step) {
		if s.Op == record.Rejoin && slices.Contains(s.Commands, steps.Attach) {
			s.Op = ""
		}
	}),
	"rule 6: a replaced home resumes before it kills": withChangedSteps(func(_ steps.Task, l steps.Local, s *steps.Step) {
		if l.IsFrozen && slices.Equal(s.Commands, []steps.Command{steps.GiveUp}) {
			s.Commands = []steps.Command{steps.Resume, steps.GiveUp}
		}
	}),
	"rule 7: a standby keeps its copy after a split brain": withChangedSteps(func(_ steps.Task, _ steps.Local, s *steps.Step) {
		if slices.Contains(s.Commands, steps.Reset) {
			s.Commands = []steps.Command{steps.GiveUp, steps.Attach, steps.Connect}
		}
	}),
}

func TestModelFindsSeededBugs(t *testing.T) {
	for name, buggy := range seededBugs {
		t.Run(name, func(t *testing.T) {
			for faults := range 3 {
				if story, _ := explore(buggy, faults, strings.HasPrefix(name, "rule 7") || strings.HasPrefix(name, "promote")); story != nil { // the other bugs must lose a write
					t.Log(strings.Join(story, "; "))
					return
				}
			}
			t.Error("the model has not found the bug")
		})
	}
}
