package fsm

import (
	"bytes"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/wire/savedstate"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// moved restores a snapshot in another cluster.
func moved(f failer, data []byte, there *Machine) *Machine {
	f.Helper()
	image, err := there.Successor(Resealed{}, "", data, 0, time.Minute)
	if err != nil {
		f.Fatalf("%v", err)
	}
	m := New()
	if err := m.Restore(image); err != nil {
		f.Fatalf("%v", err)
	}
	return m
}

// TestStateOfAnotherCluster: the new cluster stays itself and has the trees of the old one, with all
// that operators had decided. What ran on the old nodes waits for a place on the new ones.
func TestStateOfAnotherCluster(t *testing.T) {
	for level := range MaxLevel + 1 {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			h := newHarness(t, "old1", "old2")
			if level > 0 {
				h.must(raiseTo(level))
			}
			mill := treeOf("mill", "wheel", "sieve", "cat", "dog", "each")
			mill.Children[1].Exclusive = true
			mill.Children[4].EachNode = true
			h.must(applyTree(mill))
			h.placeAll("old1")
			h.must(event(h.ref("mill/cat"), tree.EventExited), verb("stop", "mill/dog", ""), verb("move", "mill/wheel", "old2"), pauseNode("old1", time.Hour))
			h.must(leased(lost("old1", 1)))
			for range 100 {
				h.must()
			}
			there := &harness{failer: t, m: New()}
			there.must(initial("new", 7), nodeUp("n1", 3), nodeUp("n2", 1), applyTree(treeOf("shop", "a")), raiseTo(MaxLevel))
			there.placeAll("n1")
			there.must(pauseNode("n2", time.Hour))
			next := &harness{failer: t, m: moved(t, h.snapshot(), there.m), index: h.index + 2}
			next.m.View(func(v View) {
				if v.ClusterID() != "new" || v.Generation() != 8 || v.Level() != MaxLevel || v.Clock() != h.clock()+there.clock() {
					t.Errorf("cluster %s, generation %d, level %d, clock %v", v.ClusterID(), v.Generation(), v.Level(), v.Clock())
				}
				if v.Tree("shop") != nil || v.Quarantine() != v.Clock()+time.Minute {
					t.Errorf("shop is still there, or the quarantine ends at %v", v.Quarantine())
				}
			})
			next.is("mill", "wheel pending, sieve pending, cat pending, dog stopped, each/n1 pending, each/n2 away")
			if p := next.node("n2").Paused; p == nil || p.Until-next.clock() != there.node("n2").Paused.Until-there.clock() {
				t.Errorf("n2 is paused for another time: %+v", p)
			}
			if before, now := h.ref("mill/cat").Epoch, next.ref("mill/cat").Epoch; now <= before {
				t.Errorf("cat has epoch %v after %v", now, before)
			}
			next.must(nodeUp("n1", 3), nodeUp("n2", 1))
			next.placeAll("n1")
			next.is("mill", "wheel running, sieve running, cat running, dog stopped, each/n1 running, each/n2 away")
		})
	}
}

// TestNewerStateOfAnotherCluster is refused, by a cluster of a lower level and by an older build.
func TestNewerStateOfAnotherCluster(t *testing.T) {
	h, there := newHarness(t, "old1"), &harness{failer: t, m: New()}
	h.must(raiseTo(1))
	there.must(initial("new", 1))
	tooNew := fmt.Sprintf("this build knows 1 to %d; run a newer selfware-node", release.Schema+MaxLevel)
	for want, data := range map[string][]byte{
		"the cluster is at level 0; finish its upgrade first with `selfware-node upgrade --finish`, after which no node can go back to the previous version": h.snapshot(),
		tooNew: raw(t, map[int]any{1: release.Schema + MaxLevel + 1, 2: "c", 99: "a field to come"}),
	} {
		err := untouched(t, there, want, func() error { _, err := there.m.Successor(Resealed{}, "", data, 0, 0); return err })
		if !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func (h *harness) clock() (now time.Duration) {
	h.m.View(func(v View) { now = v.Clock() })
	return now
}

// oldNodes are those of the walk in the cluster that is left.
var oldNodes = regexp.MustCompile(`\bo[1-4]\b`)

// TestNothingOfAnotherClusterIsLeft: whatever the state of both clusters is, nothing speaks of the
// old nodes but what is told of the past, nothing runs there, what was stopped stays so, and the new
// cluster goes on like any other.
func TestNothingOfAnotherClusterIsLeft(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w, there := newWalk(), newWalk()
		for _, one := range []*walk{w, there} {
			one.begin(rt)
			for range rapid.IntRange(1, 20).Draw(rt, "entries") {
				one.next(rt)
			}
		}
		there.add(rt, raiseTo(max(1, w.m.s.level)))
		there.m.s.clusterID = "new"
		data := snapshotOf(rt, w.m)
		for i := range 4 { // as long, so the snapshot stays valid
			data = bytes.ReplaceAll(data, fmt.Appendf(nil, "n%d", i+1), fmt.Appendf(nil, "o%d", i+1))
		}
		old := New()
		if err := old.Restore(data); err != nil {
			rt.Fatalf("%v", err)
		}
		there.m = moved(rt, data, there.m)
		there.index = max(w.index, there.index) + 1
		checkMoved(rt, old, there.m)
		seen := make(epochs)
		seen.grow(rt, old)
		for range 5 {
			there.next(rt)
			checkDerived(rt, there.m)
			checkOrders(rt, there.m)
			seen.grow(rt, there.m)
		}
	})
}

