package simtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// withStores runs f on a cluster whose machines have stores.
func withStores(t *testing.T, nodes int, profile gossip.Profile, f func(s *sim)) {
	t.Helper()
	bubble(t, options{seed: 1, nodes: nodes, profile: profile, stores: true, verbose: verbose()}, func(s *sim) {
		s.formCluster()
		f(s)
	})
}

// deployNew deploys a new build.
func (s *sim) deployNew(content string) build {
	b := s.newBuild(content)
	s.deploy(b, b.spec())
	return b
}

// nonVoter returns the machine of a cluster of four that has no vote.
func (s *sim) nonVoter() *machine {
	voters := s.leader().voters()
	return s.machines[slices.IndexFunc(s.machines, func(m *machine) bool { return !slices.Contains(voters, m.id) })]
}

// votingFollowers returns the running voters that do not lead.
func (s *sim) votingFollowers() []*machine {
	voters := s.leader().voters()
	return slices.DeleteFunc(s.followers(), func(m *machine) bool { return !slices.Contains(voters, m.id) })
}

// wantError fails the test unless err has a kind, which may be nil for any, and says something.
func (s *sim) wantError(err, kind error, says string) {
	s.t.Helper()
	if err == nil || kind != nil && !errors.Is(err, kind) || !strings.Contains(err.Error(), says) {
		s.t.Errorf("the error is %v, want %v with %q", err, kind, says)
	}
}

// TestFilesSurviveLossesDuringAnApply cuts the power of the leader or of a follower at several moments of an apply.
func TestFilesSurviveLossesDuringAnApply(t *testing.T) {
	for _, who := range []string{"leader", "follower"} {
		t.Run(who, func(t *testing.T) {
			withStores(t, 3, gossip.LAN, func(s *sim) {
				s.net.SetLatency(5*time.Millisecond, time.Millisecond)
				s.deployNew("first")
				for _, delay := range []time.Duration{5, 20, 45, 60, 80} {
					b, done := s.newBuild(fmt.Sprint("cut after ", int(delay), " ms")), make(chan struct{})
					go func() {
						defer close(done)
						s.deploy(b, b.spec())
					}()
					time.Sleep(delay * time.Millisecond)
					s.resolveTarget(who).cutPower()
					<-done
					s.formCluster()
				}
			})
		})
	}
}

func TestApplyWithStoresThatFail(t *testing.T) {
	withStores(t, 3, gossip.LAN, func(s *sim) {
		first, followers := s.deployNew("first"), s.followers()
		followers[0].store.hang.close()
		began := time.Now()
		s.deploy(first, first.spec())
		if took := time.Since(began); took > time.Second {
			s.failf("an apply of unchanged files waited %v for a store that hangs", took)
		}
		s.deployNew("while a store hangs")

		followers[1].store.full.Store(true)
		large := s.newBuild("too large")
		s.wantError(s.tryDeploy(large, large.spec()), tree.ErrRefused, followers[1].name+": no space: it needs")
		missing := s.newBuild("never uploaded")
		missing.dir = ""
		s.wantError(s.tryDeploy(missing, missing.spec()), tree.ErrRefused, "no reachable node has the files of shop/c1")

		followers[0].store.hang.open()
		s.deploy(large, large.spec())
	})
}

// TestFilesFollowTheVoters replaces every voter that saw the applies.
func TestFilesFollowTheVoters(t *testing.T) {
	withStores(t, 4, gossip.LAN, func(s *sim) {
		spare, followers := s.nonVoter(), s.votingFollowers()
		followers[1].store.full.Store(true) // so the folders have a bare majority
		spare.store.full.Store(true)
		s.deployNew("first")
		s.deployNew("second")
		leave := func() error { return s.leader().p.node.Leave(s.t.Context(), followers[0].name, "") }
		s.wantError(leave(), nil, "a new voter must first fetch the files of the tree shop ("+spare.name+": no space")

		spare.store.full.Store(false)
		if err := leave(); err != nil {
			s.failf("cannot leave after the new voter has got space: %v", err)
		}
		followers[0].crash()
		s.machines = slices.DeleteFunc(s.machines, func(m *machine) bool { return m == followers[0] })
		defer func() { s.machines = append(s.machines, followers[0]) }()

		followers[1].store.full.Store(false)
		for _, m := range []*machine{followers[1], s.leader()} {
			m.cutPower()
			m.wipe()
			s.formCluster()
		}
		s.checkFolders("all voters were replaced", s.leader().p.node.Servers())
		if s.shipped.voterChanges < 6 {
			s.failf("only %d changes of the voters were checked", s.shipped.voterChanges)
		}
	})
}

// TestRollbackAfterGarbageCollection has no source for the first build after more than an hour.
func TestRollbackAfterGarbageCollection(t *testing.T) {
	withStores(t, 4, gossip.WAN, func(s *sim) {
		first, spare, leader := s.deployNew("first"), s.nonVoter(), s.leader()
		s.deployNew("second")
		abandoned := s.newBuild("uploaded, but never applied")
		if err := abandoned.upload(s.t.Context(), leader.p.shipping.Local()); err != nil {
			s.t.Fatal(err)
		}
		if !s.shipped.hasOnDisk(spare.id, first.Folder, first.content) {
			s.failf("%s has not prefetched the first build", spare.name)
		}
		if err := leader.p.node.Transfer(s.t.Context(), ""); err != nil && !errors.Is(err, cluster.ErrUncertain) {
			s.t.Fatal(err)
		}
		time.Sleep(65 * time.Minute)
		s.checkFolders("an hour had passed", leader.p.node.Servers())
		if s.shipped.hasOnDisk(spare.id, first.Folder, first.content) || s.shipped.hasOnDisk(leader.id, abandoned.Folder, abandoned.content) {
			s.failf("a folder that no plan lists was not deleted")
		}
		first.dir = ""
		s.deploy(first, first.spec())
		if !s.shipped.hasOnDisk(spare.id, first.Folder, first.content) {
			s.failf("%s has not fetched the first build again", spare.name)
		}
		if short := s.leader().p.shipping.Shortages(); len(short) > 0 {
			s.failf("shortages: %+v", short)
		}
	})
}

func TestUnusedStoresAreAskedOnce(t *testing.T) {
	withStores(t, 3, gossip.WAN, func(s *sim) {
		s.apply(flatTree("shop", tree.OneForOne, 3))
		time.Sleep(5 * time.Minute)
		for _, m := range s.machines {
			if n := m.store.requests.Load(); n != 1 {
				s.failf("the store of %s got %d requests", m.name, n)
			}
		}
	})
}
