package api_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// shopWorld has the shop tree, its store running on n2 and its api waiting for a
// node with an SSD, which none has.
func shopWorld(t *testing.T, n int, opts ...option) *world {
	t.Helper()
	w := newWorld(t, n, opts...)
	must(w.nodes[0].client(t).Apply(t.Context(), "shop", shop, "ann"))(t)
	w.start("shop/store", w.nodes[min(1, n-1)], 42)
	return w
}

func TestStatus(t *testing.T) {
	w := shopWorld(t, 3, func(c *setup) {
		c.Suspects = func() map[string]string { return map[string]string{"NODE3ID": "dead", "NODE1ID": "dead"} }
		c.Unheard = []string{"NODE3ID"}
	})
	st := must(w.nodes[2].client(t).Status(t.Context()))(t)
	want := apitype.ClusterStatus{ID: "test", Leader: "n1", Term: 7, Index: w.index, Generation: 1, Level: fsm.MaxLevel, Checksum: apitype.Checksum{Verdict: "none"}}
	if st.Cluster != want {
		t.Errorf("cluster %+v, want %+v", st.Cluster, want)
	}
	var nodes []string
	for _, n := range st.Nodes {
		nodes = append(nodes, strings.Join([]string{n.ID, n.Name, string(n.Status)}, " "))
	}
	if want := []string{"NODE1ID n1 alive", "NODE2ID n2 alive", "NODE3ID n3 suspect"}; !slices.Equal(nodes, want) {
		t.Errorf("nodes %q, want %q", nodes, want)
	}
	if !st.Nodes[0].Leader || st.Nodes[1].Leader || !st.Nodes[1].Voter || st.Nodes[1].Children != 1 {
		t.Errorf("nodes %+v", st.Nodes)
	}
	if len(st.Trees) != 1 || st.Trees[0].Status != "degraded" || len(st.Trees[0].Children) != 2 {
		t.Fatalf("trees %+v", st.Trees)
	}
	store, pending := st.Trees[0].Children[0], st.Trees[0].Children[1]
	if store.Path != "shop/store" || store.Status != "running" || store.Node != "n2" || store.PID != 42 {
		t.Errorf("store %+v", store)
	}
	if store.Reason != "shop/store runs on n2 (pid 42)" {
		t.Errorf("reason %q", store.Reason)
	}
	// Entry i is stamped with second i, by both clocks.
	if since := time.Date(2030, 1, 1, 0, 0, int(w.index), 0, time.UTC); !store.Since.Equal(since) {
		t.Errorf("since %v, want %v", store.Since, since)
	}
	if pending.Status != "pending" || pending.Node != "" || !strings.Contains(pending.Reason, "waits for a node: none of 3 nodes fits (n1: ") {
		t.Errorf("api %+v", pending)
	}
}

func TestStatusHasListsWhereNothingIs(t *testing.T) {
	w := newWorld(t, 1)
	body := read(t, get(t, "GET", w.nodes[0].web.URL+"/v1/status", ""))
	if !strings.Contains(body, `"trees":[]`) {
		t.Errorf("status %s", body)
	}
}

func TestNodesThatDrainAndAreLost(t *testing.T) {
	w := newWorld(t, 3)
	c := w.nodes[0].client(t)
	if done := must(c.Drain(t.Context(), "n2"))(t); done.Message != "node n2 is draining" || done.Index != w.index {
		t.Errorf("drain: %+v", done)
	}
	w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "NODE3ID", Boot: "b3", Reason: "silent"}})
	nodes := must(c.Nodes(t.Context()))(t)
	if nodes[1].Status != "draining" || nodes[2].Status != "lost" || nodes[2].Reason != "silent" {
		t.Errorf("nodes %+v", nodes)
	}
	must(c.Undrain(t.Context(), "NODE2ID"))(t)
	must(c.Leave(t.Context(), "n3"))(t)
	nodes = must(c.Nodes(t.Context()))(t)
	if nodes[1].Status != "alive" || nodes[2].Status != "left" {
		t.Errorf("nodes %+v", nodes)
	}
	_, err := c.Drain(t.Context(), "n9")
	wantCode(t, err, apitype.CodeNotFound, "n9")
	_, err = newWorld(t, 1).nodes[0].client(t).Leave(t.Context(), "n1")
	wantCode(t, err, apitype.CodeRefused, "only voter")
}