func checkMoved(f failer, old, m *Machine) {
	f.Helper()
	for name, t := range m.s.trees {
		s := t.State()
		s.History, s.Rollout = nil, nil
		for _, nodes := range [][]core.NodeState{s.Nodes, s.Leaving} {
			for i := range nodes {
				nodes[i].History, nodes[i].Life.Reason = nil, ""
				if nodes[i].Watch != nil {
					w := *nodes[i].Watch
					w.Failed, nodes[i].Watch = "", &w
				}
			}
		}
		data, err := encMode.Marshal(s)
		if err != nil {
			f.Fatalf("%v", err)
		}
		if found := oldNodes.Find(data); found != nil {
			f.Fatalf("tree %s still speaks of %s:\n%s", name, found, diagnose(f, data))
		}
		before := old.s.trees[name]
		for _, c := range t.Children() {
			if c.Node != "" {
				f.Fatalf("%s is on %s", c.Path, c.Node)
			}
			was, ok := before.Child(c.Path)
			if ok && !c.Supervisor && was.Phase == tree.PhaseStopped && c.Phase != was.Phase {
				f.Fatalf("%s was %s, and is %s", c.Path, was.Phase, c.Phase)
			}
			if ok && c.Budget.Used > was.Budget.Used {
				f.Fatalf("%s is charged: %+v after %+v", c.Path, c.Budget, was.Budget)
			}
		}
	}
	checkDerived(f, m)
}

// TestSnapshotsOf042555eMove: what the first release saved goes on in a new cluster, too.
func TestSnapshotsOf042555eMove(t *testing.T) {
	found := 0
	for _, log := range zeroLogs(t) {
		for _, e := range log.Entries {
			if e.Snapshot == nil || log.Tree {
				continue
			}
			found++
			old := New()
			if err := old.Restore(e.Snapshot); err != nil {
				t.Fatal(err)
			}
			there := &harness{failer: t, m: NewAt(MaxLevel)}
			there.must(initial("new", 1), nodeUp("here", 1))
			m := moved(t, e.Snapshot, there.m)
			m.View(func(v View) {
				if v.ClusterID() != "new" || v.Level() != MaxLevel || len(v.Nodes()) != 1 {
					t.Errorf("%s after %d: cluster %s at level %d with %d nodes", log.Name, e.Index, v.ClusterID(), v.Level(), len(v.Nodes()))
				}
				for _, name := range v.TreeNames() {
					if old.s.trees[name] == nil {
						t.Errorf("%s after %d: tree %s is new", log.Name, e.Index, name)
					}
				}
			})
			checkDerived(t, m)
		}
	}
	if found == 0 {
		t.Error("no log has a snapshot")
	}
}

// TestSummaryReadsTheKeysOfTheSnapshot keeps package savedstate, which has its own types, in step with the stored types.
func TestSummaryReadsTheKeysOfTheSnapshot(t *testing.T) {
	grants := []access.Grant{{Name: "ann", Role: access.View}}
	data, err := encMode.Marshal(snapshot{
		Schema: release.Schema + 3, ClusterID: "c", Index: 7, Clock: time.Minute, Wall: 1000,
		Access:     Access{Grants: grants, WorkerTokens: []WorkerToken{{Until: time.Hour}}},
		Keys:       Keys{Envelope: []byte("e"), Locked: true},
		Secrets:    []Sealed{{Name: "password"}},
		Monitoring: monitoring{Notify: Notify{Format: "json", Dashboard: "https://ops.test"}, Heartbeat: Sealed{Version: 5}},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := savedstate.Summary{
		ClusterID: "c", Level: 3, Index: 7, At: time.UnixMilli(1000), Secrets: []string{"password"}, Recoverable: true, Grants: grants,
		Notify: savedstate.Notify{Format: "json", Dashboard: "https://ops.test"}, HasHeartbeat: true, HasWorkerTokens: true, IsLocked: true,
	}
	if got, err := savedstate.Describe(data); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}
