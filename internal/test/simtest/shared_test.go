package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// TestSharedWindow: with scope: supervisor the children spend one window, on whatever
// nodes they fail. Leaders that end in between forget no charge and add none: the restarts
// are as many as the budget has, and the next failure, of any child, takes the tree down.
func TestSharedWindow(t *testing.T) {
	const budget = 4
	for seed := range uint64(6) {
		bubble(t, options{seed: seed + 1, nodes: 3, profile: gossip.Fast, shared: true, verbose: verbose()}, func(s *sim) {
			r := chanceOf(seed + 1)
			s.formCluster()
			spec := flatTree("one", tree.OneForOne, 3)
			spec.RestartPolicy.Scope, spec.RestartPolicy.MaxRestarts, spec.RestartPolicy.MaxSeconds = tree.ScopeSupervisor, budget, time.Hour
			s.apply(spec)
			s.waitUntilSettled(20 * time.Second)
			hosts := make(map[string]bool)
			for used := range budget + 1 {
				path := oneOf(r, workers(spec)...)
				if used < 3 {
					path = workers(spec)[used]
				}
				st, _ := s.status(path)
				hosts[st.Node] = true
				m, before := s.leader(), st.Epoch
				s.killOnce(path)
				if m.id == st.Node { // else the crash would be what ended the child, and charge nothing
					s.waitUntil(10*time.Second, "it is decided", func() bool {
						now, _ := s.status(path)
						return now.Epoch != before || now.Phase == tree.PhaseFailed
					})
				}
				time.Sleep(r.between(0, 10*time.Millisecond)) // the end may be on its way, or decided
				m.crash()
				time.Sleep(100 * time.Millisecond) // too short to lose the node
				m.boot()
				s.waitUntil(30*time.Second, "all are back", s.isWhole)
				if used == budget {
					break
				}
				s.waitUntilSettled(30 * time.Second)
				for _, other := range workers(spec) {
					if st, _ := s.status(other); st.Budget.Used != used+1 || st.Budget.Max != budget {
						s.failf("after %d failures the window of %s has %+v", used+1, other, st.Budget)
					}
				}
			}
			s.waitUntil(30*time.Second, "the tree has failed", func() bool { return s.treeStatus("one") == tree.TreeFailed })
			if len(hosts) < 2 {
				s.failf("all failed on one node: the test shows little")
			}
			s.oracle.checkNewEvents()
		})
	}
}

// windowKey returns the key of the restart window in which a child's failures count.
func (o *oracle) windowKey(path string) string {
	if o.s.opt.shared && strings.Contains(path, "/") {
		return parent(path) + "/*"
	}
	return path
}
