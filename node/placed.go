package node

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// isPlacedHere reports whether the local replica says that a child is placed on this node. It returns
// false if the node has no replica.
func (n *Node) isPlacedHere(path string) (here bool) {
	n.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			host, _, _ := t.Placed(path)
			here = host == n.self.ID
		}
	})
	return here
}
