package simtest

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// childReturned is counted like a fault that had an effect.
const childReturned = "a child returned to its node"

// departureLifetime is how long a child remembers a stopping node that it had to leave.
const departureLifetime = 2 * time.Minute

// drawStopsOfAll adds orderly stops of all machines: one among the other faults, and one after the heal. It has a chance of
// its own, so that the rest of the plan stays as it was.
func (p *Plan) drawStopsOfAll() {
	r := chanceOf(p.Seed<<32 | 0x570a11)
	drawStop := func(at time.Duration) Fault {
		gap := oneOf(r, 0, r.between(0, time.Second), r.between(time.Second, 8*time.Second))
		return Fault{At: at, What: "stop-all", Gap: gap, For: r.between(100*time.Millisecond, 5*time.Second)}
	}
	if !p.Benign && r.odds(15) {
		p.add(drawStop(r.between(0, p.Safety)))
	}
	if !p.Benign && r.odds(30) {
		p.Restart = new(drawStop(0))
	}
}

// stopAll stops the running machines in a random order. Each stop begins gap after the previous one, even if that has not ended.
func (s *sim) stopAll(gap time.Duration) {
	machines := s.runningMachines()
	for i := range machines {
		j := int(machines[i].randomFraction() * float64(i+1))
		machines[i], machines[j] = machines[j], machines[i]
	}
	var wg sync.WaitGroup
	for i, m := range machines {
		p := m.p
		wg.Go(func() {
			time.Sleep(time.Duration(i) * gap)
			p.shutDown()
			p.crash()
		})
	}
	wg.Wait()
	for _, m := range machines {
		m.thaw()
		m.reap()
		m.removeDevices()
	}
	if len(machines) > 0 {
		s.countEffectiveFault("stop-all")
	}
}

// checkRestartOfAll stops all machines of a cluster at rest, and starts them together. Each child must return to its node,
// unless a child has crashed meanwhile.
func (s *sim) checkRestartOfAll(f Fault, limit time.Duration) {
	s.t.Helper()
	if s.hasDepartures() { // those children would return to the nodes that they had before an earlier stop
		time.Sleep(departureLifetime + departureLifetime/10) // the leader's clock may be slow
		s.waitUntilSettled(limit)
	}
	before, crashes := s.nodesOfRunningWorkers(), s.oracle.crashes.Load()
	s.stopAll(f.Gap)
	time.Sleep(f.For)
	s.bootAll()
	s.waitUntilSettled(limit)
	if s.oracle.crashes.Load() == crashes {
		s.expectSameNodes(before)
	}
}

func (s *sim) hasDepartures() (found bool) {
	s.view(func(v fsm.View) {
		for _, name := range v.TreeNames() {
			found = found || slices.ContainsFunc(v.Tree(name).State().Nodes, func(n core.NodeState) bool { return n.Departure != nil })
		}
	})
	return found
}

// nodesOfRunningWorkers returns the node of each running worker, by path. It leaves out the workers that need not return:
// temporary ones, and those on a node that placement avoids.
func (s *sim) nodesOfRunningWorkers() map[string]string {
	nodes := make(map[string]string)
	s.view(func(v fsm.View) {
		for _, name := range v.TreeNames() {
			for c := range v.Tree(name).Inspect() {
				mustReturn := c.Worker() && c.Phase() == tree.PhaseRunning && c.Spec().RestartType != tree.Temporary
				if mustReturn && v.Circuit(c.Node(), v.Clock()).State == breaker.Closed {
					nodes[c.Path()] = c.Node()
				}
			}
		}
	})
	return nodes
}

func (s *sim) expectSameNodes(before map[string]string) {
	for path, node := range s.nodesOfRunningWorkers() {
		switch was, ran := before[path]; {
		case !ran:
		case was != node:
			s.failf("%s ran on %s before all machines stopped, and runs on %s now", path, was, node)
		default:
			s.countEffectiveFault(childReturned)
		}
	}
}

