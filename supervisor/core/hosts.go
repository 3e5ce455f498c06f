package core

import "slices"

// hostIndex finds lives by their node of the cluster. setLife keeps it up to date.
type hostIndex struct {
	*bookkeeping

	// onNode indexes the workers by the node that has their life. It is not used if host is set.
	onNode map[string]map[*node]bool
	// leased counts, per node, the exclusive lives that may have a process there.
	leased map[string]int
}

// workersOnHost lists the children whose life is on a node or about to start there, in start order.
func (hi *hostIndex) workersOnHost(host string) []*node {
	lives := make([]*node, 0, len(hi.onNode[host]))
	if hi.host != "" { // an in-process tree has no index, since all lives are on one node
		hi.nodes.root.walk(func(n *node) {
			if n.life.Node == host {
				lives = append(lives, n)
			}
		})
		return lives
	}
	for n := range hi.onNode[host] { // order-free: sorted below
		lives = append(lives, n)
	}
	slices.SortFunc(lives, compareStartOrder)
	return lives
}

func (hi *hostIndex) updateHostIndex(n *node, from, to string) {
	hi.named.addPlaced(n, from, -1)
	hi.named.addPlaced(n, to, +1)
	if from != "" {
		delete(hi.onNode[from], n)
		if len(hi.onNode[from]) == 0 {
			delete(hi.onNode, from)
		}
	}
	if to != "" {
		if hi.onNode[to] == nil {
			hi.onNode[to] = make(map[*node]bool)
		}
		hi.onNode[to][n] = true
	}
}

// addToLeaseCount adds delta to hi.leased for l's node, if l is exclusive and may have a process.
func (hi *hostIndex) addToLeaseCount(l *life, delta int) {
	if !l.Exclusive || !l.mayHaveProcess() {
		return
	}
	hi.leased[l.Node] += delta
	if hi.leased[l.Node] == 0 {
		delete(hi.leased, l.Node)
	}
}
