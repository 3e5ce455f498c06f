package show

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestChildOnAnUnreachableNodeIsNotShownAsRunning(t *testing.T) {
	nodes := []apitype.NodeStatus{{Name: "n1", Status: "alive", Leader: true}, {Name: "n2", Status: "suspect"}, {Name: "n3", Status: "lost"}}
	trees := []apitype.TreeStatus{{Status: "running"}}
	for _, n := range nodes {
		trees[0].Children = append(trees[0].Children, apitype.ChildStatus{Node: n.Name, Status: "running", PID: 7, Exclusive: true})
	}
	Doubt(nodes, trees)
	if got := trees[0]; got.Status != "degraded" || got.Children[2].Status != "unknown" || describeRunningCount(got.Children) != "1 of 3 children running" {
		t.Errorf("the tree is %+v", got)
	}
}
