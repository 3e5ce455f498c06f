package placement

import (
	"cmp"
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// listeners maps a port of a machine to the path of the child that listens on it.
type listeners map[machinePort]string

type machinePort struct{ machine, port string }

func (n *Node) machinePortFor(port string) machinePort {
	return machinePort{cmp.Or(n.Machine, n.ID), port}
}

func (p *planner) newListeners(in Input) listeners {
	l := make(listeners)
	for _, path := range slices.Sorted(maps.Keys(in.Listens)) {
		if i, placed := p.index[in.Where[path]]; placed {
			l.add(path, &p.nodes[i], in.Listens[path])
		}
	}
	return l
}

func (l listeners) add(path string, n *Node, ports []string) {
	for _, port := range ports {
		l[n.machinePortFor(port)] = path
	}
}

// portRefusalReason keeps a child off the nodes where it could not listen, or would reach the wrong
// program.
func (q *query) portRefusalReason(n *Node) string {
	for _, port := range q.Listens {
		if other := q.ports[n.machinePortFor(port)]; other != "" && other != q.Path {
			return other + " listens on port " + port + " of its machine"
		}
	}
	for _, id := range q.Uses {
		if why := n.Labels[tree.TakenLabel+id]; why != "" {
			return "cannot reach " + id + ": " + why
		}
	}
	return ""
}
