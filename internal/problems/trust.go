package problems

import (
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// checkUntrustedNodes reports the secrets, volumes and backups that are on untrusted worker nodes, although no child asks for
// these nodes.
func (s *survey) checkUntrustedNodes() {
	if !decide.HasUntrustedNode(s.v) {
		return
	}
	s.pinned = true // some children cannot use the room on these nodes
	for _, name := range s.v.TreeNames() {
		if !naming.IsVisible(s.r.Tree, name) {
			continue
		}
		for _, e := range decide.ListExposures(s.v, new(s.v.Tree(name).Spec())) {
			if e.Kind != decide.ExposedWorker || e.Worker.Spec().Program.HasSecrets() { // its volumes are listed by themselves
				s.reportExposure(e)
			}
		}
	}
}

func (s *survey) reportExposure(e decide.Exposure) {
	what, remedies := s.describeExposure(e)
	s.addFinding(view.OnUntrustedNode, what+" "+e.Node.ID, view.Watch, 0, func(f *finding) {
		f.Path, f.Node = tree.TreeName(e.Name), e.Node.ID
		f.Headline = "the untrusted worker node " + e.Node.Name + " has " + what
		f.Cause = "its child does not ask for " + e.Node.Name + " with needs or nodes"
		f.addRemedies(remedies...)
		f.addRemedies(
			editTreeRemedy("If it belongs there, ask for "+e.Node.Name, tree.TreeName(e.Name)),
			commandRemedy("Or let "+e.Node.Name+" have the secrets and volumes of every child", "trust", e.Node.Name),
		)
	})
}

// describeExposure names what an untrusted node has, and says how to take it away.
func (s *survey) describeExposure(e decide.Exposure) (what string, remedies []view.Remedy) {
	switch e.Kind {
	case decide.ExposedVolume:
		if users := s.v.VolumeUsers(e.Name); len(users) > 0 {
			return "the volume " + e.Name, []view.Remedy{moveOffRemedy(users[0])}
		}
		return "the volume " + e.Name, []view.Remedy{commandRemedy("No child uses it: delete its data", "volumes remove", e.Name)}
	case decide.ExposedStandby:
		return "the second copy of " + e.Name, []view.Remedy{commandRemedy("Add a node that can be the standby; see", "volumes")}
	case decide.ExposedBackup:
		return "the backup " + e.Name, []view.Remedy{commandRemedy("If no newer backup replaces it, delete it", "volumes remove", e.Name)}
	}
	return "the secrets of " + e.Name, []view.Remedy{moveOffRemedy(e.Name)}
}

func moveOffRemedy(path string) view.Remedy {
	return view.Remedy{Text: "Move " + path + " to a trusted node", Command: cmdline.FormatWithFlags("move", []string{path}, "--to=NODE")}
}
