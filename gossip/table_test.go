package gossip

import (
	"bytes"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
)

func at(seconds float64) time.Time { return time.Unix(0, int64(seconds*1e9)) }

func TestNewestBootCounts(t *testing.T) {
	tb := newTable(Timing(LAN))
	show := func(now float64) (s string) {
		for _, m := range tb.listMembers(at(now)) {
			s += fmt.Sprintf("%s.%s %s conflict=%v; ", m.NodeID, m.BootID, m.State, m.Conflict)
		}
		return s
	}
	check := func(now float64, want string) {
		t.Helper()
		if got := show(now); got != want {
			t.Errorf("at %v: got %q, want %q", now, got, want)
		}
	}
	tb.markAlive(Meta{NodeID: "a", BootID: "1", BootSeq: 9}, "x", at(1))
	tb.markAlive(Meta{NodeID: "a", BootID: "2", BootSeq: 10}, "y", at(2))
	check(3, "a.2 alive conflict=false; ")
	check(33, "a.2 alive conflict=true; ")
	tb.markDown("a.2", at(40)) // a copy that ran for a while: the node itself counts again
	check(40.1, "a.1 alive conflict=false; ")
	tb.markAlive(Meta{NodeID: "a", BootID: "2", BootSeq: 10}, "y", at(40))
	tb.markDown("a.1", at(40))
	if len(tb.boots) != 1 {
		t.Errorf("the old boot is kept: %v", tb.boots)
	}
	tb.markDown("a.2", at(40))
	check(40.1, "a.2 suspect conflict=false; ")
	check(40.5, "a.2 dead conflict=false; ")
	tb.markAlive(Meta{NodeID: "a", BootID: "2", BootSeq: 10, Leaving: true}, "y", at(42))
	check(42, "a.2 alive conflict=false; ")
	tb.markDown("a.2", at(43))
	check(43, "a.2 left conflict=false; ")
	tb.markAlive(Meta{NodeID: "a", BootID: "0", BootSeq: 11}, "z", at(44))
	tb.recordNameClash("a", at(45))
	check(46, "a.0 alive conflict=true; ")
	check(76, "a.0 alive conflict=false; ")
}

// TestMembersAreCached: the cached list is the same as that of a table that has none.
func TestMembersAreCached(t *testing.T) {
	cached := reach.NewCounter(t, "cached lists")
	reach.Check(t, func(rt *rapid.T) {
		tb, now := newTable(Timing(LAN)), time.Unix(1, 0)
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			now = now.Add(rapid.SampledFrom([]time.Duration{0, 1, tb.confirm / 2, tb.confirm, tb.conflict / 2, tb.conflict}).Draw(rt, "pause"))
			m := Meta{NodeID: rapid.SampledFrom([]string{"a", "b"}).Draw(rt, "node"), BootSeq: rapid.Uint64Range(1, 3).Draw(rt, "boot")}
			m.BootID, m.Leaving = fmt.Sprint(m.BootSeq), rapid.IntRange(0, 5).Draw(rt, "leaving") == 0
			switch rapid.IntRange(0, 9).Draw(rt, "told") {
			case 0, 1, 2:
				tb.markAlive(m, "x", now)
			case 3, 4:
				tb.markDown(gossipName(m.NodeID, m.BootID), now)
			case 5:
				tb.recordNameClash(m.NodeID, now)
			}
			cached.CountIf(tb.cached != nil)
			got := tb.listMembers(now)
			tb.cached = nil
			if want := tb.listMembers(now); !reflect.DeepEqual(got, want) {
				rt.Fatalf("given\n%+v, and anew\n%+v", got, want)
			}
		}
	}, cached)
}

func TestDeadMembersAreLimited(t *testing.T) {
	tb := newTable(Timing(LAN))
	for i := range maxDownMembers + 50 {
		id := fmt.Sprintf("n%04d", i)
		tb.markAlive(Meta{NodeID: id, BootID: "b"}, "x", at(float64(i)))
		tb.markDown(gossipName(id, "b"), at(float64(i)))
	}
	all := tb.listMembers(at(1000))
	if len(all) != maxDownMembers || all[0].NodeID != "n0050" {
		t.Errorf("%d members, the first is %s", len(all), all[0].NodeID)
	}
}

func TestLogLevelsAndLimit(t *testing.T) {
	for line, want := range map[string]string{
		"[DEBUG] memberlist: a b\n": "DEBUG gossip: a b",
		"[INFO] memberlist: a":      "INFO gossip: a",
		"[WARN] memberlist: a":      "WARN gossip: a",
		"[ERR] memberlist: a":       "ERROR gossip: a",
		"[ERROR] memberlist: a":     "ERROR gossip: a",
		"[WARN] memberlist: Got ping for unexpected node n1.b1 from=10.0.0.1:7400":                        "DEBUG gossip: Got ping for unexpected node n1.b1 from=10.0.0.1:7400",
		"[ERR] memberlist: Failed to read remote state: EOF from=10.0.0.1:7400":                           "DEBUG gossip: Failed to read remote state: EOF from=10.0.0.1:7400",
		"[ERR] memberlist: Failed to read remote state: bad from=10.0.0.1:7400":                           "ERROR gossip: Failed to read remote state: bad from=10.0.0.1:7400",
		"[ERR] memberlist: Push/Pull with n2 failed: dial tcp 10.0.0.1:7400: connect: connection refused": "DEBUG gossip: Push/Pull with n2 failed: dial tcp 10.0.0.1:7400: connect: connection refused",
		"Err: Could not set the deadline":                                                                 "INFO gossip: Err: Could not set the deadline",
	} {
		level, text := parseLogLine(line)
		if got := level.String() + " " + text; got != want {
			t.Errorf("%q became %q", line, got)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		l := newMemberlistLogger(slog.New(slog.NewTextHandler(&out, nil)))
		for range 3 * maxLinesPerWindow {
			l.Printf("[ERR] memberlist: flood")
			l.Printf("[DEBUG] memberlist: not wanted")
		}
		time.Sleep(logWindow)
		l.Printf("[ERR] memberlist: after")
		if n := strings.Count(out.String(), "flood"); n != maxLinesPerWindow {
			t.Errorf("%d lines of the flood passed", n)
		}
		if !strings.Contains(out.String(), "lines=100") || !strings.Contains(out.String(), "after") {
			t.Errorf("log:\n%s", out.String())
		}
	})
}

func TestProfiles(t *testing.T) {
	for _, p := range []Profile{LAN, Fast, WAN} {
		tm := Timing(p)
		if got, err := ParseProfile(string(p)); got != p || err != nil {
			t.Errorf("%s: %v %v", p, got, err)
		}
		if tm.ProbeTimeout >= tm.ProbeInterval || tm.Conflict < tm.Detect || tm.Confirm < 2*tm.GossipInterval {
			t.Errorf("%s: %+v", p, tm)
		}
	}
	if p, err := ParseProfile(""); p != DefaultProfile || err != nil {
		t.Errorf("the empty profile is %q, %v", p, err)
	}
}
