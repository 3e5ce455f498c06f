package tree

import (
	"slices"
	"strings"
)

// Scale sets the number of instances of a pool, or from level 2 on of replicas. New instances start, or the last instances stop and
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
	// Replicas is set if the child has replicas, and is not a pool.
	Replicas bool `json:"replicas,omitempty"`
}

// Holds returns the number of instances that the pool has under a new spec, and whether the operator's
// size still applies. If the spec has no such pool, it returns 0 and false.
func (s Scaled) Holds(spec *Spec) (size int, holds bool) {
	if s.Replicas {
		return s.holdsForReplicas(spec)
	}
	p := spec.Pool(s.Path)
	switch {
	case p == nil:
		return 0, false
	case p.Size != s.File:
		return p.Size, false
	}
	return min(s.Size, p.Max), true
}

func (s Scaled) holdsForReplicas(spec *Spec) (size int, holds bool) {
	c := findChild(spec.Name, spec.Children, s.Path)
	switch {
	case c == nil:
		return 0, false
	case c.Replicas != s.File, s.Size > c.MaxScale():
		return c.Replicas, false
	}
	return s.Size, true
}

// MaxScale returns the largest number of instances that Scale can give a pool or a worker with replicas. Replicas that
// have an address for each instance cannot grow, because the addresses come from the spec.
func (c *ChildSpec) MaxScale() int {
	switch {
	case c.Pool != nil:
		return c.Pool.Max
	case c.Program != nil && slices.ContainsFunc(c.Program.Ports, func(p Port) bool { return p.Each }):
		return c.Replicas
	}
	return MaxChildren
}

// findChild returns the child at path below the supervisor at parent, or nil if there is none.
func findChild(parent string, children []ChildSpec, path string) *ChildSpec {
	for i := range children {
		own := parent + "/" + children[i].ID
		if own == path {
			return &children[i]
		}
		if strings.HasPrefix(path, own+"/") {
			return findChild(own, children[i].Children, path)
		}
	}
	return nil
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
