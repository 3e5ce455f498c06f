package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

func TestStartAndRestartOfAPausedChildAreRefused(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a", "boot", "rest t")
	p.expectRefusal(tree.Start{Path: "t/a", By: "ann"}, "selfware-node resume t")
	p.expectRefusal(tree.Restart{Path: "t/a", By: "ann"}, "selfware-node resume t")
}
