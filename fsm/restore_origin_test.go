package fsm

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/wire/savedstate"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// oldCluster returns the cluster "c" at level 2, with the nodes m1 and m2, whose ids differ from their
// names.
func oldCluster(t *testing.T) *harness {
	h := newHarness(t)
	h.must(raiseTo(2), nodeAs("old-1", "m1", 1), nodeAs("old-2", "m2", 1))
	return h
}

// newCluster returns the cluster "new" at level 2, with only the node m1.
func newCluster(t *testing.T) *harness {
	h := &harness{failer: t, m: NewAt(2)}
	h.must(initial("new", 1), nodeAs("new-1", "m1", 1))
	return h
}

// restoreBackup replaces the state of h as a restore does.
func (h *harness) restoreBackup(backup []byte, values Resealed) {
	h.Helper()
	data, err := h.m.Successor(values, "ann", backup, 0, 0)
	if err == nil {
		err = h.m.Restore(data)
	}
	if err != nil {
		h.Fatalf("%v", err)
	}
	h.index = max(h.m.s.index, uint64(h.clock()/time.Second))
}

// placeWhereAllowed starts each waiting child on the node that placement chooses, if there is one.
func (h *harness) placeWhereAllowed() {
	h.Helper()
	var in placement.Input
	for _, id := range h.m.s.nodeIDs() {
		in.Nodes = append(in.Nodes, placement.Node{ID: id, Name: h.m.s.nodes[id].Name, Eligible: true})
	}
	for _, r := range h.pending() {
		if node := placement.Place(r, in).Node; node != "" {
			h.must(assign(r.Ref, node), event(r.Ref, tree.EventStarted))
		}
	}
}

func putGrantCommand(g access.Grant) Command {
	g.Role = access.Operate
	return Command{Type: TypeAccess, Access: &AccessChange{Put: &g}}
}

func (h *harness) acceptsCredential(word string) bool {
	_, err := access.Of(h.m.s.access.Grants, access.Caller{Credential: access.Hash(word)}, h.clock())
	return err == nil
}

func TestBackupOfAnotherClusterLetsNobodyInAndPostsNothing(t *testing.T) {
	const day = 24 * time.Hour
	old := oldCluster(t)
	old.index = uint64(100 * day / time.Second)
	old.must(putGrantCommand(access.Grant{Name: "ci", Hash: access.Hash("ci")}), putGrantCommand(access.Grant{Name: "ann", Hash: access.Hash("old ann")}),
		putGrantCommand(access.Grant{Name: "bob", Local: true}),
		Command{Type: TypeAccess, Access: &AccessChange{Put: &access.Grant{Name: "prometheus", Role: access.View, From: "10.0.0.0/8"}}},
		putGrantCommand(access.Grant{Name: "invited", Invitation: access.Hash("invited"), Invited: 200 * day}),
		Command{Type: TypeNotify, Notify: &NotifyChange{Set: &Notify{Format: "json", URL: Sealed{Data: []byte("old")}}}})
	old.m.s.access.WorkerTokens = []WorkerToken{{Hash: access.Hash("worker")}}
	old.m.s.monitoring.Heartbeat = Sealed{Version: 1, Data: []byte("old")}

	h := newCluster(t)
	h.must(putGrantCommand(access.Grant{Name: "ann", Hash: access.Hash("new ann"), Idle: 30 * day, Until: 50 * day}))
	h.restoreBackup(old.snapshot(), Resealed{})
	if a := h.m.s.access; len(a.Grants) != 1 || len(a.WorkerTokens) > 0 || h.acceptsCredential("old ann") {
		t.Errorf("the backup has brought access: %+v", a)
	}
	if m := h.m.s.monitoring; m.Notify.Format != "" || len(m.Notify.URL.Data) > 0 || m.Heartbeat.Version != 0 {
		t.Errorf("the backup has brought a receiver: %+v", m)
	}
	if !h.acceptsCredential("new ann") {
		t.Error("the cluster's own credential has expired, because the backup has a later clock")
	}
}

func TestDescribeLeavesOutExpiredAccess(t *testing.T) {
	old := oldCluster(t)
	old.must(putGrantCommand(access.Grant{Name: "ci", Hash: access.Hash("ci")}), putGrantCommand(access.Grant{Name: "guest", Hash: access.Hash("guest"), Until: time.Hour}))
	old.m.s.access.WorkerTokens = []WorkerToken{{Hash: access.Hash("worker"), Until: time.Hour}}
	if saved, err := savedstate.Describe(old.snapshot()); err != nil || len(saved.Grants) != 2 || !saved.HasWorkerTokens {
		t.Errorf("before the expiry: %+v, %v", saved, err)
	}
	old.index = uint64(2 * time.Hour / time.Second)
	old.apply(advance())
	if saved, err := savedstate.Describe(old.snapshot()); err != nil || len(saved.Grants) != 1 || saved.Grants[0].Name != "ci" || saved.HasWorkerTokens {
		t.Errorf("after the expiry: %+v, %v", saved, err)
	}
}

