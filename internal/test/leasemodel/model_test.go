package leasemodel

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/reach"
)

// figures is one line of what an exploration took.
func (r Report) figures() string {
	return fmt.Sprintf("%d states, %d steps between them, depth %d, %v", r.States, r.Steps, r.Depth, r.Took.Round(1e6))
}

// explore runs a scope and wants it whole, or a story.
func explore(t *testing.T, sc Scope) Report {
	t.Helper()
	r := sc.Explore()
	t.Log(r.figures())
	if len(r.Story) > 0 {
		t.Logf("%v is broken:\n  %s", r.Broken, strings.Join(r.Story, "\n  "))
	}
	return r
}

// scopes are those in which the protocol must keep its promises. Together they have
// every fault, each with enough of the others to matter.
var scopes = []struct {
	name  string
	soak  bool
	scope Scope
	seen  []Situation
}{
	{"ThreeLives", false, Scope{Lives: 3, Connects: 1, Bag: 1}, []Situation{MovesAfterFence, BeginsElsewhere, KilledLast}},
	{"Messages", false, Scope{Lives: 2, Bag: 2}, []Situation{GrantedLate}},
	{"Leaders", false, Scope{Lives: 2, Elections: 1, Connects: 1, Bag: 1}, []Situation{DeposedGrants, SecondGrants, ComesBack}},
	{"Crash", false, Scope{Lives: 2, Crashes: 1, Connects: 1, Bag: 1}, []Situation{Adopts, HasNothing, KilledAlone}},
	{"Pause", false, Scope{Lives: 2, Pauses: 1, Connects: 1, Bag: 1}, []Situation{KilledPaused}},
	{"Freeze", false, Scope{Lives: 2, Freezes: 1, Bag: 1, Resource: true}, []Situation{TwoRun, Refused}},

	{"MessagesAndSessions", true, Scope{Lives: 2, Connects: 2, Bag: 2}, nil},
	{"LeadersAndSessions", true, Scope{Lives: 2, Elections: 1, Connects: 2, Bag: 1}, nil},
	{"LeadersAndMessages", true, Scope{Lives: 2, Elections: 1, Connects: 1, Bag: 2}, nil},
	{"LeadersAndThreeLives", true, Scope{Lives: 3, Elections: 1, Connects: 1, Bag: 1}, nil},
	{"LeadersAndCrash", true, Scope{Lives: 2, Crashes: 1, Elections: 1, Connects: 1, Bag: 1}, nil},
	{"LeadersAndPause", true, Scope{Lives: 2, Pauses: 1, Elections: 1, Connects: 1, Bag: 1}, nil},
	{"LeadersAndFreeze", true, Scope{Lives: 2, Freezes: 1, Elections: 1, Connects: 1, Bag: 1, Resource: true}, nil},
	{"CrashAndPause", true, Scope{Lives: 2, Crashes: 1, Pauses: 1, Connects: 1, Bag: 1}, nil},
}

// TestPromisesHold: within each scope nothing breaks P1, P7, P12 and P13, and the
// situations that matter do occur.
func TestPromisesHold(t *testing.T) {
	for _, c := range scopes {
		t.Run(c.name, func(t *testing.T) {
			if c.soak && os.Getenv("SELFWARE_MODEL") == "" {
				t.Skip("set SELFWARE_MODEL to explore the large scopes")
			}
			if testing.Short() && c.name != "Messages" {
				t.Skip("a million states")
			}
			r := explore(t, c.scope)
			if r.Broken != Kept || !r.Whole {
				t.Fatalf("broken: %v, whole: %v", r.Broken, r.Whole)
			}
			reach.NewCounter(t, "moves after a fence").Add(int(r.Seen[MovesAfterFence]))
			for _, s := range c.seen {
				t.Logf("%7d times: %v", r.Seen[s], s)
				if r.Seen[s] == 0 {
					t.Errorf("it never happens that %v", s)
				}
			}
		})
	}
}

// TestFreezeBreaksP13: a whole node that freezes for longer than its lease can wake
// up with its life beside that life's successor. No protocol without a fencing
// resource can prevent it; Freeze in TestPromisesHold shows that it lasts for less
// than the keeper needs to wake up, and that epochs let the resource refuse.
func TestFreezeBreaksP13(t *testing.T) {
	r := explore(t, Scope{Lives: 2, Freezes: 1, Bag: 1, Strict: true})
	told := strings.Join(r.Story, "\n")
	if r.Broken != P13 || !strings.Contains(told, "freezes") || !strings.Contains(told, "thaws") {
		t.Errorf("broken: %v, want P13 by a freeze", r.Broken)
	}
}

// TestBlindFreeze: where a machine is stopped without its clock seeing it, its
// keeper takes the lease for fresh after the thaw. Then two lives run for longer;
// the resource still refuses the older.
func TestBlindFreeze(t *testing.T) {
	sc := Scope{Lives: 2, Freezes: 1, Bag: 1, Blind: true, Watch: []Promise{P13}}
	if r := explore(t, sc); r.Broken != P13 {
		t.Errorf("broken: %v, want P13: the limit that doc.go names is none", r.Broken)
	}
	if testing.Short() {
		return
	}
	sc.Resource, sc.Watch = true, []Promise{P1, P7, P13Fence}
	if r := explore(t, sc); r.Broken != Kept || !r.Whole || r.Seen[Refused] == 0 {
		t.Errorf("broken: %v, whole: %v, refusals: %d", r.Broken, r.Whole, r.Seen[Refused])
	}
}
