package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/test/statetest"
)

func TestJudge(t *testing.T) {
	times := TimesOf(gossip.LAN)
	tests := []struct {
		name string
		seen Seen
		why  string // part of the reason; empty: not lost
	}{
		{"in session", Seen{Session: true}, ""},
		{"a living session outweighs gossip", Seen{Session: true, Silent: time.Second, Dead: true}, ""},
		{"gossip alone is not enough", Seen{Silent: times.Silence - 1, Dead: true, DeadFor: time.Minute}, ""},
		{"silence alone is not enough", Seen{Silent: times.Unreachable - 1}, ""},
		{"silent and dead", Seen{Silent: times.Silence, Dead: true, DeadFor: times.Grace}, "dead by gossip"},
		{"silent and just dead", Seen{Silent: times.Silence, Dead: true, DeadFor: times.Grace - 1}, ""},
		{"silent and left", Seen{Silent: times.Silence, Left: true, DeadFor: times.Grace}, "left by gossip"},
		{"silent in a session that hangs", Seen{Session: true, Silent: times.Silence, Dead: true}, "silent for 2.9s"},
		{"no session for long", Seen{Silent: times.Unreachable}, "no session for 20s"},
		{"it answers, and opens no session", Seen{Apart: times.Unreachable}, "no session for 20s"},
		{"it answers, and has time to open one", Seen{Apart: times.Unreachable - 1, Dead: true, DeadFor: time.Minute}, ""},
		{"gone, and not looked for after its grace", Seen{Gone: times.Grace}, ""},
		{"gone, grace over", Seen{Gone: times.Grace, Stayed: true}, "ended 250ms ago"},
		{"gone, and back", Seen{Gone: times.Grace, Stayed: true, Session: true}, ""},
		{"goodbye, still there", Seen{Bye: true, Session: true}, ""},
		{"goodbye, and gone", Seen{Bye: true, Gone: 1}, "its agent has ended"},
		{"comes back, and is silent", Seen{Bye: true, Returns: true, Gone: times.Return - 1, Silent: times.Silence, Dead: true, DeadFor: time.Minute}, ""},
		{"does not come back", Seen{Bye: true, Returns: true, Gone: times.Return}, "its agent has ended"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			why, lost := detectNodeLoss(times, tt.seen, false)
			if lost != (tt.why != "") || !strings.Contains(why, tt.why) {
				t.Errorf("lost %v (%s), want %q", lost, why, tt.why)
			}
			if strings.ContainsAny(why, "0123456789") && textutil.PastNodeLoss(why) == why {
				t.Errorf("textutil.PastNodeLoss does not recognize the duration in %q", why)
			}
		})
	}
}

// TestTimesBelongTogether checks the relations between the times of a profile that the
// guarantees need.
func TestTimesBelongTogether(t *testing.T) {
	for _, p := range []gossip.Profile{gossip.LAN, gossip.Fast, gossip.WAN, gossip.Cloud, gossip.Patient} {
		c := TimesOf(p)
		if c.Lease > c.Heartbeat || c.Heartbeat > c.Election {
			t.Errorf("%s: raft wants lease <= heartbeat <= election: %+v", p, c)
		}
		if c.WorkerSilence() > c.Unreachable || c.Silence+c.Renew >= c.W() {
			t.Errorf("%s: a worker node's silence is %v, and W %v: %+v", p, c.WorkerSilence(), c.W(), c)
		}
		if c.Silence < 3*c.Ping || c.Unreachable < c.Silence+c.Hush() || c.Grace >= c.Silence {
			t.Errorf("%s: a node must have several pings to answer, and its grace be shorter than silence: %+v", p, c)
		}
	}
	if TimesOf("") != TimesOf(gossip.LAN) {
		t.Error("no profile is not lan")
	}
	if s := TimesOf(gossip.LAN).Silence; s <= 2*time.Second {
		t.Errorf("P16: a pause of 2 s must not be a death, and %v is", s)
	}
}

