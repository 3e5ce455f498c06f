package tree

import "testing"

// Validate does not know the nodes of the cluster. The core checks the size again when it knows them.
func TestValidateCountsNoInstancesForEachNode(t *testing.T) {
	s := good()
	agent, jobs := volumeUser("agent", nil), volumeUser("jobs", nil)
	agent.EachNode, jobs.Pool = true, &Pool{Max: MaxChildren - 2, RestartPolicy: DefaultRestartPolicy()}
	s.Children = []ChildSpec{agent, jobs}
	checkSpec(t, s, "")
	jobs.Pool.Max++
	checkSpec(t, s, "at most 100000 children")
}

func TestScopeOfAPoolDecidesWhetherMaxRestartsIsAllowed(t *testing.T) {
	s := good()
	pool := &Pool{Max: 2, RestartPolicy: DefaultRestartPolicy()}
	s.RestartPolicy.Scope, s.Children[0].Pool, s.Children[0].MaxRestarts = ScopeSupervisor, pool, new(1)
	checkSpec(t, s, "")
	s.RestartPolicy.Scope, pool.RestartPolicy.Scope = ScopeChild, ScopeSupervisor
	checkSpec(t, s, "shop/a: it has its own max_restarts")
}
