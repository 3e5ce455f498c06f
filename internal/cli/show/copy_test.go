package show

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// TestStatusOfTwoNodes says to a person which node must not be lost, and what would be.
func TestStatusOfTwoNodes(t *testing.T) {
	lacks := func(n uint64) *uint64 { return &n }
	n1 := apitype.NodeStatus{Name: "n1", Status: "alive", Voter: true, Leader: true}
	n2 := func(c *apitype.Copy) apitype.NodeStatus {
		return apitype.NodeStatus{Name: "n2", Status: "alive", Copy: c}
	}
	tests := []struct {
		name  string
		nodes []apitype.NodeStatus
		want  string
	}{
		{"in step", []apitype.NodeStatus{n1, n2(&apitype.Copy{Lacks: lacks(0)})}, "n1 is the only voter, so the cluster depends on it; n2 keeps a copy, up to date"},
		{"behind", []apitype.NodeStatus{n1, n2(&apitype.Copy{Lacks: lacks(1)})}, "n1 is the only voter, so the cluster depends on it; n2 keeps a copy, 1 log entry behind"},
		{"down", []apitype.NodeStatus{n1, n2(&apitype.Copy{Lacks: lacks(7), Silent: 3 * time.Minute})}, "n2 keeps a copy, 7 log entries behind, but has not answered for 3m00s"},
		{"down since the leader started", []apitype.NodeStatus{n1, n2(&apitype.Copy{Silent: time.Hour})}, "n2 keeps a copy of unknown age, but has not answered for 1h00m"},
		{"no copy yet", []apitype.NodeStatus{n1, n2(nil)}, "n1 is the only voter, so the cluster depends on it; no other node has a copy of the state yet"},
		{"one node", []apitype.NodeStatus{n1}, ""},
		{"one node is left", []apitype.NodeStatus{n1, {Name: "n2", Status: "left"}}, ""},
		{"three voters", []apitype.NodeStatus{n1, {Name: "n2", Voter: true}, {Name: "n3", Voter: true}}, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			st := apitype.Status{Cluster: apitype.ClusterStatus{Leader: "n1"}, Nodes: tt.nodes}
			var person, program bytes.Buffer
			Status(&person, st, Style{Person: true})
			Status(&program, st, Style{})
			if got := person.String(); !strings.Contains(got, tt.want+"\n") || tt.want == "" && strings.Contains(got, "is the only voter") {
				t.Errorf("got %s\nwant %q", got, tt.want)
			}
			if strings.Contains(program.String(), "is the only voter") {
				t.Errorf("in a pipe it has a line more than in 042555e:\n%s", &program)
			}
		})
	}
}

// TestLostOnlyVoter: where a copy is left, that is the way to go on.
func TestLostOnlyVoter(t *testing.T) {
	got := NoMajority([]apitype.NodeStatus{{Name: "n1", Status: "suspect", Voter: true}, {Name: "n2", Status: "alive", Copy: &apitype.Copy{}}})
	if want := "because n1, the only voter, does not answer: start it again. If it is lost for good, stop n2 and run `selfware-node recover` there to continue with its copy of the state"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
