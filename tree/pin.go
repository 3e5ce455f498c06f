package tree

// IsPinned reports whether the worker has both move_after: never and nodes, so that only an operator can put it on another
// node. A worker with a mirror is not pinned, because a mirror exists to fail over.
func (c *ChildSpec) IsPinned() bool {
	return c.Stays && len(c.Placement.Nodes) > 0 && c.Program != nil && c.Program.Mirror == 0
}

// NeedsLevel returns the level that a pinned job needs. Below that level, its first run could start on any node.
func (c ChildSpec) NeedsLevel() Need {
	if c.Stays && c.Job != nil {
		return Need{What: "move_after: never in a job", Level: 8}
	}
	return Need{}
}
