package agent

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// follower notes what it is told about the child shop/db besides starts and stops.
type follower struct {
	*notes
	grace    time.Duration
	retained bool
}

func (f *follower) SetStop(_ tree.Ref, p *tree.Program) { f.grace = p.Grace }

func (f *follower) Retain(wanted func(string) bool) { f.retained = wanted("shop/db") }

// TestOrdersReachWhatRuns: each brings its grace, and stored descriptors stay for as long as there is one.
func TestOrdersReachWhatRuns(t *testing.T) {
	a, n := still(t)
	f := &follower{notes: n}
	a.cfg.Runner = f
	index := uint64(0)
	tell := func(orders ...link.Order) {
		index++
		a.applyOrders(&link.Down{Full: true, Orders: orders}, logPosition{1, index})
		a.reconcile()
		a.freeUnneededResources()
	}
	order := func(action tree.Action, grace time.Duration) link.Order {
		return link.Order{Path: "shop/db", Epoch: 7, Action: action, Program: &tree.Program{Argv: []string{"db"}, Grace: grace}}
	}
	tell(order(tree.Run, time.Second))
	for _, o := range []link.Order{order(tree.Run, time.Minute), order(tree.Halt, time.Hour)} {
		if tell(o); f.grace != o.Program.Grace || !f.retained {
			t.Errorf("%s: grace %s, retained %v", o.Action, f.grace, f.retained)
		}
	}
	if tell(); f.retained {
		t.Error("retained without an order")
	}
}

// pauseRecorder notes whether a process is paused.
type pauseRecorder struct {
	*notes
	isPaused, hasStarted bool
}

func (r *pauseRecorder) Start(l Launch) error {
	r.isPaused = runnerSpecOf(l).Paused
	return nil
}

// SetPaused ignores the first order, which must reach the process through Start.
func (r *pauseRecorder) SetPaused(_ tree.Ref, paused bool) {
	if r.hasStarted {
		r.isPaused = paused
	}
}

func TestPauseReachesAProcessAtItsStartAndLater(t *testing.T) {
	a, n := still(t)
	r := &pauseRecorder{notes: n}
	a.cfg.Runner = r
	for i, paused := range []bool{true, false, true} {
		o := tree.Order{Path: "shop/db", Epoch: 7, Action: tree.Run, Program: &tree.Program{Argv: []string{"db"}}, Paused: paused}
		a.applyOrders(&link.Down{Full: true, Orders: []link.Order{{Order: o}}}, logPosition{1, uint64(i + 1)})
		if a.reconcile(); r.isPaused != paused {
			t.Errorf("order %d: paused is %v", i, r.isPaused)
		}
		r.hasStarted = true
	}
}