// TestLeaving: the children that a drain moves, and why one fits nowhere else. The answer changes
// nothing, and names what waits for a node as such.
func TestLeaving(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren:\n  - {id: any, run: x}\n  - {id: one, run: x, needs: {rack: '2'}}\n  - {id: each, run: x, each_node: true}\n", "ann"))(t)
	for _, path := range []string{"t/any", "t/one", "t/each/n2"} {
		w.start(path, w.nodes[1], 42)
	}
	index := w.index
	all := must(c.Leaving(t.Context(), "n2"))(t)
	if len(all) != 2 || all[0] != (apitype.Leaving{Path: "t/any"}) || all[1].Path != "t/one" || !strings.Contains(all[1].Nowhere, "n1: needs rack=2") {
		t.Errorf("n2 would lose %+v", all)
	}
	if none := must(c.Leaving(t.Context(), "NODE1ID"))(t); len(none) != 0 || w.index != index {
		t.Errorf("n1 would lose %+v; index %d, was %d", none, w.index, index)
	}
	_, err := c.Leaving(t.Context(), "n9")
	wantCode(t, err, apitype.CodeNotFound, "n9")
	must(c.ForceDrain(t.Context(), "n2"))(t)
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "t/one", Epoch: w.epoch("t/one"), Type: tree.EventExited}}})
	for _, ch := range must(c.Tree(t.Context(), "t"))(t).Children {
		if ch.Nowhere != (ch.Path == "t/one") {
			t.Errorf("%+v", ch)
		}
	}
}

func TestTree(t *testing.T) {
	c := shopWorld(t, 2).nodes[1].client(t)
	tree := must(c.Tree(t.Context(), "shop"))(t)
	var lines []string
	for _, ch := range tree.Children {
		lines = append(lines, strings.TrimSpace(ch.Path+" "+ch.Strategy))
	}
	if want := []string{"shop/store", "shop/web one_for_all", "shop/web/api"}; !slices.Equal(lines, want) {
		t.Errorf("children %q, want %q", lines, want)
	}
	if trees := must(c.Trees(t.Context()))(t); len(trees) != 1 || len(trees[0].Children) != 2 {
		t.Errorf("trees %+v", trees)
	}
	_, err := c.Tree(t.Context(), "shoe")
	wantCode(t, err, apitype.CodeNotFound, "shoe")
}

func TestSpecAndPlan(t *testing.T) {
	c := shopWorld(t, 2).nodes[1].client(t)
	text := must(c.Spec(t.Context(), "shop"))(t)
	if plan := must(c.Plan(t.Context(), text))(t); plan.New || plan.Tree != "shop" || len(plan.Changes) != 0 {
		t.Errorf("the plan of what runs is %+v", plan)
	}
	plan := must(c.Plan(t.Context(), strings.Replace(text, "redis-server", "valkey-server", 1)))(t)
	if len(plan.Changes) != 1 || plan.Changes[0].Path != "shop/store" || plan.Changes[0].Effect != "restarts in turn" {
		t.Errorf("plan %+v", plan)
	}
	if plan := must(c.Plan(t.Context(), strings.Replace(text, "shop", "new", 1)))(t); !plan.New || len(plan.Changes) != 4 {
		t.Errorf("plan of a new tree %+v", plan)
	}
	_, err := c.Spec(t.Context(), "none")
	wantCode(t, err, apitype.CodeNotFound)
}

