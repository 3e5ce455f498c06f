package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// saved starts three voters, saves their state, and changes it: child b is new.
func (l *lab) saved() (n *Node, others []*Node, data []byte) {
	l.t.Helper()
	nodes := l.three()
	n, others = nodes[0], nodes[1:]
	if _, err := apply(n, statetest.Shop("a"), "r1"); err != nil {
		l.t.Fatal(err)
	}
	data, err := n.SaveSnapshot(l.t.Context())
	if err != nil {
		l.t.Fatal(err)
	}
	if _, err := apply(n, statetest.Shop("a", "b"), "r2"); err != nil {
		l.t.Fatal(err)
	}
	return n, others, data
}

func (n *Node) hasChild(path string) (has bool) {
	n.rep.m.View(func(v fsm.View) {
		if t := v.Tree("shop"); t != nil {
			_, has = t.Child(path)
		}
	})
	return has
}

// TestARestoreIsDoneThoughTheLeaderChanges: followers that take long to write the snapshot get
// no heartbeat meanwhile, and elect another leader. All nodes get the state, so the restore
// succeeds.
func TestARestoreIsDoneThoughTheLeaderChanges(t *testing.T) {
	for _, slow := range []time.Duration{250 * time.Millisecond, time.Second} {
		t.Run(fmt.Sprint(slow), func(t *testing.T) {
			inLab(t, func(l *lab) {
				n, others, data := l.saved()
				for _, id := range []string{"n2", "n3"} {
					l.disks[id].OnWrite(func(what string) error {
						if what == "close" {
							time.Sleep(slow)
						}
						return nil
					})
				}
				if err := n.RestoreSnapshot(l.t.Context(), data); err != nil {
					t.Errorf("the restore answers: %v", err)
				}
				for _, o := range append(others, n) {
					l.until(o.cfg.Self.ID+" has the restored state", func() bool { return !o.hasChild("shop/b") })
				}
			})
		})
	}
}

// TestARestoreOfAnIsolatedLeader: if the leader is cut off before the restore, nothing is done.
// If it is cut off when only it has the new state, the result is uncertain.
func TestARestoreOfAnIsolatedLeader(t *testing.T) {
	isolate := func(l *lab) { l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"}) }
	inLab(t, func(l *lab) {
		n, _, data := l.saved()
		isolate(l)
		if err := n.RestoreSnapshot(l.t.Context(), data); !errors.Is(err, ErrNotLeader) || !n.hasChild("shop/b") {
			t.Errorf("isolated before: %v", err)
		}
	})
	inLab(t, func(l *lab) {
		n, _, data := l.saved()
		l.disks["n1"].OnWrite(func(what string) error {
			if what == "close" {
				isolate(l)
			}
			return nil
		})
		if err := n.RestoreSnapshot(l.t.Context(), data); !errors.Is(err, ErrUncertain) {
			t.Errorf("isolated meanwhile: %v", err)
		}
	})
}

// TestARestoreThatNobodyFollowsIsTakenBack: the leader is cut off when only it has the restored
// state. The others continue without it, and so does that node when it is back, restarted or
// not. A replica that differs would be fatal.
func TestARestoreThatNobodyFollowsIsTakenBack(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		t.Run(fmt.Sprint("restarted ", restarted), func(t *testing.T) {
			inLab(t, func(l *lab) {
				n, others, data := l.saved()
				l.disks["n1"].OnWrite(func(what string) error {
					if what == "close" {
						l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
					}
					return nil
				})
				answer := make(chan error, 1)
				go func() { answer <- n.RestoreSnapshot(l.t.Context(), data) }()
				l.until("n1 has the restored state", func() bool { return !n.hasChild("shop/b") })
				lead := l.leads(others)
				if _, err := apply(lead, statetest.Shop("a", "b", "c"), "r3"); err != nil {
					t.Fatal(err)
				}
				want := ErrNotLeader
				if restarted {
					want = ErrUncertain
					l.ends["n1"]()
				}
				l.net.HealAll()
				if restarted {
					n = l.again("n1")[0]
				}
				if err := <-answer; !errors.Is(err, want) {
					t.Errorf("the restore answers: %v, want %v", err, want)
				}
				l.until("n1 has what the others have", func() bool { return n.hasChild("shop/b") && n.hasChild("shop/c") })
				l.later(3 * time.Minute) // checksums are compared
				if n.generation() != lead.generation() {
					t.Errorf("generation %d, the leader's is %d", n.generation(), lead.generation())
				}
			})
		})
	}
}

