package simtest

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// stateOf is how a node copies the leader's state. Only one that was damaged needs it: any
// other differs by a fault of the subject.
func (p *process) stateOf(ctx context.Context, leader, _ string) ([]byte, error) {
	s := p.m.s
	if !p.m.damaged.Load() {
		s.failf("P9: the replica of %s differs from the majority's", p.m.name)
		return nil, errors.New("nobody damaged it")
	}
	l := s.machineNamed(leader)
	if l.p == nil || l.p.dead.Load() {
		return nil, errors.New("the leader is down")
	}
	return l.p.node.SaveSnapshot(ctx)
}

// damage changes what a node's replica holds.
func (m *machine) damage() {
	m.damaged.Store(true)
	m.p.node.Machine().Raise(0)
}

// waitForReplicaRepair waits until a damaged replica has been replaced with a copy of the leader's.
func (s *sim) waitForReplicaRepair(m *machine) {
	s.t.Helper()
	s.waitUntil(2*time.Minute, "the replica of "+m.name+" is copied anew", func() bool {
		var ours, theirs uint64
		m.p.node.Machine().View(func(v fsm.View) { ours = v.Generation() })
		l := s.leader()
		if l == nil || l == m {
			return false
		}
		l.p.node.Machine().View(func(v fsm.View) { theirs = v.Generation() })
		return ours == theirs
	})
	m.damaged.Store(false)
}

// TestDamagedReplica: the replica of a follower, then that of the leader, is not what the
// others have. Each gets their state, and no child notices.
func TestDamagedReplica(t *testing.T) {
	runScenes(t, 3, func(s *sim) {
		before := s.describePlacement()
		for _, m := range []*machine{s.followers()[0], s.leader()} {
			m.damage()
			s.waitForReplicaRepair(m)
			s.waitUntilSettled(30 * time.Second)
		}
		if now := s.describePlacement(); now != before {
			s.failf("children were moved or restarted: %s -> %s", before, now)
		}
	})
}

// TestNoMajorityRunsOn: one of three machines is off and the replicas of the others differ.
// Nothing is decided, and a child that crashes is restarted by its node. When the third one is
// back, two agree, and all go on.
func TestNoMajorityRunsOn(t *testing.T) {
	runScenes(t, 3, func(s *sim) {
		off, odd := s.followers()[0], s.followers()[1]
		off.crash()
		s.waitUntil(time.Minute, "all children run elsewhere", func() bool {
			return !slices.ContainsFunc(workers(flatTree("shop", tree.OneForOne, 6)), func(path string) bool {
				st, _ := s.status(path)
				return st.Phase != tree.PhaseRunning || st.Node == off.id
			})
		})
		odd.damage()
		s.waitUntil(2*time.Minute, "nobody decides", func() bool { return odd.p.node.NoMajority() != nil && s.leader().p.node.NoMajority() != nil })
		st, _ := s.status("shop/c1")
		m := s.machineNamed(st.Node)
		if !m.procs.Kill("shop/c1", "SIGKILL") {
			s.t.Fatalf("shop/c1 does not run on %s", m.name)
		}
		s.waitUntil(time.Minute, "its node restarts it alone", func() bool { return s.restartedAlone("shop/c1") })
		if now, _ := s.status("shop/c1"); now.Epoch != st.Epoch {
			s.failf("it was decided on: epoch %d, then %d", st.Epoch, now.Epoch)
		}
		off.boot()
		s.waitForReplicaRepair(odd)
		s.waitUntilSettled(time.Minute)
	})
}

// restartedAlone: a process of the child runs that its node began without a leader.
func (s *sim) restartedAlone(path string) bool {
	return slices.ContainsFunc(s.procs.Running(), func(l simproc.Life) bool { return l.Path == path && l.Alone > 0 })
}
