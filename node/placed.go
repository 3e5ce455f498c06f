package node

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// placed tells whether the replica has a child on this node. It is false on a node without one.
func (n *Node) placed(path string) (here bool) {
	n.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(tree.TreeName(path)); t != nil {
			host, _, _ := t.Placed(path)
			here = host == n.self.ID
		}
	})
	return here
}
