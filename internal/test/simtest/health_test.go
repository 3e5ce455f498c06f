package simtest

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/tree"
)

// heldBy are the children of all trees that the log has on a node.
func (s *sim) heldBy(id string) map[string]bool {
	on := make(map[string]bool)
	for _, name := range []string{"shop", "more", "again"} {
		for _, path := range workers(flatTree(name, tree.OneForOne, 12)) {
			if st, ok := s.status(path); ok && st.Node == id {
				on[path] = true
			}
		}
	}
	return on
}

func (s *sim) circuit(id string) (state breaker.State) {
	if l := s.leader(); l != nil {
		l.p.node.Machine().View(func(v fsm.View) { state = v.Circuit(id, v.Clock()).State })
	}
	return state
}

// TestUnwellNodeGetsNothing: a node that says it is unhealthy gets no child, neither of a new
// tree nor of a lost node, whoever leads; what it has stays. Well again, it gets some.
func TestUnwellNodeGetsNothing(t *testing.T) {
	runScenes(t, 3, func(s *sim) {
		m := s.followers()[0]
		m.p.health <- link.Health{Level: link.HealthUnhealthy, Reason: "disk: full"}
		s.waitUntil(5*time.Second, "the log knows", func() bool { return s.circuit(m.id) == breaker.Open })
		had := s.heldBy(m.id)
		s.apply(flatTree("more", tree.OneForOne, 6))
		s.waitUntilSettled(10 * time.Second)
		old := s.leader()
		old.crash()
		s.waitUntil(10*time.Second, "its children are elsewhere", func() bool {
			return s.leader() != nil && len(s.heldBy(old.id)) == 0
		})
		for path := range s.heldBy(m.id) {
			if !had[path] {
				s.failf("%s was put on the unhealthy node", path)
			}
		}
		if len(s.heldBy(m.id)) != len(had) || len(had) == 0 {
			s.failf("of %d children %d are left on the unhealthy node", len(had), len(s.heldBy(m.id)))
		}
		old.boot()
		s.waitUntilSettled(30 * time.Second)
		m.p.health <- link.Health{}
		time.Sleep(31 * time.Second) // the circuit lets trials in
		s.apply(flatTree("again", tree.OneForOne, 6))
		s.waitUntilSettled(10 * time.Second)
		if len(s.heldBy(m.id)) == len(had) {
			s.failf("the node is well and got nothing")
		}
	})
}

// TestDrainToNodeOnTrial: a node on which five children failed is tried by those of a node
// that is drained. They share an epoch, stop one after the other, and stay up: from then on
// the node is as any other.
func TestDrainToNodeOnTrial(t *testing.T) {
	scene(t, options{seed: 1, nodes: 3, profile: gossip.LAN}, func(s *sim) {
		more := flatTree("more", tree.OneForOne, 12)
		for i, path := range workers(more) {
			s.procs.Script(path, simproc.Script{StopTime: time.Duration(i) * 300 * time.Millisecond})
		}
		s.apply(more)
		s.waitUntilSettled(10 * time.Second)
		bad := s.followers()[0]
		for _, path := range slices.Sorted(maps.Keys(s.heldBy(bad.id)))[:5] {
			s.crashOnce(path)
		}
		s.waitUntil(time.Second, "the log knows", func() bool { return s.circuit(bad.id) == breaker.Open })
		time.Sleep(31 * time.Second)
		if err := s.drain(s.followers()[1].id, true); err != nil {
			s.t.Fatal(err)
		}
		for range 20 { // trials end as entries are applied
			time.Sleep(time.Second)
			s.apply(more)
		}
		s.waitUntilSettled(10 * time.Second)
		if is := s.circuit(bad.id); is != breaker.Closed {
			s.failf("the circuit of a node that does well is %v", is)
		}
	})
}