// TestConditionalWrites: with the tag of a plan, apply and delete do exactly what was planned,
// or nothing. The tag is the ETag of the tree's file.
func TestConditionalWrites(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	plan := must(c.Plan(t.Context(), shop))(t)
	if plan.Tag != apitype.TagNone {
		t.Errorf("the tag of no tree is %q", plan.Tag)
	}
	must(c.If(plan.Tag).Apply(t.Context(), "shop", shop, "ann"))(t)
	_, err := c.If(plan.Tag).Apply(t.Context(), "shop", shop, "bob")
	wantCode(t, err, apitype.CodeConflict, "there is a tree", "shop", "read it again")
	tag := must(c.Plan(t.Context(), shop))(t).Tag
	res := get(t, "GET", w.nodes[0].web.URL+"/v1/trees/shop/spec", "")
	if etag := res.Header.Get("ETag"); etag != strconv.Quote(tag) {
		t.Errorf("ETag %s, tag %s", etag, tag)
	}
	other := strings.Replace(shop, "redis-server", "valkey-server", 1)
	must(c.If(tag).Apply(t.Context(), "shop", other, "ann"))(t)
	_, err = c.If(tag).Apply(t.Context(), "shop", shop, "bob")
	wantCode(t, err, apitype.CodeConflict, tag, "changed")
	_, err = c.If(tag).Delete(t.Context(), "shop")
	wantCode(t, err, apitype.CodeConflict, tag)
	submits := w.nodes[0].submits
	for _, bad := range []string{"x", `"x`, `"x","y"`, `W/"x"`, "*", `""`, `"none"`} {
		res := get(t, "DELETE", w.nodes[0].web.URL+"/v1/trees/shop", "", header("If-Match", bad))
		if res.StatusCode != http.StatusBadRequest {
			t.Errorf("If-Match %s: %s", bad, res.Status)
		}
	}
	if res := get(t, "DELETE", w.nodes[0].web.URL+"/v1/trees/shop", "", header("If-None-Match", `"x"`)); res.StatusCode != http.StatusBadRequest {
		t.Errorf("If-None-Match: %s", res.Status)
	}
	if w.nodes[0].submits != submits {
		t.Error("a malformed condition was submitted")
	}
	res = get(t, "DELETE", w.nodes[0].web.URL+"/v1/trees/shop", "", header("If-Match", strconv.Quote(tag)))
	if res.StatusCode != http.StatusPreconditionFailed {
		t.Errorf("a condition that fails: %s", res.Status)
	}
}

func TestApplySaysWhatIsWrong(t *testing.T) {
	w := newWorld(t, 1)
	c := w.nodes[0].client(t)
	_, err := c.Apply(t.Context(), "shop", "name: shop\nchildren:\n  - id: a\n    rum: x\n", "ann")
	wantCode(t, err, apitype.CodeBadRequest, "shop.yaml:4:5", "rum", "run")
	p := err.(*apitype.Problem)
	if len(p.Errors) == 0 || p.Errors[0].Line == 0 {
		t.Errorf("problem %+v has no line", p)
	}
	_, err = c.Apply(t.Context(), "other", shop, "ann")
	wantCode(t, err, apitype.CodeBadRequest, `"shop"`, `"other"`)
	if w.nodes[0].submits != 0 {
		t.Errorf("%d commands were submitted", w.nodes[0].submits)
	}
}

func TestApplyTakesJSON(t *testing.T) {
	w := newWorld(t, 1)
	res := get(t, "PUT", w.nodes[0].web.URL+"/v1/trees/j", `{"name":"j","children":[{"id":"a","run":["x"]}]}`,
		header("Content-Type", "application/json"))
	if body := read(t, res); res.StatusCode != 200 {
		t.Errorf("%d %s", res.StatusCode, body)
	}
}

func TestVerbs(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	done := must(c.Verb(t.Context(), "stop", "shop/store", ""))(t)
	if done.Index != w.index || !strings.Contains(done.Message, "stop of shop/store is accepted") {
		t.Errorf("stop: %+v", done)
	}
	_, err := c.Verb(t.Context(), "start", "shop/nothing", "")
	wantCode(t, err, apitype.CodeNotFound, "shop/nothing")
	_, err = c.Verb(t.Context(), "start", "none/nothing", "")
	wantCode(t, err, apitype.CodeNotFound, "none")
	_, err = c.Verb(t.Context(), "move", "shop/store", "n9")
	wantCode(t, err, apitype.CodeNotFound, "n9")
	_, err = c.Verb(t.Context(), "stop", "shop/store", "n1")
	wantCode(t, err, apitype.CodeBadRequest, "only move")
	_, err = c.Verb(t.Context(), "stop", "", "")
	wantCode(t, err, apitype.CodeBadRequest, "the field path is empty")
	must(c.Verb(t.Context(), "stop", "shop/web", ""))(t)
	_, err = c.Verb(t.Context(), "start", "shop/web/api", "")
	wantCode(t, err, apitype.CodeRefused, "start it first")
}

