package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestDroppedChildIsNoSibling(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  b")
	root, b := l.nodes.root, l.childAt("b")
	l.expectValues("true 2", b.HasSiblings(), len(root.withoutGaps(root.children)))
	l.removeWorker("a")
	l.expectValues("false 1", b.HasSiblings(), len(root.withoutGaps(root.children)))
}

func TestLastChildIsNeverADroppedChild(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  b\n  c\n  d\n  e")
	l.removeWorker("d")
	l.removeWorker("e")
	l.expectValues("t/c", l.Root().LastChild().Path())
}

func TestStopOrderHoldsAfterTheLastChildIsDropped(t *testing.T) {
	l := startLocalDriver(t, "t rest_for_one\n  a\n  b\n  c\n  d")
	l.reportEvent(tree.EventStarted, "a", "b", "c", "d")
	l.retireChild("c")
	l.removeWorker("d")
	l.retireChild("a")
	l.expectValues("false", l.childAt("a").Action() == tree.Halt)
	l.reportEvent(tree.EventExited, "c")
	l.expectValues("true", l.childAt("a").Action() == tree.Halt)
}
