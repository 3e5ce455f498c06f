package problems

import (
	"fmt"

	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/treeinfo/twins"
	"github.com/selfware/selfware/view"
)

// checkSpreadOfTwins reports Compose services with the same image that share a node, although a node without such a service
// fits. That is only info, because they may just as well be two unrelated databases.
func (s *survey) checkSpreadOfTwins() {
	for _, name := range s.v.TreeNames() {
		if !naming.IsVisible(s.r.Tree, name) {
			continue
		}
		for _, move := range decide.ListTwinMoves(s.v, s.v.Tree(name)) {
			if s.absent[move.From] == nil && s.absent[move.To] == nil {
				s.reportTwins(move)
			}
		}
	}
}

func (s *survey) reportTwins(move twins.Move) {
	from, to := s.names.Of(move.From), s.names.Of(move.To)
	remedy := actionRemedy(fmt.Sprintf("If they are copies, move %s with its volumes to %s", move.Path, to), "move", move.Path)
	if move.MustNameTarget { // a button cannot pass the target
		remedy = view.Remedy{Text: remedy.Text, Command: view.Action{Operation: "move", Target: move.Path, To: to}.CommandLine()}
	}
	s.addFinding(view.ReplicasShareNode, move.Path, view.Note, 0, func(f *finding) {
		f.Path, f.Node = move.Path, move.From
		f.Headline = fmt.Sprintf("%s and %s have the same image, and both run on %s", move.Path, move.Twin, from)
		f.Cause = "if they are copies of each other, they would fail together; services with volumes do not move by themselves"
		f.addRemedies(remedy)
	})
}