// TestPause: a pause is visible in everything below the path, with who and why, until the
// resume.
func TestPause(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	done := must(c.Pause(t.Context(), "shop/web", "a new rack"))(t)
	if !strings.Contains(done.Message, "a new rack") {
		t.Errorf("pause: %+v", done)
	}
	one := must(c.Tree(t.Context(), "shop"))(t)
	for _, ch := range one.Children {
		if under := strings.HasPrefix(ch.Path, "shop/web"); under != (ch.Paused != nil) {
			t.Errorf("%s: %+v", ch.Path, ch.Paused)
		} else if p := ch.Paused; under && (p.Path != "shop/web" || p.By != "tester" || p.Why != "a new rack" || p.Since.IsZero()) {
			t.Errorf("%s: %+v", ch.Path, p)
		}
	}
	_, err := c.Verb(t.Context(), "restart", "shop/web/api", "")
	wantCode(t, err, apitype.CodeRefused, "selfware-node resume shop/web")
	_, err = c.Pause(t.Context(), "shop/web", "")
	wantCode(t, err, apitype.CodeRefused, "already")
	must(c.Resume(t.Context(), "shop/web", "done"))(t)
	must(c.Pause(t.Context(), "shop", ""))(t)
	if st := must(c.Status(t.Context()))(t); st.Trees[0].Paused == nil || st.Trees[0].Paused.Path != "shop" {
		t.Errorf("%+v", st.Trees[0])
	}
	if why := must(c.Why(t.Context(), "shop"))(t); why.Child.Paused == nil || why.Decisions[len(why.Decisions)-1].Verdict != tree.VerdictPause {
		t.Errorf("%+v", why)
	}
	must(c.Resume(t.Context(), "shop", ""))(t)
	_, err = c.Resume(t.Context(), "shop", "")
	wantCode(t, err, apitype.CodeRefused, "not paused")
}

// TestPauseNode: the pause of a node is visible in the node and its children, with the node's
// name.
func TestPauseNode(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[0].client(t)
	if done := must(c.PauseNode(t.Context(), "n2", 30*time.Minute, "a new kernel"))(t); done.Message != "node n2 is paused for 30m0s; children that stay with it: 1" {
		t.Errorf("pause: %+v", done)
	}
	n := must(c.Nodes(t.Context()))(t)[1]
	if p := n.Paused; n.Status != "paused" || p == nil || p.Node != "n2" || p.By != "tester" || p.Why != "a new kernel" || p.Until.Sub(p.Since) != 30*time.Minute {
		t.Errorf("%+v, paused %+v", n, n.Paused)
	}
	for _, ch := range must(c.Tree(t.Context(), "shop"))(t).Children {
		if forward := ch.Node == "n2"; forward != (ch.Paused != nil) || forward && (ch.Paused.Node != "n2" || ch.Paused.Path != "") {
			t.Errorf("%s on %s: %+v", ch.Path, ch.Node, ch.Paused)
		}
	}
	_, err := c.Verb(t.Context(), "restart", "shop/store", "")
	wantCode(t, err, apitype.CodeRefused, "node n2 is paused by tester: a new kernel, and nothing starts there; resume it first: selfware-node resume-node n2")
	must(c.PauseNode(t.Context(), "NODE2ID", 0, ""))(t)
	if p := must(c.Nodes(t.Context()))(t)[1].Paused; p.Until.Sub(p.Since) < time.Hour {
		t.Errorf("prolonged: %+v", p)
	}
	_, err = c.PauseNode(t.Context(), "n2", -time.Second, "")
	wantCode(t, err, apitype.CodeBadRequest, "write 30m or 2h")
	_, err = c.PauseNode(t.Context(), "n2", 1000*time.Hour, "")
	wantCode(t, err, apitype.CodeRefused, "at most 168h")
	must(c.ResumeNode(t.Context(), "n2", "done"))(t)
	_, err = c.ResumeNode(t.Context(), "n2", "")
	wantCode(t, err, apitype.CodeRefused, "not paused")
	_, err = c.PauseNode(t.Context(), "n9", 0, "")
	wantCode(t, err, apitype.CodeNotFound, "n9")
}

