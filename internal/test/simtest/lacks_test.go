package simtest

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has nodes that lack the program of a child.

// drawMissingPrograms removes the programs of some children from all nodes but one or two. It draws from a
// random stream of its own, so the rest of the plan stays the same. A cluster that begins with older builds
// would give up on these children. Children that must be apart are left out, since there may be no other node
// for them.
func (p *Plan) drawMissingPrograms() {
	r := chance{rand.New(rand.NewPCG(p.Seed, 0x1ac5))}
	if p.Upgrade || p.Day {
		return
	}
	for _, t := range p.Trees {
		var avoided []string
		eachChild(t, func(_ string, c *tree.ChildSpec) { avoided = append(avoided, c.Placement.ApartFrom...) })
		eachChild(t, func(path string, c *tree.ChildSpec) {
			mustBeApart := len(c.Placement.ApartFrom) > 0 || slices.Contains(avoided, path)
			if c.Program == nil || c.Many() || mustBeApart || !r.odds(30) {
				return
			}
			c.Program.Dir = path // so that a node lacks this one only
			s := p.Scripts[path]
			for _, i := range r.Perm(p.Nodes)[min(p.Nodes, 1+r.IntN(2)):] {
				s.Absent = append(s.Absent, fmt.Sprintf("n%d", i+1))
			}
			p.Scripts[path] = s
		})
	}
}
