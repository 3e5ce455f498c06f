package agent

import (
	"cmp"
	"container/heap"
	"slices"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

const (
	// maxOrders is how many orders a node may have.
	maxOrders = 1 << 18
	// maxRemembered is how many paths without orders and lives are kept, for the last epoch that
	// they had here.
	maxRemembered = 1 << 14
)

// entry is a child in the table.
type entry struct {
	child
	queued  bool      // it is in dirty
	idle    bool      // it is in idle
	blocked bool      // it is in Agent.blocked
	wake    time.Time // zero: it is not in wakes
	slot    int       // its index in wakes
}

// table has the orders and lives of the node, by path. It never reads the clock.
type table struct {
	children map[string]*entry
	orders   int
	dirty    []*entry // have to be planned, in this order
	wakes    wakeHeap
	idle     []*entry // have neither orders nor lives, oldest first
}

func newTable() *table { return &table{children: make(map[string]*entry)} }

func (t *table) get(path string) *entry {
	e := t.children[path]
	if e == nil {
		e = &entry{child: child{path: path}}
		t.children[path] = e
	}
	return e
}

// touch adds e to those that have to be planned.
func (t *table) touch(e *entry) {
	if !e.queued {
		e.queued = true
		t.dirty = append(t.dirty, e)
	}
}

// next removes and returns the first entry to plan, nil if there is none.
func (t *table) next() *entry {
	if len(t.dirty) == 0 {
		t.dirty = nil
		return nil
	}
	e := t.dirty[0]
	t.dirty[0] = nil
	t.dirty = t.dirty[1:]
	e.queued = false
	return e
}

// put adds or replaces an order. Its back-off goes on, and the exit of its life still counts.
func (t *table) put(in link.Order, now time.Time) {
	e := t.get(in.Path)
	due := now.Add(max(0, in.Delay))
	o := e.order(in.Epoch)
	if o == nil {
		i, _ := slices.BinarySearchFunc(e.child.orders, in.Epoch, func(o order, at tree.Epoch) int { return cmp.Compare(o.epoch, at) })
		e.child.orders = slices.Insert(e.child.orders, i, order{epoch: in.Epoch, due: due})
		o = &e.child.orders[i]
		t.orders++
	}
	if due.Before(o.due) {
		o.due = due
	}
	o.halt, o.program, o.reason, o.attempt = in.Action == tree.Halt, in.Program, in.StartReason, in.Attempt
	o.exclusive, o.generation, o.instance, o.exits = in.Exclusive, in.Generation, in.Instance, in.Exits
	o.reloads, o.digest = in.Reloads, in.Digest
	o.awaited = awaited(&in)
	if !same(o.local, in.Local) {
		o.local, o.since = in.Local, now
	}
	// An exit that is not acknowledged yet answers this order too.
	l := e.life(in.Epoch)
	if l != nil {
		l.exclusive = in.Exclusive
	}
	o.answered = l != nil && l.phase == ended && l.pending
	t.touch(e)
}

// same tells whether two budgets are equal.
func same(a, b *tree.LocalBudget) bool {
	return a == b || a != nil && b != nil && *a == *b
}

// drop removes an order.
func (t *table) drop(ref tree.Ref) {
	e := t.children[ref.Path]
	if e == nil {
		return
	}
	n := len(e.child.orders)
	e.child.orders = slices.DeleteFunc(e.child.orders, func(o order) bool { return o.epoch == ref.Epoch })
	t.orders -= n - len(e.child.orders)
	t.touch(e)
}

// replace replaces all orders but the kept ones.
func (t *table) replace(orders []link.Order, now time.Time, kept ...tree.Ref) {
	named := make(map[tree.Ref]bool, len(orders)+len(kept))
	for _, ref := range kept {
		named[ref] = true
	}
	for _, o := range orders {
		named[o.Ref] = true
		t.put(o, now)
	}
	for _, e := range t.children {
		e.child.orders = slices.DeleteFunc(e.child.orders, func(o order) bool {
			return !named[tree.Ref{Path: e.path, Epoch: o.epoch}]
		})
	}
	t.orders = len(named)
	t.touchAll()
}

// touchAll adds all children to those that have to be planned, sorted by path.
func (t *table) touchAll() {
	all := make([]*entry, 0, len(t.children))
	for _, e := range t.children {
		if !e.queued {
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b *entry) int { return cmp.Compare(a.path, b.path) })
	for _, e := range all {
		t.touch(e)
	}
}

// begin adds a life, unless it is there already.
func (t *table) begin(e *entry, epoch tree.Epoch) *life {
	if l := e.life(epoch); l != nil {
		return l
	}
	i, _ := slices.BinarySearchFunc(e.lives, epoch, func(l life, at tree.Epoch) int { return cmp.Compare(l.epoch, at) })
	e.lives = slices.Insert(e.lives, i, life{epoch: epoch, confirm: true})
	e.last = max(e.last, epoch)
	return &e.lives[i]
}

// forget removes a life that has ended.
func (t *table) forget(e *entry, epoch tree.Epoch) {
	e.lives = slices.DeleteFunc(e.lives, func(l life) bool { return l.epoch == epoch && l.phase == ended })
}

// retire adds e to idle if it has no orders and no lives, and removes the oldest ones from the
// table.
func (t *table) retire(e *entry) {
	if !e.empty() || e.idle {
		return
	}
	e.idle = true
	t.idle = append(t.idle, e)
	for len(t.idle) > maxRemembered {
		old := t.idle[0]
		t.idle[0] = nil
		t.idle = t.idle[1:]
		old.idle = false
		if old.empty() && !old.queued && !old.blocked {
			delete(t.children, old.path)
		}
	}
}

// inventory returns the lives that run here, sorted by path, and those whose end is not
// acknowledged. The leader must know these when it gets their end, or it would not count it.
func (t *table) inventory() []link.Life {
	var lives []link.Life
	for _, e := range t.children {
		for _, l := range e.lives {
			if l.phase != ended || l.pending {
				ref := tree.Ref{Path: e.path, Epoch: l.epoch}
				lives = append(lives, link.Life{Ref: ref, PID: l.pid, Up: l.phase == up})
			}
		}
	}
	slices.SortFunc(lives, func(a, b link.Life) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Epoch, b.Epoch))
	})
	return lives
}