// TestReset: a reset records who asked and why, and its answer says that nothing is started.
func TestReset(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	done := must(c.Reset(t.Context(), "shop/store", "a new disk"))(t)
	if !strings.Contains(done.Message, "a new disk") || strings.Contains(done.Message, "start shop") {
		t.Errorf("reset: %+v", done)
	}
	must(c.Verb(t.Context(), "stop", "shop/store", ""))(t)
	if done = must(c.Reset(t.Context(), "shop/store", ""))(t); !strings.Contains(done.Message, "selfware-node start shop/store") {
		t.Errorf("reset of what is stopped: %+v", done)
	}
	last := must(c.Why(t.Context(), "shop/store"))(t).Decisions
	if d := last[len(last)-1]; d.Verdict != tree.VerdictReset || !strings.Contains(d.Sentence, "tester") {
		t.Errorf("the last decision is %+v", d)
	}
	_, err := c.Reset(t.Context(), "shop/nothing", "")
	wantCode(t, err, apitype.CodeNotFound, "shop/nothing")
	_, err = c.Reset(t.Context(), "shop/store", strings.Repeat("y", tree.MaxWhy+1))
	wantCode(t, err, apitype.CodeBadRequest, "body.why")
}

func TestWhoAskedIsRecorded(t *testing.T) {
	w := shopWorld(t, 2)
	must(w.nodes[1].client(t).Verb(t.Context(), "restart", "shop/store", ""))(t)
	why := must(w.nodes[1].client(t).Why(t.Context(), "shop/store"))(t)
	if last := why.Decisions[len(why.Decisions)-1]; !strings.Contains(last.Sentence+last.Cause.Detail, "tester") {
		t.Errorf("the last decision is %+v", last)
	}
}

func TestWhy(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	why := must(c.Why(t.Context(), "shop/store"))(t)
	if why.Child.Node != "n2" || why.Waiting != nil || why.Budget.Max != 5 || len(why.Decisions) < 3 {
		t.Errorf("why %+v", why)
	}
	for _, d := range why.Decisions {
		if strings.Contains(d.Node+d.Sentence, "NODE2ID") {
			t.Errorf("decision %+v speaks of an id", d)
		}
	}
	why = must(c.Why(t.Context(), "shop/web/api"))(t)
	if why.Waiting == nil || len(why.Waiting.Refusals) != 2 || why.Waiting.Refusals[0].Node != "n1" || why.Waiting.Refusals[0].Reason == "" {
		t.Errorf("waiting %+v", why.Waiting)
	}
	if why := must(c.Why(t.Context(), "shop/web"))(t); !why.Child.Supervisor || why.Child.Strategy != "one_for_all" || !why.Child.Since.IsZero() {
		t.Errorf("supervisor %+v", why.Child)
	}
	if why := must(c.Why(t.Context(), "shop"))(t); why.Child.Path != "shop" || why.Child.Strategy != "rest_for_one" || !why.Child.Since.IsZero() {
		t.Errorf("tree %+v", why.Child)
	}
	_, err := c.Why(t.Context(), "shop/none")
	wantCode(t, err, apitype.CodeNotFound)
}

func TestDeleteATree(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	must(c.Delete(t.Context(), "shop"))(t)
	_, err := c.Delete(t.Context(), "none")
	wantCode(t, err, apitype.CodeNotFound, "none")
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{
		Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventExited, Reason: tree.ExitNormal,
	}}})
	if trees := must(c.Trees(t.Context()))(t); len(trees) != 0 {
		t.Errorf("trees %+v", trees)
	}
}