// TestAStateIsComparedWithTheLog: as above, but with an entry in progress before the restore.
// The log then continues over the gap, and no snapshot is sent.
func TestAStateIsComparedWithTheLog(t *testing.T) {
	inLab(t, func(l *lab) {
		n, others, data := l.saved()
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
		go func() { _, _ = apply(n, statetest.Shop("d"), "") }()
		synctest.Wait() // it is on its way
		go func() { _ = n.installRestoredState(n.leading.Load(), data, fsm.Resealed{}, "") }()
		l.until("n1 has the restored state", func() bool { return !n.hasChild("shop/b") })
		if _, err := apply(l.leads(others), statetest.Shop("a", "b", "c"), "r3"); err != nil {
			t.Fatal(err)
		}
		l.net.HealAll()
		l.until("n1 has what the others have", func() bool { return n.hasChild("shop/b") && n.hasChild("shop/c") })
		l.later(3 * time.Minute) // checksums are compared
		if n.generation() != others[0].generation() {
			t.Errorf("generation %d, others have %d", n.generation(), others[0].generation())
		}
	})
}

// TestARestoreBesideASnapshotReachesAll: the restore happens while raft writes a snapshot of
// its own, on the leader or on a follower (raft#248).
func TestARestoreBesideASnapshotReachesAll(t *testing.T) {
	for _, busy := range []string{"n1", "n2"} {
		t.Run(busy, func(t *testing.T) {
			inLab(t, func(l *lab) {
				n, others, data := l.saved()
				l.until("n2 has applied all", func() bool { return others[0].raft.AppliedIndex() == n.raft.LastIndex() })
				l.net.Partition([]string{"10.0.0.3"}, []string{"10.0.0.1", "10.0.0.2"}) // n3 comes back later
				sent := 0
				l.disks["n3"].OnWrite(func(what string) error {
					if what == "create" {
						sent++
					}
					return nil
				})
				first := true
				l.disks[busy].OnWrite(func(what string) error {
					if what == "close" && first {
						first = false
						time.Sleep(100 * time.Millisecond)
					}
					return nil
				})
				writer := map[string]*Node{"n1": n, "n2": others[0]}[busy]
				own := writer.raft.Snapshot()
				synctest.Wait() // it is being written
				if err := n.RestoreSnapshot(l.t.Context(), data); err != nil {
					t.Errorf("the restore answers: %v", err)
				}
				if err := own.Error(); err != nil {
					t.Errorf("raft's own snapshot: %v", err)
				}
				l.net.HealAll()
				var lead *Node
				l.until("a node leads", func() bool {
					for _, o := range append(others, n) {
						if o.Leads() {
							lead = o
						}
					}
					return lead != nil
				})
				res, err := apply(lead, statetest.Shop("a", "c"), "r3")
				if err != nil {
					t.Fatal(err)
				}
				for _, o := range append(others, n) {
					l.until(o.cfg.Self.ID+" has what came after", func() bool { return o.raft.AppliedIndex() >= res.Index && o.hasChild("shop/c") })
				}
				if sent > 3 {
					t.Errorf("n3 was sent the snapshot %d times", sent)
				}
			})
		})
	}
}

