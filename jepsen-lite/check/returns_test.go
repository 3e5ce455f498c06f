package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/history"
)

func TestReturns(t *testing.T) {
	tests := []struct {
		name, earlier, nodeAfter, want string
	}{
		{"it returns", "kill-node", "n1", ""},
		{"it stays on the last node", "kill-node", "n3", "t/a ran on n1, and afterwards on n3"},
		{"it returns to a node that has stopped earlier", "restart-node", "n3", ""},
		{"it goes to a third node", "restart-node", "n2", "t/a ran on n1, and afterwards on n2"},
	}
	checker, _ := Find("returns")
	for _, tt := range tests {
		in := good()
		in.Faults = []history.Fault{
			{Nemesis: tt.earlier, Nodes: []string{"n3"}, Start: 1, End: 2},
			{Nemesis: faults.StopAll, Start: 3, End: 4, Returns: map[string][2]string{"t/a": {"n1", tt.nodeAfter}, "t/b": {"n2", "n2"}}},
		}
		if v := checker.Check(in); v.Valid != (tt.want == "") || !strings.Contains(fmt.Sprint(v.Findings), tt.want) {
			t.Errorf("%s: got %v, want %q", tt.name, v.Findings, tt.want)
		}
	}
	if checker.Check(good()).Valid {
		t.Error("a run in which no child was compared is valid")
	}
}
