package control

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// switchedMachine is a machine whose runs all serve, or all do not.
type switchedMachine struct {
	Machine
	serves *bool
}

func (m switchedMachine) Serves(tree.Ref) bool { return *m.serves }

// A run without a probe gets connections while it starts. It must get none while it is being stopped as unhealthy.
func TestRunThatHasStoppedServingGetsNoConnections(t *testing.T) {
	serves, x := false, new(run)
	c := New(Config{Machine: switchedMachine{serves: &serves}})
	c.runs["t/web"] = x
	for _, step := range []struct{ serves, isChecked bool }{{false, false}, {true, false}, {false, true}} {
		serves = step.serves
		c.pollReadiness()
		if x.Up != step.serves || x.Checked != step.isChecked {
			t.Errorf("at the step %+v, the relay gets %+v", step, x.Run)
		}
	}
}