func TestPeersAndTransfer(t *testing.T) {
	w := newWorld(t, 4)
	c := w.nodes[3].client(t)
	peers := must(c.Peers(t.Context()))(t)
	if len(peers) != 4 || !peers[0].Leader || peers[0].Name != "n1" || !peers[2].Voter || peers[3].Voter {
		t.Errorf("peers %+v", peers)
	}
	must(c.Transfer(t.Context(), "n2"))(t)
	if w.leads() != w.nodes[1] {
		t.Error("n2 does not lead")
	}
	must(c.Transfer(t.Context(), ""))(t)
	_, err := c.Transfer(t.Context(), "n9")
	wantCode(t, err, apitype.CodeRefused, "no voter")
	if res := get(t, "POST", w.nodes[3].web.URL+"/v1/raft/transfer", ""); res.StatusCode != 200 {
		t.Errorf("transfer without a body: %s", read(t, res))
	}
}

func TestSnapshots(t *testing.T) {
	w := shopWorld(t, 2)
	c := w.nodes[1].client(t)
	var saved bytes.Buffer
	if err := c.SaveSnapshot(t.Context(), &saved); err != nil {
		t.Fatal(err)
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: &tree.Spec{Name: "late", Strategy: "one_for_one", RestartPolicy: tree.DefaultRestartPolicy()}})
	must(c.RestoreSnapshot(t.Context(), bytes.NewReader(saved.Bytes())))(t)
	st := must(c.Status(t.Context()))(t)
	if len(st.Trees) != 1 || st.Trees[0].Name != "shop" || st.Cluster.Generation != 2 {
		t.Errorf("status %+v", st)
	}
	for name, spoil := range map[string]func([]byte) []byte{
		"damaged": func(b []byte) []byte { b[len(b)-1] ^= 1; return b },
		"cut":     func(b []byte) []byte { return b[:len(b)-5] },
		"schema":  func(b []byte) []byte { b[20-1]++; return b },
		"text":    func([]byte) []byte { return []byte(shop) },
		"empty":   func([]byte) []byte { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			spoilt := spoil(bytes.Clone(saved.Bytes()))
			_, err := c.RestoreSnapshot(t.Context(), bytes.NewReader(spoilt))
			wantCode(t, err, apitype.CodeBadRequest, "cannot use the snapshot")
			res := get(t, "PUT", w.nodes[1].web.URL+"/v1/raft/snapshot", string(spoilt))
			if body := read(t, res); res.StatusCode != 400 || !strings.Contains(body, `"bad_request"`) {
				t.Errorf("%d %s", res.StatusCode, body)
			}
		})
	}
}

// TestSnapshotOfAnotherCluster: it may fill an empty cluster, but replaces trees only if it is told to.
func TestSnapshotOfAnotherCluster(t *testing.T) {
	old := statetest.New(t)
	old.Node("o1", nil)
	old.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop("a")})
	state, err := old.M.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	sealed := apitype.SealSnapshot(state)
	if saved, err := apitype.DescribeSnapshot(state); err != nil || saved.ClusterID != "c" || saved.Index != 3 || !slices.Equal(saved.Trees, []string{"shop"}) {
		t.Errorf("the snapshot is %+v, %v", saved, err)
	}
	c := newWorld(t, 2).nodes[1].client(t)
	if done := must(c.RestoreSnapshot(t.Context(), bytes.NewReader(sealed)))(t); done.Message != "the snapshot is restored; this cluster keeps its nodes and now has 1 tree from cluster c" {
		t.Errorf("restored in an empty cluster: %s", done.Message)
	}
	_, err = c.RestoreSnapshot(t.Context(), bytes.NewReader(sealed))
	wantCode(t, err, apitype.CodeRefused, `cannot restore a snapshot of cluster "c": this is "test", and has trees (shop); add --replace`)
	must(c.ReplaceSnapshot(t.Context(), bytes.NewReader(sealed)))(t)
	if st := must(c.Status(t.Context()))(t); st.Cluster.ID != "test" || len(st.Nodes) != 2 || len(st.Trees) != 1 || st.Cluster.Generation != 3 {
		t.Errorf("status %+v", st)
	}
}

