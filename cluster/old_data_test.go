package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/seed"
)

var oldNodes = []string{"n1", "n2", "n3"}

// writeOldLogs gives three voters the log of a cluster that began at level 0, has reached level, and has no keys.
func (l *lab) writeOldLogs(level int) {
	commands := []fsm.Command{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c"}}}
	var servers raft.Configuration
	for _, id := range oldNodes {
		l.seq[id] = 1
		self := l.self(id)
		self.API = l.ip(id) + ":7402"
		commands = append(commands, fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: self}})
		servers.Servers = append(servers.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(l.addr(id))})
	}
	if level > 0 {
		commands = append(commands, raiseLevelCommand(level, ""))
	}
	data, err := fsm.Entry{Commands: commands}.Encode()
	if err != nil {
		l.t.Fatal(err)
	}
	for _, id := range oldNodes {
		l.disks[id] = raftstore.NewMem()
		store, err := l.disks[id].Open(raftstore.Config{})
		if err != nil {
			l.t.Fatal(err)
		}
		c := raft.DefaultConfig()
		c.LocalID = raft.ServerID(id)
		err = raft.BootstrapCluster(c, store, store, store.Snapshots(), nil, servers)
		if err = errors.Join(err, store.StoreLog(&raft.Log{Index: 2, Term: 1, Type: raft.LogCommand, Data: data})); err != nil {
			l.t.Fatal(err)
		}
	}
}

// awaitLeaderAmong returns the node that leads.
func (l *lab) awaitLeaderAmong(ids ...string) (leader *Node) {
	l.t.Helper()
	l.until("one leads", func() bool {
		i := slices.IndexFunc(ids, func(id string) bool { return l.nodes[id].Leads() })
		leader = l.nodes[ids[max(i, 0)]]
		return i >= 0
	})
	return leader
}

// TestOldDataGetsLevelAndKeys starts old nodes in a random order, the last one at a random time. No leader may work at an old
// level, two nodes must be enough to create the keys, and in the end the cluster must survive the loss of its leader.
func TestOldDataGetsLevelAndKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(seed.For(t), 0))
	for level := range release.Level {
		inLab(t, func(l *lab) {
			order := slices.Clone(oldNodes)
			r.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
			rings := l.withKeys()
			l.writeOldLogs(level)
			l.again(order[:2]...)
			l.awaitLeaderAmong(order[:2]...).Machine().View(func(v fsm.View) {
				if v.Level() != release.PreviousLevel || !v.Access().Closed {
					t.Errorf("from level %d, it leads at level %d, and the API is closed: %t", level, v.Level(), v.Access().Closed)
				}
			})
			haveKeys := func(ids []string) bool {
				return !slices.ContainsFunc(ids, func(id string) bool { return rings[id].Version() == 0 })
			}
			if level%2 == 0 {
				pass(2 * time.Minute)
				if !haveKeys(order[:2]) {
					t.Errorf("from level %d, there are no keys while %s is away", level, order[2])
				}
			} else {
				pass(time.Duration(r.IntN(3000)) * time.Millisecond)
			}
			l.again(order[2])
			l.until("all have keys", func() bool { return haveKeys(order) })
			pass(30 * time.Second)
			lost := l.awaitLeaderAmong(order...).cfg.Self.ID
			l.ends[lost]()
			next := l.awaitLeaderAmong(slices.DeleteFunc(order, func(id string) bool { return id == lost })...)
			if _, err := next.SetSecret(l.t.Context(), fsm.Command{}, "shop/db", []byte("x")); err != nil {
				t.Errorf("from level %d, after the loss of %s: %v", level, lost, err)
			}
		})
	}
}

// TestLevelStaysWhileAnOldNodeRuns: that node would exit when it applies the entry that raises the level.
func TestLevelStaysWhileAnOldNodeRuns(t *testing.T) {
	inLab(t, func(l *lab) {
		var hasStopped atomic.Bool
		l.config = func(c *Config) {
			c.CheckVersions = func(_ context.Context, addrs []string) error {
				if slices.Contains(addrs, "10.0.0.3:7402") && !hasStopped.Load() {
					return &release.TooOldError{Who: "n3", Level: 6}
				}
				return nil
			}
		}
		l.writeOldLogs(6)
		nodes := l.again("n1", "n2")
		pass(time.Minute)
		for _, n := range nodes {
			if n.Leads() || n.level() != 6 {
				t.Errorf("%s is at level %d, and leads: %t", n.cfg.Self.ID, n.level(), n.Leads())
			}
		}
		hasStopped.Store(true)
		if level := l.awaitLeaderAmong("n1", "n2").level(); level != release.PreviousLevel {
			t.Errorf("the level is %d", level)
		}
	})
}
