package cluster

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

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
