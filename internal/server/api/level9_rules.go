package api

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/model/applynote"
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
		applynote.WithCode(applynote.Ports, closedToContainersNotes(next)...),
	)
}
