package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
)

func TestLimitsMoves(t *testing.T) {
	for _, tt := range []struct {
		lost, of int
		want     bool
	}{
		{0, 5, false}, {1, 1, false}, {1, 2, false}, {1, 3, false}, {2, 3, true}, {2, 5, true}, {2, 6, false},
		{3, 8, true}, {3, 9, false}, {7, 20, true}, {6, 20, false}, {34, 100, true}, {33, 100, false},
	} {
		m := massLoss{lost: make(map[string]bool), total: tt.of}
		for i := range tt.lost {
			m.lost[fmt.Sprint(i)] = true
		}
		if got := m.limitsMoves(); got != tt.want {
			t.Errorf("%d of %d lost: %v", tt.lost, tt.of, got)
		}
	}
}

func TestAllowed(t *testing.T) {
	for _, tt := range []struct {
		d    time.Duration
		want int
	}{
		{0, 50}, {time.Second, 100}, {10 * time.Second, 550}, {11 * time.Second, 650}, {20 * time.Second, 1550},
		{30 * time.Second, 3550}, {60 * time.Second, 31550}, {100 * time.Hour, 1_000_000_000},
	} {
		if got := movesAllowedWithin(tt.d); got < tt.want || tt.d < time.Hour && got != tt.want {
			t.Errorf("%v: %d, want %d", tt.d, got, tt.want)
		}
	}
}

// lose ends a node's part.
func (s *state) lose(id string) {
	s.T.Helper()
	s.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Boot: "b1", Reason: "silent"}})
}

// many is a cluster of small nodes and a tree spread over them.
func many(t *testing.T, nodes, children int) *state {
	s := newState(t)
	for i := range nodes {
		name := fmt.Sprint("n", i)
		s.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{
			ID: name, Name: name, Boot: "b1", BootSeq: 1, CPU: 1 << 30, Memory: 1 << 50,
		}}})
	}
	ids := make([]string, children)
	for i := range ids {
		ids[i] = fmt.Sprint("c", i)
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: statetest.Shop(ids...)})
	for range children/maxAssigns + 1 {
		if cmds := s.next(inputs{}); len(cmds) > 0 {
			s.Apply(cmds...)
		}
	}
	return s
}

// TestRateLimitedMoves: after the loss of many nodes their children move at the limited rate,
// all of them within a known time. A new tree does not wait behind them. The reasons mention
// the limit.
func TestRateLimitedMoves(t *testing.T) {
	s := many(t, 6, 1200)
	s.Clock = time.Hour
	s.lose("n0")
	s.lose("n1")
	s.lose("n2")
	var b moveLimiter
	moved, began := 0, s.Clock
	for s.Clock < began+lossWindow {
		var cmds []fsm.Command
		s.M.View(func(v fsm.View) {
			p := b.currentLimit(recentLosses(v, s.Clock), s.Clock)
			cmds = NewDecider(TimesOf("")).dueCommands(v, inputs{now: s.Clock, moveLimit: p})
			b.moved += p.countMoves(v, cmds)
			if waits := len(v.Pending(9999)) > 0; waits != (Paced(v) != "") {
				t.Errorf("at %v: waiting %v, and it says %q", s.Clock-began, waits, Paced(v))
			}
		})
		if len(cmds) > 0 {
			if why := cmds[0].Assign[0].Why; !strings.HasPrefix(why, "moves are rate-limited: 3 of 6 nodes lost within 1m0s; ") {
				t.Fatalf("why: %s", why)
			}
			for _, a := range cmds[0].Assign {
				moved += boolToInt(strings.HasPrefix(a.Path, "shop/"))
			}
			s.Apply(cmds...)
		}
		if moved > movesAllowedWithin(s.Clock-began) {
			t.Fatalf("%d moves within %v", moved, s.Clock-began)
		}
		if moved == 600 {
			break
		}
		if s.Clock == began+time.Second { // in the middle of it
			s.M.View(func(v fsm.View) {
				r, ok := Explain(v, v.Pending(1)[0].Path)
				if !ok || !strings.HasPrefix(r.Why, "moves are rate-limited: 3 of 6 nodes") {
					t.Errorf("explained: %v, %+v", ok, r)
				}
			})
			other := statetest.Shop("a", "b")
			other.Name = "other"
			s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: other})
			s.M.View(func(v fsm.View) {
				in := inputs{now: s.Clock, moveLimit: moveLimit{massLoss: recentLosses(v, s.Clock), on: true}}
				if got := new(Decider).assignWaitingRuns(v, in); len(got) != 2 || !strings.HasPrefix(got[0].Path, "other/") {
					t.Errorf("a new tree waits behind the rate-limited moves: %d placed", len(got))
				}
			})
		}
		s.Clock += 100 * time.Millisecond
	}
	if took := s.Clock - began; moved < 600 || took < 5*time.Second || took > 12*time.Second {
		t.Errorf("%d of 600 moved within %v", moved, took)
	}
}

// TestRateLimitProperties: whatever is lost and comes back, moves are never limited after the
// loss of a single node, none waits longer than lossWindow after the last loss, and while they
// are limited there are never more than allowed.
func TestRateLimitProperties(t *testing.T) {
	moves := reach.NewCounter(t, "moves under the limit")
	reach.Check(t, func(rt *rapid.T) {
		nodes := rapid.IntRange(2, 30).Draw(rt, "nodes")
		lostAt := make(map[int]time.Duration)
		var b moveLimiter
		var began, last time.Duration
		moved := 0
		for now := time.Duration(0); now < 5*time.Minute; now += time.Duration(rapid.IntRange(1, 20_000).Draw(rt, "step")) * time.Millisecond {
			for range rapid.IntRange(0, 3).Draw(rt, "events") {
				n := rapid.IntRange(0, nodes-1).Draw(rt, "node")
				if _, down := lostAt[n]; down {
					delete(lostAt, n)
				} else {
					lostAt[n], last = now, now
				}
			}
			m := massLoss{lost: make(map[string]bool), total: nodes - len(lostAt)}
			for n, at := range lostAt {
				if now-at < lossWindow {
					m.lost[fmt.Sprint(n)] = true
					m.total++
				}
			}
			was := b.on
			p := b.currentLimit(m, now)
			switch {
			case p.on && len(m.lost) < 2:
				rt.Fatalf("limited after the loss of %d", len(m.lost))
			case p.on && now >= last+lossWindow:
				rt.Fatalf("limited %v after the last loss", now-last)
			case !p.on:
				continue
			}
			if !was {
				began, moved = now, 0
			}
			n := rapid.IntRange(0, p.room).Draw(rt, "moves")
			b.moved += n
			moves.Add(n)
			if moved += n; moved > movesAllowedWithin(now-began) {
				rt.Fatalf("%d moves within %v", moved, now-began)
			}
		}
	}, moves)
}
