package supervisor

// EachLeased visits the nodes for which Leased is true, in no particular order.
func (t *Tree) EachLeased(visit func(host string)) {
	for host := range t.leased { // order-free: as documented
		visit(host)
	}
}

// EachPlaced visits the children of a tree in a cluster for which Placed is true, in no particular order.
func (t *Tree) EachPlaced(visit func(path, host string)) {
	for host, lives := range t.onNode { // order-free: as documented
		for n := range lives { // order-free: as documented
			visit(n.path, host)
		}
	}
}
