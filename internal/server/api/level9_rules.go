package api

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
)

// This file handles the rules that begin at a tree's first apply at level 9. See tree.Spec.HasLevel9Rules.

// adoptRules lets the checks and notes before an apply see the rules that the tree will have.
func (s *Server) adoptRules(next *tree.Spec) {
	s.cluster.Machine().View(func(v fsm.View) { v.AdoptRules(next) })
}

// level9RuleNotes describes what changes for a running tree that gets the rules with this apply. Each rule has a note only if it
// changes something for this tree.
func level9RuleNotes(v fsm.View, next *tree.Spec) []applynote.Note {
	t := v.Tree(next.Name)
	if t == nil || t.Spec().HasLevel9Rules || !next.HasLevel9Rules {
		return nil
	}
	return slices.Concat(
		applynote.WithCode(applynote.Trust, untrustedNodeNotes(v, next)...),
		applynote.WithCode(applynote.Ports, closedToContainersNotes(next)...),
		applynote.WithCode(applynote.Change, waveNotes(next)...),
	)
}

// waveNotes names the pools of a tree that will be updated in waves.
func waveNotes(next *tree.Spec) (notes []string) {
	outline := tree.Shape{}.Outline(*next)
	var visit func(parent string, children []tree.ChildSpec)
	visit = func(parent string, children []tree.ChildSpec) {
		for _, c := range children {
			path := parent + "/" + c.ID
			visit(path, c.Children)
			if !c.IsNamedPool() {
				continue
			}
			if policy := updatePolicyAt(&outline, path); policy != nil && policy.AllowsWaves() {
				notes = append(notes, path+" will be updated in waves of up to a quarter of its instances; for one at a time, write `parallel: 1` in `update`")
			}
		}
	}
	visit(next.Name, next.Children)
	return notes
}