// TestARestoreRightAfterTheStart of a new cluster works as soon as that has a leader.
func TestARestoreRightAfterTheStart(t *testing.T) {
	inLab(t, func(l *lab) {
		_, _, data := l.saved()
		for _, id := range []string{"n1", "n2", "n3"} {
			l.ends[id]()
			delete(l.disks, id)
		}
		l.disks["n1"] = raftstore.NewMem()
		l.disks["n1"].OnWrite(func(string) error { time.Sleep(10 * time.Millisecond); return nil })
		n := l.node("n1")
		for n.leading.Load() == nil {
			l.later(time.Millisecond)
		}
		if err := n.RestoreSnapshot(l.t.Context(), data); err != nil || !n.hasChild("shop/a") {
			t.Errorf("%v; the tree is there: %v", err, n.hasChild("shop/a"))
		}
	})
}

// TestAReplacedStateIsNotWritten: if raft has not begun to write a state when another snapshot
// is installed, the state is discarded.
func TestAReplacedStateIsNotWritten(t *testing.T) {
	i := &pendingSnapshot{done: make(chan struct{})}
	i.discard()
	if err := i.Persist(nil); err == nil || !strings.Contains(err.Error(), "replaced") {
		t.Errorf("it is written all the same: %v", err)
	}
}

// TestStuckFollowersGetANewSnapshot: only a follower that makes no progress gets one, and less
// and less often while it does not help.
func TestStuckFollowersGetANewSnapshot(t *testing.T) {
	s := stuckFollowers{patience: time.Second}
	began := time.Now()
	var due []string
	for at := range 60 {
		applied := map[string]uint64{"moves": uint64(at), "stands": 5, "is there": 100}
		if id, ok := s.findStuck(began.Add(time.Duration(at)*time.Second), 100, applied); ok {
			due = append(due, fmt.Sprint(id, " ", at))
		}
	}
	if got := strings.Join(due, ", "); got != "stands 1, stands 3, stands 7, stands 15, stands 31" {
		t.Errorf("snapshots for %s", got)
	}
}

// TestAFollowerThatIsAwayIsNotStuck: it needs the entries when it is back, not a snapshot.
func TestAFollowerThatIsAwayIsNotStuck(t *testing.T) {
	inLab(t, func(l *lab) {
		n, others, _ := l.saved()
		l.later(5 * time.Second) // the one after the level has risen is written
		before := n.raft.Stats()["last_snapshot_index"]
		l.net.Partition([]string{"10.0.0.3"}, []string{"10.0.0.1", "10.0.0.2"})
		if _, err := apply(n, statetest.Shop("a", "b", "c"), "r3"); err != nil {
			t.Fatal(err)
		}
		l.later(15 * time.Second)
		l.net.HealAll()
		l.until("n3 has caught up", func() bool { return others[1].hasChild("shop/c") })
		if at := n.raft.Stats()["last_snapshot_index"]; at != before {
			t.Errorf("the leader has written a snapshot at %s, after that at %s", at, before)
		}
	})
}

// TestNoEntryOfAFormerLeaderIsLeft: a leader that is cut off has written entries that nobody
// else has. When it gets a snapshot that covers them, they must be deleted; otherwise it would
// send them to others when it leads again. Found by jepsen-lite.
func TestNoEntryOfAFormerLeaderIsLeft(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.three()
		l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
		data, err := fsm.Entry{}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		var last raft.ApplyFuture
		for range 5 {
			last = nodes[0].raft.Apply(data, 0)
		}
		if last.Error() == nil {
			t.Fatal("a leader without followers has committed entries")
		}
		lead := l.leads(nodes[1:])
		l.ends["n1"]()
		l.net.HealAll()
		for i := range 10 {
			if _, err := apply(lead, statetest.Shop("a", fmt.Sprint("b", i)), ""); err != nil {
				t.Fatal(err)
			}
		}
		if err := lead.changeRaftConfig(func(c *raft.ReloadableConfig) { c.TrailingLogs = 0 }); err != nil {
			t.Fatal(err)
		}
		if err := lead.raft.Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
		n := l.again("n1")[0]
		l.until("n1 has what the others have", func() bool { return n.hasChild("shop/b9") })
		other := nodes[1]
		if other == lead {
			other = nodes[2]
		}
		for i := uint64(1); i <= other.raft.LastIndex(); i++ {
			var here, there raft.Log
			if n.cfg.Store.GetLog(i, &here) != nil || other.cfg.Store.GetLog(i, &there) != nil {
				continue
			}
			if here.Term != there.Term {
				t.Errorf("entry %d is of term %d on n1, and of term %d on another", i, here.Term, there.Term)
			}
		}
	})
}

