package simulate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/server/downtime"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const faultTime = 10*time.Second + 37*time.Millisecond

// withSite is a simulation with the default profile of one child with further keys, and of one fault.
func withSite(t *testing.T, keys string, f spec.Fault) Config {
	f.At = faultTime
	file := parse(t, "edition: 2\nname: shop\nchildren: [{id: a, run: a, "+keys+"}]")
	return Config{Trees: []tree.Spec{file}, Nodes: 3, Profile: "patient", For: 40 * time.Second, Faults: []spec.Fault{f}}
}

// TestStandInAsExplained: the downtime and the waits of clients are at most what explain says, and not much less.
func TestStandInAsExplained(t *testing.T) {
	for fault, node := range map[decide.Fault]string{decide.NodeLost: "n2", decide.LeaderLost: "n1"} {
		for keys, hasStandIn := range map[string]bool{
			"ports: {p: 80}, replicas: 1": true,
			"ports: {p: 80}":              false,
			"ports: {p: 80}, replicas: 1, update: {order: stop_first}": false,
			"ports: {p: 80}, replicas: 1, exclusive: true":             false,
		} {
			cfg := withSite(t, keys+", nodes: ["+node+"]", spec.Fault{Node: node})
			said, err := downtime.Explain(cfg.Profile, cfg.Trees[0], "shop")
			if err != nil {
				t.Fatal(err)
			}
			r, child, i := run(t, cfg), said.Children[0], slices.Index(decide.Faults, fault)
			if child.StandIn != hasStandIn || (r.Children[0].StandIn > 0) != hasStandIn {
				t.Errorf("%s, %s: explain says %+v, and the simulation %+v", keys, fault, child, r.Children[0])
			}
			if got, most := r.Children[0].Total, child.Gaps[i].Longest; got > most || got < most*7/10 {
				t.Errorf("%s, %s: a downtime of %v; explain says %v", keys, fault, got, most)
			}
			if got, most := r.Ports[0].Clients, child.Clients[0].Waits[i].Longest; got.Count != 1 || got.Longest > most || got.Longest < most*7/10 {
				t.Errorf("%s, %s: clients see %+v; explain says %v", keys, fault, got, most)
			}
		}
	}
}

func TestDowntimeGoesOnWhenTheStandInExits(t *testing.T) {
	cfg := withSite(t, "ports: {p: 80}, replicas: 1, nodes: [n2]", spec.Fault{Node: "n2"})
	cfg.Faults = append(cfg.Faults, spec.Fault{At: 15 * time.Second, Crash: "shop/a/2", Times: 1})
	r := run(t, cfg)
	if len(r.Gaps) != 2 || r.Gaps[0].From != faultTime || r.Gaps[1].From != 15*time.Second || r.Gaps[1].Fault != 1 || len(r.Children) != 1 {
		t.Errorf("the gaps are %+v, of %+v", r.Gaps, r.Children)
	}
}

// TestGapsWithTheBrake: if two of five nodes fail together, exclusive children keep their times, and the others wait as
// decide.BrakeNote says.
func TestGapsWithTheBrake(t *testing.T) {
	for _, profile := range []string{"lan", "patient", "cloud", "fast", "wan"} {
		for fault, node := range map[decide.Fault]string{decide.NodeLost: "n2", decide.LeaderLost: "n1"} {
			file := parse(t, strings.ReplaceAll(pairTree, "run:", "nodes: [n3], run:"))
			r := run(t, Config{
				Trees: []tree.Spec{file}, Nodes: 5, Profile: profile, For: 90 * time.Second,
				Faults: []spec.Fault{{At: faultTime, Node: node}, {At: faultTime, Node: "n3"}},
			})
			exclusive, err := decide.GapsOf(profile, true)
			if err != nil {
				t.Fatal(err)
			}
			if got, most := longest(r, "shop/store"), exclusive[slices.Index(decide.Faults, fault)].Length(); got > most {
				t.Errorf("%s, %s: the exclusive child has a gap of %v, proved is at most %v", profile, fault, got, most)
			}
			times, delays := decide.TimesOf(gossip.Profile(profile)), decide.DelaysOf(gossip.Profile(profile), false)
			if got, most := longest(r, "shop/api"), delays.Election+times.Unreachable+times.Tick+2*delays.Trip; got > most {
				t.Errorf("%s, %s: the other child has a gap of %v, want at most %v", profile, fault, got, most)
			}
		}
	}
}

// TestPauseRaisesNoAlert cuts a node off for 15 s, while its stand-in works or crashes. The notifier posts a critical problem
// after a second, and a warning after its PostAfter.
func TestPauseRaisesNoAlert(t *testing.T) {
	const pause = 15 * time.Second
	for name, more := range map[string][]spec.Fault{"works": nil, "crashes": {{At: 15 * time.Second, Crash: "shop/a/2", Times: 1}}} {
		cfg := withSite(t, "ports: {p: 80}, replicas: 1, nodes: [n2], on_exhausted: escalate", spec.Fault{Partition: []string{"n2"}, For: pause})
		cfg.Faults = append(cfg.Faults, more...)
		live, err := Start(cfg)
		if err != nil {
			t.Fatal(err)
		}
		hadStandIn := false
		for at := faultTime; at < cfg.For; at += 250 * time.Millisecond {
			live.RunUntil(at)
			m, now, reports := live.State()
			m.View(func(v fsm.View) {
				standIn, _ := v.Tree("shop").Child("shop/a/2")
				hadStandIn = hadStandIn || standIn.StandIn
				for _, p := range problems.List(v, reports, now) {
					isOver := at > faultTime+pause+time.Second
					if isOver || p.Severity == view.Act || p.PostAfter > 0 && p.PostAfter <= 2*pause || p.Node != "n2" || p.Path != "" {
						t.Fatalf("the stand-in %s, at %v: %+v", name, at, p)
					}
				}
				for _, cause := range fsm.RestartCauses { // the rules for Prometheus count these
					if count := v.Count("shop", tree.VerdictRestart, cause).Total + v.Count("shop", tree.VerdictEscalate, "").Total; count > 0 {
						t.Fatalf("the stand-in %s, at %v: %d restarts or escalations are counted", name, at, count)
					}
				}
			})
		}
		if !hadStandIn {
			t.Errorf("the stand-in that %s did not start", name)
		}
	}
}
