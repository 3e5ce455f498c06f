package view

import "github.com/selfware/selfware/tree"

func (s *survey) trees() {
	for _, name := range s.v.TreeNames() {
		if !within(s.r.Tree, name) {
			continue
		}
		t, wanted := s.v.Tree(name), 0
		for c := range t.Inspect() {
			if c.Wanted() {
				wanted++
			}
			if c.Phase() == tree.PhaseRunning {
				s.Running++
			}
		}
		s.Children += wanted
		if root, _ := t.Child(name); t.Status() == tree.TreeFailed {
			s.add(Problem{
				Severity: Act, Kind: TreeFailed, Path: name, Cause: root.Reason, Remedies: []Remedy{offer("Start "+name, "start", name)},
				Headline: name + " has stopped: " + count(wanted, "child does not run", "children do not run"),
			})
		}
	}
}
