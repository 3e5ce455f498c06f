package cluster

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// TestProbeOfAnEndingAgent: if an agent ends while it is being probed, that says nothing about
// its node, since its keeper may start the next agent. This happens when a leader is upgraded
// and its successor has not heard that it stops. Found by upgrading three nodes in a row.
func TestProbeOfAnEndingAgent(t *testing.T) {
	for _, tt := range []struct {
		name     string
		closedAt bool
		probed   probeResult
		gone     bool
	}{
		{"answers", true, probeResult{alive: true}, false},
		{"cut", false, probeResult{closed: true}, false},
		{"cut after it hung up", true, probeResult{closed: true}, false},
		{"refused", false, probeResult{refused: true}, true},
		{"refused after it hung up", true, probeResult{refused: true}, true},
		{"silent after it hung up", true, probeResult{}, true},
		{"silent", false, probeResult{}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &contact{lastSeen: time.Now().Add(-time.Second), probing: true}
			if tt.closedAt {
				c.closedAt = time.Now().Add(-time.Second)
			}
			l := &leader{n: &Node{times: decide.TimesOf(gossip.LAN)}, contacts: map[string]*contact{"n1": c}}
			tt.probed.id, tt.probed.at = "n1", time.Now()
			l.onProbeResult(tt.probed)
			if gone := !c.goneSince.IsZero(); gone != tt.gone || c.probing {
				t.Errorf("gone %v, probing %v", gone, c.probing)
			}
		})
	}
}

// TestProbeAfterGrace: a node whose agent is gone is lost only if a probe after the grace
// period finds it still gone. The agent may be back long before and not know yet who leads.
// Found by TestAgentRestartKeepsNode of the simulation, once in hundreds of runs.
func TestProbeAfterGrace(t *testing.T) {
	grace := decide.TimesOf(gossip.LAN).Grace
	for _, tt := range []struct {
		name         string
		last         probeResult
		after        time.Duration // of the probe, since its agent is gone
		gone, stayed bool
	}{
		{"refused within its grace", probeResult{refused: true}, grace - time.Millisecond, true, false},
		{"refused after its grace", probeResult{refused: true}, grace, true, true},
		{"silent past its grace", probeResult{}, 0, true, true},
		{"answers after its grace", probeResult{alive: true}, grace, false, false},
		{"cut after its grace", probeResult{closed: true}, grace, true, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				c := &contact{lastSeen: began, closedAt: began}
				l := &leader{n: &Node{times: decide.TimesOf(gossip.LAN)}, contacts: map[string]*contact{"n1": c}}
				l.onProbeResult(probeResult{id: "n1", at: began, refused: true})
				if c.goneSince != began || c.stayedGone {
					t.Fatalf("at the first probe: gone %v, stayed %v", c.goneSince, c.stayedGone)
				}
				tt.last.id, tt.last.at = "n1", began.Add(tt.after)
				time.Sleep(2 * grace) // for the answer
				l.onProbeResult(tt.last)
				if gone := !c.goneSince.IsZero(); gone != tt.gone || c.stayedGone != tt.stayed {
					t.Errorf("gone %v, stayed %v", gone, c.stayedGone)
				}
			})
		})
	}
}

// TestWhatTheLeaderWarnsOf: a node that is lost without a word, and what stays down. The leader
// itself tells its successor that it stops, through the state.
func TestWhatTheLeaderWarnsOf(t *testing.T) {
	var out bytes.Buffer
	m := fsm.New()
	apply := func(index uint64, cmds ...fsm.Command) {
		t.Helper()
		data, err := fsm.Entry{Commands: cmds}.Encode()
		if err == nil {
			_, err = m.Apply(index, data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	cmds := []fsm.Command{{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c", Generation: 1}}}
	for i, id := range []string{"stops", "bye", "silent"} {
		cmds = append(cmds, fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: id, Boot: "b", BootSeq: 1, Address: fmt.Sprint(i)}}})
	}
	apply(1, cmds...)
	apply(2, fsm.Command{Type: fsm.TypeNodeStops, Node: &fsm.NodeRef{ID: "stops", Boot: "b"}})
	l := &leader{
		n:        &Node{log: slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelWarn})), rep: &replica{m: m}},
		contacts: map[string]*contact{"bye": {bye: true}, "silent": {}},
	}
	for _, id := range []string{"stops", "bye", "silent", "unknown"} {
		l.logNodeLost(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Reason: "it is gone"}}, l.announcedStop(id))
		l.logNodeLost(fsm.Command{Type: fsm.TypeNodeFenced, Node: &fsm.NodeRef{ID: id}}, false)
	}
	l.logFailures([]fsm.Result{{}, {Decisions: []tree.Decision{
		{Path: "shop/api", Verdict: tree.VerdictRestart, Sentence: "it restarts"}, {Path: "shop", Verdict: tree.VerdictFail, Sentence: "it gives up"},
	}}})
	for _, want := range []string{`"a node is lost" lost=silent why="it is gone"`, `"a node is lost" lost=unknown why="it is gone"`, `"stays down" path=shop why="it gives up"`} {
		if !strings.Contains(out.String(), "level=WARN msg="+want+"\n") {
			t.Errorf("the log has no warning %s", want)
		}
	}
	if n := strings.Count(out.String(), "\n"); n != 3 {
		t.Errorf("%d warnings:\n%s", n, out.String())
	}
}

func TestLeaderDiscountsItsOwnPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, times := time.Now(), decide.TimesOf(gossip.LAN)
		silent, probed := &contact{lastSeen: began, noSessionSince: began}, &contact{closedAt: began}
		l := &leader{
			n:        &Node{times: times, cfg: Config{Clock: func() time.Duration { return time.Since(began) }}},
			contacts: map[string]*contact{"silent": silent, "probed": probed},
			leases:   leases{expectedSince: map[string]time.Duration{"silent": 0}},
		}
		l.discountOwnPause(began)
		time.Sleep(time.Minute)
		probed.lastSeen = time.Now()
		l.onProbeResult(probeResult{id: "probed", at: began})
		if !probed.goneSince.IsZero() || time.Since(probed.lastSeen) != 0 {
			t.Errorf("after a probe during the pause: %+v", probed)
		}
		counted := max(time.Since(silent.lastSeen), time.Since(silent.noSessionSince), l.sinceBoot()-l.leases.expectedSince["silent"])
		if counted > time.Second || l.leases.expiresAt("silent", times.W()) != times.W() {
			t.Errorf("%v of the pause count against a node, and the leases are %+v", counted, l.leases)
		}
		for range 3 {
			time.Sleep(time.Minute)
			l.discountOwnPause(time.Now())
		}
		if time.Since(silent.lastSeen) < times.Silence {
			t.Error("a leader that keeps pausing never finds a dead node")
		}
	})
}
