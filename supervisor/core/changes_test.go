package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestChangeOfFormListsItsPathOnce(t *testing.T) {
	p := newPlayer(t, "t\n  a", "boot")
	if _, err := p.tree.Step(p.editOf("a replicas=1"), tree.Stamp{Index: p.index + 1}); err != nil {
		t.Fatal(err)
	}
	p.expect("[t t/a t/a/1]", sortedChanges(p.tree))
}

// A failed start changes nothing about the supervisor except for the window.
func TestDigestCoversASharedRestartWindow(t *testing.T) {
	p := newPlayer(t, "t\n  s supervisor scope=supervisor\n    a", "start", "place t/s/a n1", "crash t/s/a")
	p.expect("1", p.child("t/s/a").Budget.Used)
	p.expectDigestOfRestoredTree()
}
