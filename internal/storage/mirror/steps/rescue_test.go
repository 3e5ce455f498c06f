package steps_test

import (
	"testing"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// rescueByGuard cuts the link unless that is lost already. The guard does not wait until the node has completed its step.
func rescueByGuard(w *world, _ rules, i int) string {
	w.nodes[i].LoseLink(&w.nodes[1-i].Copy)
	w.nodes[i].Rescue()
	return "has its freeze ended by the guard"
}

func TestRescuedHomeStartsWithoutItsStandby(t *testing.T) {
	for _, reboots := range []bool{false, true} {
		w := newWorld(0)
		home, standby := w.copies()
		standby.RemoveDevice(home)
		home.Rescue()
		if reboots {
			home.RemoveDevice(standby)
		}
		for range 20 {
			w.readPlan(0)
			w.advanceNode(realRules, 0)
		}
		if isConfirmed, wasCurrent := home.ConfirmWrite(standby); !isConfirmed || !wasCurrent {
			t.Errorf("reboots=%v: the home confirms no write: %+v", reboots, w)
		}
	}
}

func TestRescuedHomeShowsItsCopyAfterAForcedRecovery(t *testing.T) {
	w := newWorld(0)
	rescueByGuard(&w, realRules, 0)
	home, standby := w.copies()
	task := w.log.taskFor(0)
	task.InDoubt = true
	for range 3 {
		for _, command := range steps.Next(task, home.Local()).Commands {
			home.Run(command, standby, 0)
		}
	}
	if home.Disk != steps.Consistent {
		t.Errorf("the copy cannot be promoted: %+v", home)
	}
}

func resumeAfterRescueWithoutDrop(t steps.Task, l steps.Local, s *steps.Step) {
	if t.IsHome && l.IsMarkedCurrent {
		s.Op = ""
	}
}
