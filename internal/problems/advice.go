package problems

import (
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// replaceRefusedRemedies replaces each remedy that starts or restarts a child with the command that must
// come first, if the cluster would refuse the remedy now. It drops the restart of a worker that is being stopped as unhealthy,
// which would only wait for the same exit.
func (s *survey) replaceRefusedRemedies(remedies []view.Remedy) []view.Remedy {
	remedies = slices.DeleteFunc(slices.Clone(remedies), func(r view.Remedy) bool { return r.Action == "restart" && s.liveness.unhealthy[r.Target] })
	for i, r := range remedies {
		if r.Action == "start" || r.Action == "restart" {
			remedies[i] = s.firstStepOf(r)
		}
	}
	return slices.Compact(remedies)
}

// firstStepOf returns r, unless its target is paused or is below a supervisor that is down.
func (s *survey) firstStepOf(r view.Remedy) view.Remedy {
	t := s.v.Tree(tree.TreeName(r.Target))
	if t == nil {
		return r
	}
	for i, char := range r.Target {
		if char != '/' {
			continue
		}
		if above, ok := t.Find(r.Target[:i]); ok && above.Phase() != "" {
			r = actionRemedy("Start "+above.Path(), "start", above.Path())
			break
		}
	}
	c, ok := t.Find(r.Target)
	if !ok || c.Paused() == nil {
		return r
	}
	if node := s.names.Of(c.Paused().Node); node != "" {
		return actionRemedy("Resume "+node+" first", "resume-node", node)
	}
	return actionRemedy("Resume "+c.Paused().Path+" first", "resume", c.Paused().Path)
}