func TestHealthVersionHashAreLocal(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	want := apitype.Health{Status: "ok", Node: "n2", Leader: "n1", Index: w.index}
	if h := must(c.Health(t.Context()))(t); h != want {
		t.Errorf("health %+v, want %+v", h, want)
	}
	w.lead(nil)
	if h := must(c.Health(t.Context()))(t); h.Status != "no_leader" || h.Leader != "" {
		t.Errorf("health %+v", h)
	}
	if res := get(t, "GET", w.nodes[1].web.URL+"/v1/health", ""); res.StatusCode != 503 {
		t.Errorf("health without a leader has status %d", res.StatusCode)
	}
	if v := must(c.Version(t.Context()))(t); v.Version != "v1" || v.Schema != release.Schema || v.Go == "" {
		t.Errorf("version %+v", v)
	}
	h := must(c.Hash(t.Context()))(t)
	index, sum, _ := w.nodes[1].machine.Hash()
	if h.Index != index || h.Hash != sum {
		t.Errorf("hash %+v, want %d %s", h, index, sum)
	}
}

func TestStaleReadsNeedNoLeader(t *testing.T) {
	w := shopWorld(t, 2)
	w.lead(nil)
	c := w.nodes[1].client(t).Stale()
	if st := must(c.Status(t.Context()))(t); len(st.Trees) != 1 || st.Cluster.Leader != "" {
		t.Errorf("status %+v", st)
	}
	if why := must(c.Why(t.Context(), "shop/store"))(t); why.Child.Node != "n2" {
		t.Errorf("why %+v", why)
	}
	must(c.Plan(t.Context(), shop))(t)
	must(c.Health(t.Context()))(t)
}

func TestEveryAnswerHasItsIndexAndLevel(t *testing.T) {
	w := newWorld(t, 2)
	for _, path := range []string{"/v1/status", "/v1/health", "/v1/trees/none", "/nowhere"} {
		res := get(t, "GET", w.nodes[1].web.URL+path, "")
		if got := res.Header.Get(apitype.HeaderIndex); got != "4" {
			t.Errorf("%s: index %q, want 4", path, got)
		}
		if got := res.Header.Get(apitype.HeaderLevel); got != fmt.Sprint(fsm.MaxLevel) {
			t.Errorf("%s: level %q", path, got)
		}
	}
}

func TestMalformedRequests(t *testing.T) {
	w := newWorld(t, 1)
	for _, c := range []struct {
		method, path, body string
		status             int
		code, say          string
	}{
		{"GET", "/nowhere", "", 404, apitype.CodeNotFound, "/openapi.json"},
		{"DELETE", "/v1/status", "", 404, apitype.CodeNotFound, "DELETE"},
		{"GET", "/v1/status?tale=true", "", 400, apitype.CodeBadRequest, "tale"},
		{"GET", "/v1/status?stale=maybe", "", 400, apitype.CodeBadRequest, "stale"},
		{"GET", "/v1/why", "", 400, apitype.CodeBadRequest, "path"},
		{"POST", "/v1/stop", "{", 400, apitype.CodeBadRequest, ""},
		{"POST", "/v1/stop", "", 400, apitype.CodeBadRequest, "body"},
		{"POST", "/v1/stop", `{"path":"a","pat":"b"}`, 400, apitype.CodeBadRequest, "pat"},
		{"PUT", "/v1/trees/a", "", 400, apitype.CodeBadRequest, ""},
		{"GET", "/v1/events?limit=0", "", 400, apitype.CodeBadRequest, "limit"},
		{"GET", "/v1/events?since=yesterday", "", 400, apitype.CodeBadRequest, "yesterday"},
		{"GET", "/v1/events/stream?since=1.x", "", 400, apitype.CodeBadRequest, "1.x"},
		{"GET", "/v1/logs?path=a&stream=stdin", "", 400, apitype.CodeBadRequest, "stream"},
	} {
		res := get(t, c.method, w.nodes[0].web.URL+c.path, c.body)
		body := read(t, res)
		var p apitype.Problem
		if err := json.Unmarshal([]byte(body), &p); err != nil {
			t.Errorf("%s %s: %v in %s", c.method, c.path, err, body)
			continue
		}
		if res.StatusCode != c.status || p.Status != c.status || p.Code != c.code || !strings.Contains(p.Detail, c.say) {
			t.Errorf("%s %s: %d %s, want %d %s %q", c.method, c.path, res.StatusCode, body, c.status, c.code, c.say)
		}
		if ct := res.Header.Get("Content-Type"); ct != "application/problem+json" {
			t.Errorf("%s %s: content type %s", c.method, c.path, ct)
		}
	}
}