// setWake makes wakeDue touch e at a time. Zero cancels that.
func (t *table) setWake(e *entry, at time.Time) {
	switch {
	case e.wake.Equal(at):
	case e.wake.IsZero():
		e.wake = at
		heap.Push(&t.wakes, e)
	case at.IsZero():
		heap.Remove(&t.wakes, e.slot)
		e.wake = at
	default:
		e.wake = at
		heap.Fix(&t.wakes, e.slot)
	}
}

// wakeAt returns the next time at which something is due; zero: never.
func (t *table) wakeAt() time.Time {
	if len(t.wakes) == 0 {
		return time.Time{}
	}
	return t.wakes[0].wake
}

// wakeDue touches the entries that are due.
func (t *table) wakeDue(now time.Time) {
	for len(t.wakes) > 0 && !t.wakes[0].wake.After(now) {
		e := heap.Pop(&t.wakes).(*entry)
		e.wake = time.Time{}
		t.touch(e)
	}
}

// wakeHeap is a container/heap, sorted by time. Each entry has its index.
type wakeHeap []*entry

func (h wakeHeap) Len() int           { return len(h) }
func (h wakeHeap) Less(i, j int) bool { return h[i].wake.Before(h[j].wake) }
func (h wakeHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].slot, h[j].slot = i, j
}
func (h *wakeHeap) Push(x any) {
	e := x.(*entry)
	e.slot = len(*h)
	*h = append(*h, e)
}
func (h *wakeHeap) Pop() any {
	old := *h
	e := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return e
}