// oldCluster gives the state of a cluster with a long log and much cluster time, whose tree runs on
// a node of its own.
func oldCluster(t *testing.T) []byte {
	t.Helper()
	const index, age = 3_000_000, 100 * 24 * time.Hour
	m := fsm.New()
	var ref tree.Ref
	for i, cmds := range [][]fsm.Command{
		{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "old", Generation: 4}}, {Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "o1", Name: "n1", Boot: "b", BootSeq: 1}}}},
		{{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")}},
		{{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: "shop/a", Node: "o1"}}}},
	} {
		if i == 2 {
			cmds[0].Assign[0].Epoch = ref.Epoch
		}
		data, err := fsm.Entry{Time: age, Commands: cmds}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := m.Apply(index+uint64(i), data); err != nil {
			t.Fatal(err)
		}
		m.View(func(v fsm.View) {
			for _, r := range v.Pending(1) {
				ref = r.Ref
			}
		})
	}
	data, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// TestStateOfAnotherClusterIsRestored: on one node and on three. The log and cluster time go on
// after those of the old cluster, the nodes stay members, and a restart finds it all.
func TestStateOfAnotherClusterIsRestored(t *testing.T) {
	for name, begin := range map[string]func(*lab) []*Node{"one node": func(l *lab) []*Node {
		n := l.leader()
		l.join(n)
		return []*Node{n}
	}, "three nodes": (*lab).three} {
		t.Run(name, func(t *testing.T) {
			inLab(t, func(l *lab) {
				t := l.t
				nodes := begin(l)
				if _, err := apply(nodes[0], statetest.Shop("b"), "r1"); err != nil {
					t.Fatal(err)
				}
				if err := nodes[0].RestoreSnapshot(t.Context(), oldCluster(t)); err != nil {
					t.Fatal(err)
				}
				at := nodes[0].stateClock()
				for _, n := range nodes {
					l.until(n.cfg.Self.ID+" has the tree", func() bool { return n.hasChild("shop/a") && !n.hasChild("shop/b") })
				}
				l.later(time.Minute)
				res, err := apply(nodes[0], statetest.Shop("a", "c"), "r2")
				if err != nil || res.Index < 3_000_000 {
					t.Fatalf("at index %d: %v", res.Index, err)
				}
				if passed := nodes[0].stateClock() - at; at < 100*24*time.Hour || passed < time.Minute || passed > 2*time.Minute {
					t.Errorf("cluster time went from %v on by %v in a minute", at, passed)
				}
				var ids []string
				for _, n := range nodes {
					ids = append(ids, n.cfg.Self.ID)
					l.ends[n.cfg.Self.ID]()
				}
				for _, n := range l.again(ids...) {
					l.until(n.cfg.Self.ID+" has it after a restart", func() bool { return n.hasChild("shop/c") })
					n.rep.m.View(func(v fsm.View) {
						if node, err := v.Node(n.cfg.Self.ID); v.ClusterID() != "c" || err != nil || node.State != fsm.NodeAlive || len(v.Nodes()) != len(nodes) {
							t.Errorf("cluster %s, %+v, %v", v.ClusterID(), node, err)
						}
					})
				}
			})
		})
	}
}
