package api_test

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/server/api"
)

// TestLastKnown: without a leader a stale answer has the last known state instead of the replica,
// no node that gossip does not hear is alive, and of its own children a node says what is so now.
func TestLastKnown(t *testing.T) {
	asOf := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	var known *fsm.Machine
	var live []runner.Process
	w := shopWorld(t, 3, func(c *setup) {
		if c.Self.Name != "n2" {
			return
		}
		c.Live = func() []runner.Process { return live }
		c.LastKnown = func() api.LastKnown {
			return api.LastKnown{Machine: known, AsOf: asOf, Alive: map[string]bool{"NODE2ID": true}}
		}
	})
	n2 := w.nodes[1]
	known = n2.machine
	n2.machine = fsm.New() // as after a restart
	c := n2.client(t).Stale()
	if st := must(c.Status(t.Context()))(t); !st.Cluster.AsOf.IsZero() || len(st.Trees) != 0 {
		t.Errorf("with a leader: %+v", st)
	}
	w.lead(nil)
	st := must(c.Status(t.Context()))(t)
	if !st.Cluster.AsOf.Equal(asOf) || len(st.Trees) != 1 || len(st.Nodes) != 3 {
		t.Fatalf("status %+v", st)
	}
	if a, b := st.Nodes[0], st.Nodes[1]; a.Status != "suspect" || a.Reason != "gossip calls it silent" || b.Status != "alive" {
		t.Errorf("nodes %+v, %+v", a, b)
	}
	if child := must(c.Why(t.Context(), "shop/store"))(t).Child; child.Status != "pending" || child.PID != 0 {
		t.Errorf("a child that has ended is %+v", child)
	}
	live = []runner.Process{{Name: "shop/store", PID: 77}}
	if child := must(c.Why(t.Context(), "shop/store"))(t).Child; child.Status != "running" || child.PID != 77 {
		t.Errorf("a child that was started again is %+v", child)
	}
	if events := must(c.Events(t.Context(), "", 0))(t); len(events) == 0 {
		t.Error("no events")
	}
	if _, err := c.Spec(t.Context(), "shop"); err != nil {
		t.Error(err)
	}
}