// TestTimesLeaveRoom checks the numbers on which the proof in cluster/lease.go and the promises
// depend.
func TestTimesLeaveRoom(t *testing.T) {
	for _, p := range []gossip.Profile{gossip.LAN, gossip.Fast, gossip.WAN, gossip.Cloud, gossip.Patient} {
		times := TimesOf(p)
		if slowest := times.Fence + times.Kill; float64(times.W()) < float64(slowest)*(1+drift) || times.Slack < 2*times.Tick {
			t.Errorf("%s: W %v is too short for %v", p, times.W(), slowest)
		}
		// A leader falls silent just before it would have answered. Meanwhile others
		// elect one: an election time-out, two for a split vote. Then a dial, or two.
		if need := times.Renew + max(times.Hush(), 3*times.Election) + 500*time.Millisecond; times.Soft < need {
			t.Errorf("%s: an election may take %v with all that follows, and leases end after %v", p, need, times.Soft)
		}
		// A leader whose disk hangs grants nothing: it has to give up, and another to
		// have won, before its node's leases run out everywhere.
		if need := times.Renew + times.Stall + 3*times.Election; times.W() < need {
			t.Errorf("%s: a hung disk stops all grants for %v, and leases have run out after %v", p, need, times.W())
		}
		if times.Soft+times.Renew > times.Fence || times.Renew > times.Ping {
			t.Errorf("%s: soft %v, fence %v, renew %v", p, times.Soft, times.Fence, times.Renew)
		}
	}
	// P16: after a pause of 2 s with round trips of 200 ms the lease still holds.
	if lan := TimesOf(gossip.LAN); lan.Soft < 2*time.Second+lan.Renew+2*200*time.Millisecond {
		t.Errorf("lan: soft %v", lan.Soft)
	}
}

// TestNextFences: exclusive children are given up only once the lease has expired.
func TestNextFences(t *testing.T) {
	dead := Seen{Silent: time.Minute, Dead: true, DeadFor: time.Minute}
	healthy, hung := Seen{Session: true}, Seen{Session: true, Silent: 6 * time.Second}
	for _, tt := range []struct {
		name            string
		seen            Seen
		leased, overdue bool
		want            string
	}{
		{"healthy", healthy, true, false, ""},
		{"healthy, has not renewed yet", healthy, false, false, ""},
		{"dead in its lease", dead, true, false, "lost leased"},
		{"dead after its lease", dead, false, false, "lost"},
		{"goodbye", Seen{Bye: true, Empty: true, Gone: 1}, true, false, "lost"},
		{"goodbye, but something is left", Seen{Bye: true, Gone: 1}, true, false, "lost leased"},
		{"hung, heard by gossip", hung, false, true, "fenced"},
		{"unknown to the leader", Seen{}, false, true, "fenced"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newState(t)
			s.Node("n1", nil)
			shop := statetest.Shop("a")
			shop.Exclusive = true
			s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: shop})
			s.Apply(s.next(inputs{seen: map[string]Seen{"n1": {Session: true, Leased: true}}})...) // gives it a node
			tt.seen.Leased, tt.seen.Overdue = tt.leased, tt.overdue
			in := inputs{seen: map[string]Seen{"n1": tt.seen}}
			cmds := s.next(in)
			if got := told(cmds); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			for _, c := range cmds {
				s.Apply(c)
			}
			if tt.want == "lost leased" { // the second step, once the lease has run out
				if got := told(s.next(in)); got != "" {
					t.Errorf("then %q", got)
				}
				tt.seen.Leased = false
				in.seen["n1"] = tt.seen
				if got := told(s.next(in)); got != "fenced" {
					t.Errorf("at last %q", got)
				}
				s.Apply(s.next(in)...)
			}
			if got := told(s.next(in)); got != "" {
				t.Errorf("again: %q", got)
			}
		})
	}
}

// told sums up what next says of nodes.
func told(cmds []fsm.Command) string {
	var words []string
	for _, c := range cmds {
		switch c.Type {
		case fsm.TypeNodeLost:
			words = append(words, "lost")
		case fsm.TypeNodeFenced:
			words = append(words, "fenced")
		default:
			continue
		}
		if c.Node.Leased {
			words = append(words, "leased")
		}
	}
	return strings.Join(words, " ")
}

// TestApart: whether restarts are reserved for a lost node depends on whether its agent may
// still run.
func TestApart(t *testing.T) {
	for _, tt := range []struct {
		name string
		seen Seen
		want bool
	}{
		{"silent", Seen{Silent: time.Minute, Dead: true, DeadFor: time.Minute}, true},
		{"no session", Seen{Apart: time.Hour}, true},
		{"hung up, and nobody answers the probe", Seen{Gone: time.Second, Stayed: true}, true},
		{"its port refuses", Seen{Gone: time.Second, Stayed: true, Refused: true}, false},
		{"said goodbye", Seen{Bye: true, Gone: time.Second}, false},
		{"said goodbye, and its end is not seen", Seen{Bye: true, Apart: time.Hour}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newState(t)
			s.Node("n1", nil)
			cmds := s.next(inputs{seen: map[string]Seen{"n1": tt.seen}})
			if len(cmds) != 1 || cmds[0].Type != fsm.TypeNodeLost || cmds[0].Node.Apart != tt.want {
				t.Errorf("%+v", cmds)
			}
		})
	}
}
