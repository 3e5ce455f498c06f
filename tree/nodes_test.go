package tree

import "testing"

func TestEachNodeIsFoundAtAnyDepth(t *testing.T) {
	s := good()
	if s.EachNode() {
		t.Error("found each_node in a spec without it")
	}
	s.Children[1].Children[0].EachNode = true
	if !s.EachNode() {
		t.Error("did not find each_node below a supervisor")
	}
}
