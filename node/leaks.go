package node

import "github.com/selfware/selfware/internal/operator/leakguard"

// listChildCgroups lists the children that have a cgroup. The functions of an embedded node have none.
func (n *Node) listChildCgroups() (children []leakguard.Child) {
	if n.runner == nil {
		return nil
	}
	for _, p := range n.runner.Live() {
		if p.Cgroup != "" {
			children = append(children, leakguard.Child{Path: p.Name, Cgroup: p.Cgroup})
		}
	}
	return children
}
