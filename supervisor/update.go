package supervisor

import "github.com/selfware/selfware/tree"

// updatePolicies returns the update policies of an expanded tree, by path.
func updatePolicies(s tree.Spec) map[string]tree.UpdatePolicy {
	all := make(map[string]tree.UpdatePolicy)
	if s.Update != nil {
		all[s.Name] = *s.Update
	}
	collectUpdatePolicies(s.Name, s.Children, all)
	return all
}

func collectUpdatePolicies(parent string, children []tree.ChildSpec, into map[string]tree.UpdatePolicy) {
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		if c.Supervisor != nil && c.Supervisor.Update != nil {
			into[path] = *c.Supervisor.Update
		}
		collectUpdatePolicies(path, c.Children, into)
	}
}
