package cluster

import "github.com/selfware/selfware/function"

// Func is a function that runs as a child of the cluster. Life is its connection to the
// supervisor during one run.
type (
	Func = function.Func
	Life = function.Life
)

// Register makes f available on this node as "func: name" in tree files. It may be called at any time,
// and the registration lasts as long as the node runs. From then on the cluster may place such children
// here. Register fails if the name is taken or not allowed, or if the node is not embedded in a program.
func (n *Node) Register(name string, f Func) error {
	if n.cfg.Functions == nil {
		return function.ErrNone
	}
	return n.cfg.Functions.Register(name, f)
}
