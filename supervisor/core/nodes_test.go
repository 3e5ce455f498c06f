package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

func TestTreeFollowsTheNodesWhileARevertCouldRestoreEachNode(t *testing.T) {
	p := newShop(t, release.Level, "a each_node; w")
	p.playHistory("apply w run=2, apply w run=3")
	p.expect("true", p.tree.FollowsNodes())
	p.playHistory("settle, apply w run=4")
	p.expect("false", p.tree.FollowsNodes())
}