func TestBodiesAreBounded(t *testing.T) {
	w := newWorld(t, 2)
	huge := strings.Repeat("#", 6<<20)
	for name, change := range map[string]func(*http.Request){
		"told":   func(*http.Request) {},
		"untold": func(r *http.Request) { r.ContentLength = -1 },
	} {
		t.Run(name, func(t *testing.T) {
			res := get(t, "PUT", w.nodes[1].web.URL+"/v1/trees/a", huge, change)
			if body := read(t, res); res.StatusCode != 413 || !strings.Contains(body, `"too_large"`) {
				t.Errorf("%d %s", res.StatusCode, body)
			}
		})
	}
	_, err := w.nodes[1].client(t).Apply(t.Context(), "a", huge[:4<<20+1], "")
	wantCode(t, err, apitype.CodeBadRequest, "4 MiB")
}

// TestNodesShowHealth: the node's own health check is shown, with the reason.
func TestNodesShowHealth(t *testing.T) {
	w := newWorld(t, 3)
	for i, h := range []link.Health{{}, {Level: link.HealthDegraded, Reason: "memory: tight"}, {Level: link.HealthUnhealthy, Reason: "disk: full"}} {
		ref := &fsm.NodeRef{ID: w.nodes[i].self.ID, Boot: w.nodes[i].self.Boot}
		if h.Level != link.HealthWell {
			w.must(fsm.Command{Type: fsm.TypeNodeHealth, Node: ref, Health: &h})
		}
	}
	nodes := must(w.nodes[0].client(t).Nodes(t.Context()))(t)
	want := []apitype.NodeStatus{
		{Health: "healthy", Circuit: "closed"},
		{Health: "degraded", Circuit: "closed", Reason: "degraded: memory: tight"},
		{Health: "unhealthy", Circuit: "open", Reason: "circuit open, no child is placed there: the node is unhealthy: disk: full"},
	}
	for i, n := range nodes {
		if n.Health != want[i].Health || n.Circuit != want[i].Circuit || n.Reason != want[i].Reason {
			t.Errorf("%+v, want %+v", n, want[i])
		}
	}
}

// TestNodesShowCircuits: after five children have failed on a node, no more are placed there,
// and both the node's status and the event stream say so.
func TestNodesShowCircuits(t *testing.T) {
	w := newWorld(t, 3)
	policy := tree.DefaultRestartPolicy()
	spec := &tree.Spec{Name: "bad", Strategy: tree.OneForOne, RestartPolicy: policy}
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		spec.Children = append(spec.Children, tree.ChildSpec{
			ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"x"}},
		})
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	for _, c := range spec.Children {
		path := "bad/" + c.ID
		epoch := w.assign(path, w.nodes[1])
		w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
			{Path: path, Epoch: epoch, Type: tree.EventCrashed, Detail: "cannot start it: no space left"},
		}})
	}
	c := w.nodes[0].client(t)
	nodes := must(c.Nodes(t.Context()))(t)
	want := "circuit open, no child is placed there: 5 children failed there within 1m0s"
	if nodes[0].Circuit != "closed" || nodes[1].Circuit != "open" || nodes[1].Reason != want || nodes[1].Status != "alive" {
		t.Errorf("nodes %+v", nodes)
	}
	events := must(c.Events(t.Context(), "", 1))(t)
	if len(events) != 1 || !strings.HasPrefix(events[0].Sentence, "node n2: circuit opened: 5 children failed there within 1m0s (bad/a, bad/b, bad/c, bad/d, bad/e); ") {
		t.Errorf("events %+v", events)
	}
	w.index += 30
	w.must(fsm.Command{Type: fsm.TypeChecksum})
	if n := must(c.Nodes(t.Context()))(t)[1]; n.Circuit != "half_open" || !strings.HasPrefix(n.Reason, "circuit half-open, 3 more children may try it: ") {
		t.Errorf("node %+v", n)
	}
}
