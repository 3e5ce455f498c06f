package tree

import "testing"

func TestIsPinned(t *testing.T) {
	onNode := Placement{Nodes: []string{"n1"}}
	for name, c := range map[string]struct {
		child ChildSpec
		want  bool
	}{
		"it stays and has nodes": {ChildSpec{Stays: true, Placement: onNode, Program: new(Program)}, true},
		"it may move":            {ChildSpec{Placement: onNode, Program: new(Program)}, false},
		"it has no nodes":        {ChildSpec{Stays: true, Program: new(Program)}, false},
		"it is a supervisor":     {ChildSpec{Stays: true, Placement: onNode}, false},
		"it has a mirror":        {ChildSpec{Stays: true, Placement: onNode, Program: &Program{Mirror: 1 << 30}}, false},
	} {
		if got := c.child.IsPinned(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOnlyAJobThatStaysNeedsLevel8(t *testing.T) {
	for i, c := range []struct {
		child ChildSpec
		want  int
	}{{ChildSpec{Stays: true, Job: new(Job)}, 8}, {ChildSpec{Stays: true}, 0}, {ChildSpec{Job: new(Job)}, 0}} {
		if got := c.child.NeedsLevel().Level; got != c.want {
			t.Errorf("child %d needs level %d, want %d", i, got, c.want)
		}
	}
}
