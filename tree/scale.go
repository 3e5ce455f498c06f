package tree

// Scale sets the number of instances of a pool. New instances start, or the last instances stop and
// leave the tree. The other instances are not touched.
type Scale struct {
	Path string `json:"path"`
	Size int    `json:"size"`
	By   string `json:"by,omitempty"`
}

func (Scale) isInput() {}

// Scaled is a pool whose size an operator has set. This size applies until the size in the tree's file
// changes. So applying the file for other reasons does not undo it.
type Scaled struct {
	Path string `json:"path"`
	Size int    `json:"size"`
	// File is the size in the tree's file at the time when the operator set Size.
	File int    `json:"file"`
	By   string `json:"by,omitempty"`
}

// Holds returns the number of instances that the pool has under a new spec, and whether the operator's
// size still applies. If the spec has no such pool, it returns 0 and false.
func (s Scaled) Holds(spec *Spec) (size int, holds bool) {
	p := spec.Pool(s.Path)
	switch {
	case p == nil:
		return 0, false
	case p.Size != s.File:
		return p.Size, false
	}
	return min(s.Size, p.Max), true
}

// Pool returns the pool at a path; nil if there is none.
func (s *Spec) Pool(path string) *Pool { return s.poolsByPath()[path] }

// poolsByPath returns the pools of the spec by path.
func (s *Spec) poolsByPath() map[string]*Pool {
	found := make(map[string]*Pool)
	var walk func(parent string, children []ChildSpec)
	walk = func(parent string, children []ChildSpec) {
		for i := range children {
			path := parent + "/" + children[i].ID
			if p := children[i].Pool; p != nil {
				found[path] = p
			}
			walk(path, children[i].Children)
		}
	}
	walk(s.Name, s.Children)
	return found
}