func TestRestoreFindsPinnedNodesByName(t *testing.T) {
	old, h := oldCluster(t), newCluster(t)
	shop := treeOf("shop", "running", "stopped", "drained", "free")
	for i := range 3 {
		shop.Children[i].Stays = true
	}
	old.must(applyTree(shop))
	old.placeAll("old-2")
	old.must(verb("stop", "shop/stopped", ""))
	old.must(event(old.ref("shop/stopped"), tree.EventExited), drain("m2", true), event(old.ref("shop/drained"), tree.EventExited))
	h.restoreBackup(old.snapshot(), Resealed{})
	h.must(verb("start", "shop/stopped", ""), nodeAs("new-3", "m3", 1))
	h.placeWhereAllowed()
	h.is("shop", "running pending, stopped pending, drained pending, free running")

	third := newCluster(t) // the names also survive a backup that is saved while the children wait
	third.m.s.clusterID = "third"
	third.restoreBackup(h.snapshot(), Resealed{})
	for _, h := range []*harness{h, third} {
		if !(View{s: &h.m.s}).AwaitsNodeNamed("m2") {
			t.Error("the cluster does not wait for m2")
		}
		h.must(nodeAs("new-2", "m2", 1))
		h.placeWhereAllowed()
		for _, path := range []string{"shop/running", "shop/stopped", "shop/drained"} {
			if node := h.m.s.placed.where[path]; node != "new-2" {
				t.Errorf("%s is on %q", path, node)
			}
		}
	}
}

func TestRestoreIsNoOutage(t *testing.T) {
	old, h := oldCluster(t), newCluster(t)
	old.must(secretSet("shop/db", 9), applyTree(withSecret("shop/db")))
	old.placeAll("old-2")
	h.restoreBackup(old.snapshot(), Resealed{Secrets: []SecretChange{{Name: "shop/db", Data: []byte("new")}}})
	shop := h.m.s.trees["shop"]
	if _, updating := shop.Rollout(); updating || shop.LacksSecret("shop/a") != "" {
		t.Errorf("updating: %v, secrets: %+v", updating, h.m.s.secrets)
	}
	if len(h.m.s.monitoring.Counters) > 0 {
		t.Errorf("the restore is counted: %+v", h.m.s.monitoring.Counters)
	}
	var events []string
	for _, r := range h.m.s.records {
		if r.Decision != nil {
			events = append(events, r.InWords().Sentence)
		}
	}
	if len(events) != 3 || events[0] != "shop/a starts because the state of cluster c was restored here; this does not count as a restart" {
		t.Errorf("events:\n%s", strings.Join(events, "\n"))
	}
	a, _ := shop.Find("shop/a")
	history := shop.Decisions(a, nil)
	if a.Node() != "" || !slices.ContainsFunc(history, func(d tree.Decision) bool { return d.Node == "m2" }) ||
		slices.ContainsFunc(history, func(d tree.Decision) bool { return d.Node == "c" || d.Node == "old-2" }) {
		t.Errorf("shop/a is on %q, after %+v", a.Node(), history)
	}
}

func TestRestoreKeepsWallTimes(t *testing.T) {
	old, h := oldCluster(t), newCluster(t)
	applyAt := func(h *harness, wall time.Duration, c Command) time.Duration {
		h.index++
		if _, err := h.m.Apply(h.index, encoded(t, Entry{Time: h.clock() + time.Second, Wall: wall.Milliseconds(), Commands: []Command{c}})); err != nil {
			t.Fatal(err)
		}
		return h.clock()
	}
	first := applyAt(old, time.Hour, applyTree(treeOf("shop", "a")))
	second := applyAt(old, 9*time.Hour, applyTree(treeOf("shop", "b"))) // after a night without a leader
	applyAt(h, 99*time.Hour, nodeAs("new-2", "m2", 1))
	h.restoreBackup(old.snapshot(), Resealed{})
	for at, want := range map[time.Duration]time.Duration{first: time.Hour, second: 9 * time.Hour, h.node("m2").Since: 99 * time.Hour} {
		if got := (View{s: &h.m.s}).WallAt(at); got != want.Milliseconds() {
			t.Errorf("cluster time %v is shown as %v, want %v", at, time.Duration(got)*time.Millisecond, want)
		}
	}
}

// TestRestoreDuringUpdate checks that an update which was under way continues in the new cluster, and that
// restoring the secrets does not replace it.
func TestRestoreDuringUpdate(t *testing.T) {
	old, h := oldCluster(t), newCluster(t)
	revision := func(command string) tree.Spec {
		shop := withSecret("shop/db")
		shop.Update = &tree.UpdatePolicy{Parallel: 1, Deadline: time.Hour}
		for i := range shop.Children {
			shop.Children[i].Program.Argv = []string{command}
		}
		return shop
	}
	old.must(secretSet("shop/db", 9), applyTree(revision("v1")))
	old.placeAll("old-2")
	old.must(applyTree(revision("v2")))
	h.restoreBackup(old.snapshot(), Resealed{Secrets: []SecretChange{{Name: "shop/db", Data: []byte("new")}}})
	if r, updating := h.m.s.trees["shop"].Rollout(); !updating || r.Phase != tree.RolloutUpdating || r.Total != 3 {
		t.Fatalf("after the restore: %+v", r)
	}
	for range 12 { // each round carries out the current orders
		h.apply(advance())
		h.placeWhereAllowed()
		for _, o := range h.orders("new-1") {
			if o.Action == tree.Halt {
				h.must(event(o.Ref, tree.EventExited))
			} else {
				h.must(event(o.Ref, tree.EventStarted))
			}
		}
	}
	h.is("shop", "a running, b running, c running")
	for _, o := range h.orders("new-1") {
		if o.Program.Argv[0] != "v2" {
			t.Errorf("%s runs %s", o.Path, o.Program.Argv)
		}
	}
}
