package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestStartAndRestartOfAPausedChildAreRefused(t *testing.T) {
	p := newPlayerAt(t, NewestLevel, "t\n  a", "boot", "rest t")
	p.expectRefusal(tree.Start{Path: "t/a", By: "ann"}, "selfware-node resume t")
	p.expectRefusal(tree.Restart{Path: "t/a", By: "ann"}, "selfware-node resume t")
}
