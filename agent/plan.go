package agent

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// phase is the state of a life on this node.
type phase int

const (
	starting phase = iota // it is not up yet
	up
	ended
)

func (p phase) String() string { return [...]string{"starting", "up", "ended"}[p] }

// life is a run of a child on this node, or a run that is reported as ended because it never was
// here.
type life struct {
	epoch tree.Epoch
	phase phase
	pid   int
	// stopping: Processes.Stop was called.
	stopping bool
	// asked: it has ended because somebody called Stop. That may have been the node, when it ends.
	// left: it went into the background.
	asked, left bool
	// exclusive: it may run only while the node has a lease. fenced: it was stopped because the
	// lease has expired.
	exclusive, fenced bool
	// function: it runs a function of this program, and no process.
	function bool
	// confirm: it is not up as soon as it is spawned, so Spawned is reported too.
	confirm bool
	// underWay: burst counts its start.
	underWay bool
	// exit is the event that reports its end, and seq the number of this event.
	exit tree.ChildEvent
	seq  uint64
	// pending: exit is not acknowledged yet.
	pending bool
	endedAt time.Time
	// unknown: it did not run here.
	unknown bool
	local   localRestarts
	// exitSent: exit was sent, so the leader may have answered it.
	exitSent bool
}

// order says what the leader wants for one life.
type order struct {
	epoch tree.Epoch
	halt  bool
	// due is when the back-off of an order to run is over. It counts from the first time that the
	// order has arrived.
	due time.Time
	// answered: an exit was reported after the order had last arrived.
	answered bool

	program   *tree.Program
	reason    string
	attempt   int
	instance  string // SELFWARE_INSTANCE
	exclusive bool
	// generation is for the fencing token, with the epoch.
	generation uint64
	// local is the budget for restarts without a leader. since is when it has first arrived.
	local *tree.LocalBudget
	since time.Time
	// secrets are the values of the secrets that program names, by their names. awaits: they have not
	// come. renews: they have come since the life began, which may want to know.
	secrets        map[string][]byte
	awaits, renews bool
	// exits are the exit rules of the child. The leader applies them, never the node.
	exits *tree.ExitRules
	// reloads: a change of watched files is a reason to reload, and not to restart.
	reloads bool
	digest  uint64 // see held.go
	// awaited: its start is reported at once, also in a burst.
	awaited bool
}

// child is what the agent knows about one path. Lives and orders are sorted by epoch. Mostly there
// is one of each.
type child struct {
	path   string
	orders []order
	lives  []life
	// last is the highest epoch among all lives that were here.
	last tree.Epoch
}

func (c *child) order(e tree.Epoch) *order {
	i, ok := slices.BinarySearchFunc(c.orders, e, func(o order, e tree.Epoch) int { return cmp.Compare(o.epoch, e) })
	if !ok {
		return nil
	}
	return &c.orders[i]
}

func (c *child) life(e tree.Epoch) *life {
	i, ok := slices.BinarySearchFunc(c.lives, e, func(l life, e tree.Epoch) int { return cmp.Compare(l.epoch, e) })
	if !ok {
		return nil
	}
	return &c.lives[i]
}

// newest returns the highest epoch in the orders, 0 if there is none. Epochs only grow, so only
// this one counts.
func (c *child) newest() tree.Epoch {
	if len(c.orders) == 0 {
		return 0
	}
	return c.orders[len(c.orders)-1].epoch
}

func (c *child) empty() bool { return len(c.orders) == 0 && len(c.lives) == 0 }

// verb is the kind of an action.
type verb int

const (
	doStart         verb = iota // start the life
	doRestart                   // start another process of the life, without a leader
	doStop                      // stop the life
	doFence                     // stop the life because the lease has expired
	doReport                    // report the exit of a life again
	doReportUnknown             // report an exit for a life that is not known here
	doRenew                     // give the life new secrets
	doForget                    // remove a life that has ended
)

func (v verb) String() string {
	return [...]string{"start", "start again", "stop", "fence", "report", "disown", "renew", "forget"}[v]
}

// action is something to do for a life, and the reason.
type action struct {
	verb  verb
	epoch tree.Epoch
	why   string
}

func (a action) String() string { return fmt.Sprintf("%v %v: %s", a.verb, a.epoch, a.why) }

// plan compares the lives of one path with its orders, and returns what to do. wake is when to call
// it again, if an order only has to wait; zero: when something changes.
//
// settled tells that all orders are known. Then a life that no order names must stop. Exclusive
// lives start only while the lease is held, and stop when it has expired.
func plan(c *child, settled bool, lease leaseState, now time.Time) (acts []action, wake time.Time) {
	alive := false
	for i := range c.lives {
		l := &c.lives[i]
		if l.phase == ended {
			acts = append(acts, planEnded(l, c.order(l.epoch))...)
			continue
		}
		alive = true
		switch why := c.unwanted(l.epoch, settled); {
		case l.stopping:
		case why != "":
			acts = append(acts, action{doStop, l.epoch, why})
		case l.exclusive && lease == leaseExpired:
			acts = append(acts, action{doFence, l.epoch, "the node's lease runs out"})
		case c.renews(l.epoch):
			acts = append(acts, action{doRenew, l.epoch, "its secrets have come again"})
		}
	}
	for i := range c.orders {
		o := &c.orders[i]
		if c.life(o.epoch) != nil {
			continue
		}
		switch {
		case o.halt || o.epoch <= c.last || o.epoch < c.newest():
			acts = append(acts, action{doReportUnknown, o.epoch, c.whyUnknown(o)})
		case alive:
			// It starts when the other life has ended.
		case o.exclusive && lease != leaseHeld:
			// It starts when the lease is granted.
		case o.awaits:
			// It starts when its secrets have come.
		case now.Before(o.due):
			wake = o.due
		default:
			acts = append(acts, action{doStart, o.epoch, "ordered"})
		}
	}
	return acts, wake
}

// planEnded returns what to do for a life that has ended. o is its order, if there is one.
func planEnded(l *life, o *order) []action {
	switch {
	case o == nil && !l.pending:
		return []action{{doForget, l.epoch, "ended, acknowledged and not ordered"}}
	case o != nil && !o.answered && !l.pending:
		return []action{{doReport, l.epoch, "ordered again after its end"}}
	}
	return nil
}

// unwanted returns why a running life must stop, or "".
func (c *child) unwanted(e tree.Epoch, settled bool) string {
	o := c.order(e)
	switch {
	case o != nil && o.halt:
		return "ordered to stop"
	case c.newest() > e:
		return "replaced by " + c.newest().String()
	case o == nil && settled:
		return "no order names it"
	}
	return ""
}

// renews tells whether secrets have come for a running life.
func (c *child) renews(e tree.Epoch) bool {
	o := c.order(e)
	return o != nil && o.renews
}

// whyUnknown returns the reason to report an exit for a life that is not known here. It must not
// run, or it cannot start any more, because epochs only grow.
func (c *child) whyUnknown(o *order) string {
	switch after := max(c.last, c.newest()); {
	case o.epoch == c.last:
		return "has already ended here"
	case o.epoch < after:
		return "was not running; " + after.String() + " came after it here"
	}
	return "was not running"
}
