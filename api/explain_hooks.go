package api

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/selfware/selfware/tree"
)

// addHooks counts the time limits of a program's hooks. No process of it runs during before_start, so that
// makes each gap longer.
func (x *Explained) addHooks(p *tree.Program) {
	if limit := tree.HookTime(p.BeforeStart); limit > 0 {
		x.Gaps = slices.Clone(x.Gaps)
		for i := range x.Gaps {
			if g := &x.Gaps[i]; g.Longest > 0 {
				g.Longest += limit
				g.Terms = append(slices.Clip(g.Terms), GapTerm{limit, "for before_start of " + x.Path})
			}
		}
		x.Note = joined(x.Note, fmt.Sprintf("with %s for before_start", limit))
	}
	if limit := tree.HookTime(p.AfterStart); limit > 0 {
		x.Note = joined(x.Note, fmt.Sprintf("after_start may take %s more", limit))
	}
	if limit := tree.HookTime(p.BeforeStop) + tree.HookTime(p.AfterStop); limit > 0 {
		x.Note = joined(x.Note, fmt.Sprintf("a stop may take %s with its hooks", limit+cmp.Or(p.Grace, tree.DefaultGrace)))
	}
}
