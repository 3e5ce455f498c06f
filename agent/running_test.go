package agent

import (
	"testing"
	"time"

	"github.com/selfware/selfware/link"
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
	a.opt = findOptional(f, nil)
	index := uint64(0)
	tell := func(orders ...link.Order) {
		index++
		a.applyOrders(&link.Down{Full: true, Orders: orders}, logPosition{1, index})
		a.reconcile()
		a.freeUnneededResources()
	}
	order := func(action tree.Action, grace time.Duration) link.Order {
		return link.Order{Order: tree.Order{Ref: tree.Ref{Path: "shop/db", Epoch: 7}, Action: action, Program: &tree.Program{Argv: []string{"db"}, Grace: grace}}}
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
