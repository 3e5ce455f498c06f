package tree

import "testing"

func TestKnowsOOM(t *testing.T) {
	for name, c := range map[string]struct {
		child ChildSpec
		want  bool
	}{
		"supervisor":       {ChildSpec{Supervisor: &SupervisorSpec{}}, false},
		"plain worker":     {ChildSpec{Program: &Program{}}, false},
		"limits":           {ChildSpec{Program: &Program{Resources: &Resources{}}}, true},
		"rule for oom":     {ChildSpec{Program: &Program{}, Exits: &ExitRules{MoveOn: []Exit{ExitOOM}}}, true},
		"rule for SIGKILL": {ChildSpec{Program: &Program{}, Exits: &ExitRules{MoveOn: []Exit{"SIGKILL"}}}, false},
	} {
		if got := c.child.KnowsOOM(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
