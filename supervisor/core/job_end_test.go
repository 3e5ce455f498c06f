package core

import "testing"

func TestNextAttemptOfAJobAvoidsTheNodeOnlyIfItAskedToMove(t *testing.T) {
	for crash, want := range map[string]string{"crash t/j": "true []", "crash t/j says=move": "true [n1]"} {
		p := newPlayerAt(t, 8, "t\n  j schedule=manual", "start", "run-job t/j", "settle now", crash)
		request, needsNode := p.tree.Request("t/j")
		p.expect(want, needsNode, request.Avoid)
	}
}
