package simtest

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// The tree whose children have ports.
const (
	servedTree         = "served"
	storePath, webPath = servedTree + "/store", servedTree + "/web"
	storePort, webPort = 6379, 8080
)

// served is that tree: an exclusive store, and one child that is not exclusive.
func served(version string) tree.Spec {
	child := func(id string, port int) tree.ChildSpec {
		c := worker(id)
		c.Program.Argv, c.Program.Ports = []string{"sim", version}, []tree.Port{{Name: "main", At: port}}
		c.Exclusive = port == storePort
		return c
	}
	spec := flatTree(servedTree, tree.OneForOne, 0)
	spec.RestartPolicy.MaxRestarts, spec.RetryAfter = 100, time.Second
	spec.Children = []tree.ChildSpec{child("store", storePort), child("web", webPort)}
	return spec
}

// drawPorts is the dense plan of a seed with clients, and more faults, aimed at the store's machine.
func drawPorts(seed uint64) Plan {
	p, r := draw(seed), chanceOf(^seed)
	p.Ports, p.Upgrade, p.Benign, p.Restart = true, false, false, nil
	for at := r.between(time.Second, 10*time.Second); at < p.Safety; at += r.between(5*time.Second, 25*time.Second) {
		what := oneOf(r, "freeze", "freeze", "one-way-out", "one-way-in", "pair", "relay-cut-out", "relay-cut-in", "agent-kill", "power", "session-cut")
		p.add(Fault{At: at, What: what, Who: "store", For: r.between(time.Second, 20*time.Second)})
		p.add(Fault{At: at + r.between(0, 8*time.Second), What: "relay-kill", Who: oneOf(r, "store", p.drawTarget(r))})
		p.add(Fault{At: at + r.between(0, 15*time.Second), What: oneOf(r, "verb-move", "kill"), Path: oneOf(r, storePath, webPath), Count: 1})
	}
	slices.SortStableFunc(p.Faults, compareTimes)
	return p
}

// TestPorts runs such plans.
func TestPorts(t *testing.T) {
	runFeaturePlans(t, "ports", 12, drawPorts, []string{
		"relay-kill", "freeze", "one-way-out", "heard the exclusive child", "held and served", "held in vain", "served in a planned restart",
		"served in a planned update", "served in a planned move", "served in a planned drain", "served in a planned stop of a node",
	})
}

// TestPortsUnderOneFault strikes the store's machine for longer than a lease and a hold.
func TestPortsUnderOneFault(t *testing.T) {
	for _, what := range []string{"freeze", "one-way-out", "one-way-in", "relay-cut-out", "power", "agent-kill", "relay-kill"} {
		t.Run(what, func(t *testing.T) {
			parallelUnlessExact(t)
			p := Plan{Seed: 1, Nodes: 3, Profile: gossip.LAN, Latency: time.Millisecond, Ports: true, Safety: 35 * time.Second}
			p.add(Fault{At: 5 * time.Second, What: what, Who: "store", For: 25 * time.Second})
			if what == "relay-cut-out" { // the cluster notices nothing, and answers are under way while the store moves
				p.add(Fault{At: 10 * time.Second, What: "verb-move", Path: storePath})
			}
			if out := runPlan(t, p, verbose()); out.bites[what] == 0 {
				t.Errorf("%s did nothing", what)
			}
		})
	}
}

// startClients applies the tree, and has clients on every machine use it to the end.
func (s *sim) startClients() {
	s.apply(served("1"))
	c := s.traffic.clients("")
	for _, m := range s.machines {
		c.keepCalling(m, storePort, time.Second)
		c.keepCalling(m, webPort, time.Second)
		c.keepTalking(m, 300*time.Millisecond)
	}
}

// storeMachine is where the latest process of the store runs; nil if there is none, or it has no agent.
func (s *sim) storeMachine() *machine {
	for _, l := range slices.Backward(s.procs.Running()) {
		if l.Path == storePath {
			return s.resolveTarget(l.Node)
		}
	}
	return nil
}

// plannedChanges does what operators do to a cluster at rest. None of it may cost a new connection (P18).
func (s *sim) plannedChanges(calm time.Duration) {
	must := func(err error) {
		if err != nil {
			s.t.Fatal(err)
		}
	}
	s.waitUntil(calm, "every machine has a relay", func() bool {
		return !slices.ContainsFunc(s.machines, func(m *machine) bool { return len(m.relays.Relays()) == 0 })
	})
	s.planned("restart", s.machines, func() { must(s.runVerb("restart", servedTree, "")) })
	s.planned("update", s.machines, func() { s.apply(served("2")) })
	s.traffic.callSlowly()
	if len(s.machines) < 3 {
		s.waitUntilSettled(calm)
		return
	}
	s.planned("move", s.machines, func() { must(s.runVerb("move", webPath, "")); must(s.runVerb("move", storePath, "")) })
	m := s.storeMachine()
	s.planned("drain", s.machines, func() { must(s.drain(m.id, true)) })
	must(s.drain(m.id, false))
	s.waitUntilSettled(calm)
	m = s.storeMachine()
	s.planned("stop of a node", s.others(m), m.stop)
	m.boot()
	s.waitUntilSettled(calm)
}

// planned does something that replaces the store's process, while clients on some machines keep connecting.
func (s *sim) planned(what string, on []*machine, do func()) {
	s.notef("planned %s", what)
	before, _ := s.status(storePath)
	c := s.traffic.clients(what)
	defer c.end()
	for _, m := range on {
		c.keepCalling(m, storePort, time.Duration(len(on))*serviceTime*2)
		c.keepCalling(m, webPort, time.Duration(len(on))*serviceTime*4)
	}
	time.Sleep(100 * time.Millisecond)
	do()
	s.waitUntil(s.hold(), "the store runs again after the "+what, func() bool {
		store, _ := s.status(storePath)
		web, _ := s.status(webPath)
		return store.Epoch > before.Epoch && store.Phase == tree.PhaseRunning && web.Phase == tree.PhaseRunning
	})
}
