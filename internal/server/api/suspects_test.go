package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
)

const siteTree = "edition: 2\nname: site\nchildren: [{id: web, run: v1, replicas: 1, ports: {http: 8080}}]\n"

// TestSuspicionInTheLog: a follower's stale answers show a suspicion that its own gossip knows nothing about.
func TestSuspicionInTheLog(t *testing.T) {
	w := newWorld(t, 3)
	leader, c := w.nodes[0].client(t), w.nodes[2].client(t).Stale()
	must(leader.Apply(t.Context(), "site", siteTree, "ann"))(t)
	w.start("site/web/1", w.nodes[1], 42)
	w.must(fsm.Command{Type: fsm.TypeNodeSuspect, Node: &fsm.NodeRef{ID: "NODE2ID", On: true}})
	w.must(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: fsm.VerbStandIn, Path: "site/web/1"}})
	w.start("site/web/2", w.nodes[0], 43)
	must(leader.Apply(t.Context(), "site", strings.Replace(siteTree, "v1", "v2", 1), "ann"))(t)

	st := must(c.Status(t.Context()))(t)
	if n := st.Nodes[1]; n.Status != "suspect" || n.Reason != "it does not answer the leader" {
		t.Errorf("the node is %+v", n)
	}
	regular, standIn := st.Trees[0].Children[0], st.Trees[0].Children[1]
	if regular.Status != "running" || !regular.Unreachable || !strings.HasSuffix(regular.Reason, "its node n2 is suspect") {
		t.Errorf("the regular instance is %+v", regular)
	}
	if !standIn.StandIn || !standIn.Extra || standIn.Unreachable {
		t.Errorf("the stand-in is %+v", standIn)
	}
	if r := st.Trees[0].Rollout; r == nil || !slices.Equal(r.SuspectNodes, []string{"n2"}) {
		t.Errorf("the update is %+v", r)
	}
	if got := must(c.Why(t.Context(), "site/web/1"))(t).StandIn; got != "site/web/2 stands in for it on n1" {
		t.Errorf("why says %q", got)
	}
	y := must(c.Why(t.Context(), "site/web"))(t)
	if !slices.Equal(y.SuspectWorkers, []string{"site/web/1"}) || y.Ports[0].Backends[0].Status != "unknown" || y.Ports[0].Status != "serving" {
		t.Errorf("why of the child has %q and the ports %+v", y.SuspectWorkers, y.Ports)
	}
	if o := must(c.Problems(t.Context()))(t); o.Nodes != 2 || o.Unreachable != 1 || o.Act != 0 || o.Watch != 1 {
		t.Errorf("the overview is %+v", o)
	}
}

// TestNodeThatAnswersTheLeaderIsNotSuspect: commands must not wait for a node that only gossip cannot reach, since it is never lost.
func TestNodeThatAnswersTheLeaderIsNotSuspect(t *testing.T) {
	w := newWorld(t, 3, func(c *setup) {
		c.Suspects = func() map[string]string { return map[string]string{"NODE2ID": "dead"} }
	})
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "site", siteTree, "ann"))(t)
	w.start("site/web/1", w.nodes[1], 42)
	st := must(c.Status(t.Context()))(t)
	if n := st.Nodes[1]; n.Status != "alive" || n.Reason != "gossip calls it dead, but it answers the leader" {
		t.Errorf("the node is %+v", n)
	}
	if child := st.Trees[0].Children[0]; child.Unreachable {
		t.Errorf("its child is %+v", child)
	}
	if o := must(c.Problems(t.Context()))(t); o.Unreachable != 0 || o.Watch != 1 {
		t.Errorf("the overview is %+v", o)
	}
}

func TestChildOnALostNodeIsUnreachableUntilItMoves(t *testing.T) {
	w := newWorld(t, 3)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "db", "name: db\nchildren: [{id: main, run: x, exclusive: true}]\n", "ann"))(t)
	w.start("db/main", w.nodes[1], 42)
	w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "NODE2ID", Boot: "b2", Reason: "silent", Leased: true}})
	if child := must(c.Why(t.Context(), "db/main"))(t).Child; child.Status != "running" || !child.Unreachable {
		t.Errorf("the child is %+v", child)
	}
}
