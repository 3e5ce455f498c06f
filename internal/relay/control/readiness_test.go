package control

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// switchedMachine is a machine whose runs all serve, or all do not.
type switchedMachine struct {
	bareMachine
	serves *bool
}

func (m switchedMachine) Serves(tree.Ref) bool { return *m.serves }

// A run without a probe gets connections while it starts, and after STOPPING=1. It must get none while it is being stopped
// as unhealthy.
func TestUnhealthyRunGetsNoConnections(t *testing.T) {
	for _, isUnhealthy := range []bool{false, true} {
		serves, x := false, new(run)
		c := New(Config{Machine: switchedMachine{serves: &serves}, IsUnhealthy: func(tree.Ref) bool { return isUnhealthy }})
		c.runs["t/web"] = x
		for _, step := range []struct{ serves, isChecked bool }{{false, false}, {true, false}, {false, isUnhealthy}} {
			serves = step.serves
			c.pollReadiness()
			if x.Up != step.serves || x.Checked != step.isChecked {
				t.Errorf("unhealthy %v: at the step %+v, the relay gets %+v", isUnhealthy, step, x.Run)
			}
		}
	}
}