// applyEveryKind applies trees whose children depend on each other in different ways, and waits until they run.
func (s *sim) applyEveryKind() {
	solo, pool := flatTree("solo", tree.OneForOne, 3), flatTree("pool", tree.OneForOne, 1)
	solo.Exclusive, pool.Children[0].Replicas = true, len(s.machines)+2
	for _, spec := range []tree.Spec{flatTree("flat", tree.OneForOne, 9), flatTree("band", tree.OneForAll, 4), flatTree("chain", tree.RestForOne, 4), solo, pool} {
		s.apply(spec)
	}
	s.waitUntilSettled(time.Minute)
}

// TestChildrenReturnAfterAllMachinesStop: without the return, the last machine to stop would run everything.
func TestChildrenReturnAfterAllMachinesStop(t *testing.T) {
	for i, gap := range []time.Duration{0, 50 * time.Millisecond, time.Second, 5 * time.Second, 14 * time.Second} {
		for _, nodes := range []int{2, 3, 5} {
			t.Run(fmt.Sprint(nodes, " nodes ", gap, " apart"), func(t *testing.T) {
				parallelUnlessExact(t)
				scene(t, options{seed: uint64(10*i + nodes), nodes: nodes, profile: gossip.Patient, drift: true}, func(s *sim) {
					s.applyEveryKind()
					s.checkRestartOfAll(Fault{Gap: gap, For: 2 * time.Second}, time.Minute)
					if s.oracle.crashes.Load() > 0 {
						s.failf("a child has crashed, so no child was compared")
					}
					s.checkPromises()
				})
			})
		}
	}
}

// TestChildrenWaitOnlyBrieflyForAMachine that starts a little later than the others, or not at all.
func TestChildrenWaitOnlyBrieflyForAMachine(t *testing.T) {
	silence := decide.TimesOf(gossip.LAN).Silence
	for late := range 3 {
		for _, staysAway := range []bool{false, true} {
			scene(t, options{seed: uint64(late + 1), nodes: 3, profile: gossip.LAN}, func(s *sim) {
				s.apply(flatTree("flat", tree.OneForOne, 9))
				s.waitUntilSettled(time.Minute)
				before := s.nodesOfRunningWorkers()
				s.stopAll(time.Second)
				for _, m := range slices.Delete(slices.Clone(s.machines), late, late+1) {
					m.boot()
				}
				s.waitUntil(time.Minute, "there is a leader", func() bool { return s.leader() != nil })
				if !staysAway {
					time.Sleep(silence / 2)
					s.bootAll()
					s.waitUntilSettled(time.Minute)
					s.expectSameNodes(before)
					return
				}
				s.waitUntil(silence+time.Second, "all children run", func() bool { return len(s.procs.Running()) == len(before) })
				children := make(map[string]int)
				for _, l := range s.procs.Running() {
					children[l.Node]++
				}
				for node, n := range children {
					if n > len(before)/2+1 {
						s.failf("%s runs %d of %d children, beside one other node", node, n, len(before))
					}
				}
			})
		}
	}
}

// TestChildrenReturnAfterOverlappingRestarts is "docker-compose restart": all nodes begin to stop together, and each starts
// again by itself. The first may be back while another is still stopping its children, and still leads.
func TestChildrenReturnAfterOverlappingRestarts(t *testing.T) {
	for seed := range uint64(12) {
		scene(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN}, func(s *sim) {
			r, spec := chanceOf(seed), flatTree("flat", tree.OneForOne, 6)
			for _, path := range workers(spec) {
				script := healthy
				script.StopTime = oneOf(r, 0, 0, r.between(0, 2*time.Second))
				s.procs.Script(path, script)
			}
			s.apply(spec)
			s.waitUntilSettled(time.Minute)
			before := s.nodesOfRunningWorkers()
			for _, m := range s.machines {
				p := m.p
				s.wg.Go(func() { p.shutDown(); p.crash() })
			}
			s.waitUntil(time.Minute, "all nodes have started again", func() bool {
				s.bootAll()
				return !slices.ContainsFunc(s.machines, func(m *machine) bool { return m.boots < 2 })
			})
			s.waitUntilSettled(time.Minute)
			s.expectSameNodes(before)
			s.checkPromises()
		})
	}
}
