package simtest

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
)

// This file makes some machines worker nodes, which have neither a replica nor gossip.

// membership is the part of gossip.Gossip that a process uses.
type membership interface {
	cluster.Gossip
	Run(context.Context) error
	Leave(time.Duration) error
	Shutdown()
}

// noGossip is the membership of a worker node.
type noGossip struct{}

func (noGossip) Members() []gossip.Member      { return nil }
func (noGossip) Changed() <-chan struct{}      { return nil }
func (noGossip) Run(ctx context.Context) error { <-ctx.Done(); return nil }
func (noGossip) Leave(time.Duration) error     { return nil }
func (noGossip) Shutdown()                     {}

func (m *machine) isWorkerNode() bool { return keys.IsWorker(m.id) }

// becomeWorkerNode gives a new machine the key and the id of a worker node. No node accepts its join token.
func (m *machine) becomeWorkerNode() {
	m.ring = newKeyring(m.s.t, mux.Token{ClusterID: m.cluster, Key: mux.NewKey()})
	m.id = keys.WorkerID(m.ring.own.Public())
}

func (s *sim) fullNodes() []*machine { return s.machines[:len(s.machines)-s.opt.workerNodes] }

func (s *sim) workerNodes() []*machine { return s.machines[len(s.machines)-s.opt.workerNodes:] }

// enrollWorkerNodes boots the full nodes, and has their leader accept the worker nodes.
func (s *sim) enrollWorkerNodes() {
	s.t.Helper()
	for _, m := range s.fullNodes() {
		m.boot()
	}
	s.waitUntil(time.Minute, "the full nodes have their keys", func() bool {
		return !slices.ContainsFunc(s.fullNodes(), func(m *machine) bool { return m.ring.Version() == 0 })
	})
	token, leader := access.Hash("token"), s.leader().p.node
	change := &fsm.AccessChange{WorkerToken: &fsm.WorkerToken{Hash: token}}
	leader.Machine().View(func(v fsm.View) { change.WorkerToken.Trusted = v.Level() >= fsm.TypeTrust.NeedsLevel().Level })
	if _, err := leader.Submit(s.t.Context(), fsm.Command{Type: fsm.TypeAccess, Access: change}); err != nil {
		s.t.Fatalf("cannot create a token for worker nodes: %v", err)
	}
	for _, m := range s.workerNodes() {
		given, err := leader.Enroll(s.t.Context(), token, m.name, m.ring.own.Public())
		if err != nil {
			s.t.Fatalf("cannot enroll %s: %v", m.name, err)
		}
		m.ring.given.Store(given)
		m.servers.Store(&[]string{s.machines[0].ip + ":7401"})
	}
}

// serverList has the addresses at which a worker node looks for its leader. It is on the machine's disk.
type serverList struct{ atomic.Pointer[[]string] }

func (l *serverList) addresses() []string { return *l.Load() }

func (l *serverList) replace(byID map[string]string) {
	l.Store(new(slices.Sorted(maps.Values(byID))))
}
