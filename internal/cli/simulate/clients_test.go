package simulate

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// withPort is a simulation of one child with a port and further keys, and of a fault after about 10 s.
func withPort(t *testing.T, keys string, f spec.Fault) Config {
	f.At = 10*time.Second + 37*time.Millisecond
	file := "name: shop\nrestart_policy: {max_restarts: 2, max_seconds: 60, backoff: {fixed: 1s}}\nchildren: [{id: a, run: a, ports: {p: 80}, " + keys + "}]"
	return Config{Trees: []tree.Spec{parse(t, file)}, Nodes: 3, For: f.At + 100*time.Second, Faults: []spec.Fault{f}}
}

// TestClientsAsExplained: clients wait at most as long as explain says, and not much less.
func TestClientsAsExplained(t *testing.T) {
	for _, profile := range []string{"lan", "patient", "cloud", "fast", "wan"} {
		for _, exclusive := range []bool{false, true} {
			for _, tt := range []struct {
				fault decide.Fault
				node  string
				plan  spec.Fault
			}{
				{decide.NodeLost, "n2", spec.Fault{Node: "n2"}},
				{decide.LeaderLost, "n1", spec.Fault{Node: "n1"}},
				{decide.Partition, "n1", spec.Fault{Partition: []string{"n1"}}},
			} {
				cfg := withPort(t, fmt.Sprintf("nodes: [%s], exclusive: %v", tt.node, exclusive), tt.plan)
				cfg.Profile = profile
				said, err := api.Explain(profile, cfg.Trees[0], "shop")
				if err != nil {
					t.Fatal(err)
				}
				most := said.Children[0].Clients[0].Waits[slices.Index(decide.Faults, tt.fault)].Longest
				got := run(t, cfg).Ports[0].Clients
				if got != (Waits{Count: 1, Longest: got.Longest}) || got.Longest > most || got.Longest < most*7/10 {
					t.Errorf("%s, exclusive %v, %s: %+v; explain says %v", profile, exclusive, tt.fault, got, most)
				}
			}
		}
	}
}

func TestClients(t *testing.T) {
	const s = time.Second
	crash, cut := spec.Fault{Crash: "shop/a", Times: 1}, spec.Fault{Partition: []string{"n2"}, For: 40 * s}
	for _, tt := range []struct {
		name, keys      string
		fault           spec.Fault
		clients, cutOff Waits // to the second
	}{
		{name: "a crash costs the back-off", fault: crash, clients: Waits{Count: 1, Longest: s}},
		{name: "a tree that is not given is up", keys: "uses: {DB: data/db}", fault: crash, clients: Waits{Count: 1, Longest: s}},
		{name: "another instance serves", keys: "replicas: 2", fault: spec.Fault{Crash: "shop/a/1", Times: 1}},
		{name: "not that of another node", keys: "each_node: true", fault: spec.Fault{Crash: "shop/a/n2", Times: 1}, clients: Waits{Count: 1, Longest: s}},
		{name: "a drain resets nothing", keys: "nodes: [n2]", fault: spec.Fault{Drain: "n2"}, clients: Waits{Count: 1}},
		{name: "ended for good", keys: "restart_type: temporary", fault: crash, clients: Waits{Count: 1, Refused: 100 * s}},
		{name: "hold ends", keys: "nodes: [n2], move_after: never", fault: spec.Fault{Node: "n2"}, clients: Waits{Count: 1, Longest: 15 * s, Reset: 85 * s}},
		{name: "the client is cut off", keys: "nodes: [n1]", fault: cut, cutOff: Waits{Count: 1, Longest: 15 * s, Reset: 25 * s}},
	} {
		got := run(t, withPort(t, tt.keys, tt.fault)).Ports[0]
		rounded := func(w Waits) Waits { return Waits{w.Count, w.Longest.Round(s), w.Reset.Round(s), w.Refused.Round(s)} }
		if !got.Served || rounded(got.Clients) != tt.clients || rounded(got.CutOff) != tt.cutOff {
			t.Errorf("%s: %+v", tt.name, got)
		}
	}
}
