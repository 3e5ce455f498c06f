package api

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/relay/heldport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// explainHeldPorts adds a first remedy to each problem whose output shows that a program wants a port of its node.
func (s *Server) explainHeldPorts(problems []view.Problem) {
	for i, p := range problems {
		if !slices.ContainsFunc(p.Output, heldport.IsAddressInUse) {
			continue
		}
		path, isRollback := p.Culprit, p.Culprit == ""
		if isRollback {
			path = s.findRolledBackRun(p.Path).Path
		}
		var advice string
		s.machineFor(s.stateWithoutLeader(Asked{Stale: true})).View(func(v fsm.View) {
			t := v.Tree(tree.TreeName(path))
			if t == nil {
				return
			}
			if child, _ := t.Child(path); !isRollback && child.Turn == tree.TurnWaits {
				return // the output says nothing about the current revision, which may have the fix
			}
			file := t.Spec()
			if earlier := t.Versions(); isRollback && len(earlier) > 0 {
				file = earlier[len(earlier)-1].Spec
			}
			advice = heldport.Explain(&file, path, p.Output)
		})
		if advice != "" {
			fix := view.Remedy{Text: "Fix the file first, because " + advice, Command: cmdline.Format("apply", "FILE")}
			problems[i].Remedies = append([]view.Remedy{fix}, p.Remedies...)
		}
	}
}
