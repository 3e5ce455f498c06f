package simulate

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// host is a node: its agent and its processes.
type host struct {
	w    *world
	id   string
	off  int // number of faults that keep its power off
	boot int // number of its start
	// linked: it has a session with the present leader. unlinkedSince is when the last one
	// ended, asked when it had last renewed its lease before that.
	linked               bool
	unlinkedSince, asked time.Duration

	procs       map[string]*process
	orders      map[string]tree.Order
	budgetSince map[string]time.Duration // when it received the restart budget of an order
	// last is the highest epoch that was started or answered here, by path; lives has those
	// that were started.
	last    map[string]tree.Epoch
	lives   map[string]*localRestarts
	outbox  []tree.ChildEvent // not committed yet
	session int               // number of the last one
}

// process is a running process.
type process struct {
	path      string
	epoch     tree.Epoch
	exclusive bool
	job       bool
}

func newHost(w *world, id string) *host {
	h := &host{w: w, id: id, boot: 1}
	h.forget()
	return h
}

// forget resets what the agent knows, as a loss of power does.
func (h *host) forget() {
	h.procs, h.orders = make(map[string]*process), make(map[string]tree.Order)
	h.budgetSince, h.lives = make(map[string]time.Duration), make(map[string]*localRestarts)
	h.last, h.outbox = make(map[string]tree.Epoch), nil
}

func (h *host) on() bool { return h.off == 0 }

// hello describes the node and the runs that it holds.
func (h *host) hello() *fsm.NodeUp {
	up := &fsm.NodeUp{Node: h.node()}
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		up.Lives = append(up.Lives, tree.Ref{Path: path, Epoch: h.procs[path].epoch})
	}
	return up
}

// losePower ends all processes.
func (h *host) losePower(fault int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		h.end(h.procs[path], fault)
	}
	h.forget()
}

// disconnect ends the session. Without a new one the lease expires, and the exclusive children
// stop.
func (h *host) disconnect(fault int) {
	h.linked, h.unlinkedSince, h.asked = false, h.w.now, h.w.now-h.w.delays.Asked
	if h.on() {
		h.w.blame[h.id] = fault
	}
	unlinkedSince := h.unlinkedSince
	h.w.at(max(h.w.now, h.asked+h.w.times.Soft), func() {
		if !h.linked && h.unlinkedSince == unlinkedSince && h.on() {
			h.fence(fault)
		}
	})
	h.w.after(h.w.times.Alone, h.restartLocally)
}

// fence stops the processes that need a lease.
func (h *host) fence(fault int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if p := h.procs[path]; p.exclusive {
			h.w.blame[path] = fault
			h.end(p, fault)
			h.w.say(Event{Kind: KindNode, Node: h.id, Path: path, Text: path + " ends on " + h.id + ": its lease has expired"})
			h.report(tree.ChildEvent{Path: path, Epoch: p.epoch, Type: tree.EventFenced})
		}
	}
}

// leased: exclusive children may start.
func (h *host) leased() bool { return h.linked || h.w.now < h.asked+h.w.times.Soft }

// settle handles the complete list of orders: what is not in it must not run.
func (h *host) settle(orders []tree.Order) {
	named := make(map[string]bool)
	for _, o := range orders {
		named[o.Path] = true
	}
	maps.DeleteFunc(h.orders, func(path string, _ tree.Order) bool { return !named[path] })
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if !named[path] {
			h.end(h.procs[path], h.w.blamed(path))
		}
	}
	for _, o := range orders {
		h.obey(o)
	}
}

// drop withdraws an order.
func (h *host) drop(ref tree.Ref) {
	if h.orders[ref.Path].Epoch == ref.Epoch {
		delete(h.orders, ref.Path)
	}
	if p := h.procs[ref.Path]; p != nil && p.epoch == ref.Epoch {
		h.end(p, h.w.blamed(ref.Path))
	}
}

// obey carries out an order, now or after its back-off.
func (h *host) obey(o tree.Order) {
	h.noteBudget(o)
	h.orders[o.Path] = o
	p := h.procs[o.Path]
	if p != nil && (p.epoch != o.Epoch || o.Action == tree.Halt) {
		h.end(p, h.w.blamed(o.Path))
		h.stopped(p.path, p.epoch)
		p = nil
	} else if o.Action == tree.Halt && h.last[o.Path] < o.Epoch {
		h.stopped(o.Path, o.Epoch) // it never began here
	}
	if o.Action == tree.Halt || p != nil {
		return
	}
	wait := time.Duration(0)
	if h.w.lead != nil {
		wait = max(0, o.NotBefore-h.w.lead.clock())
	}
	h.w.after(wait, func() { h.start(o) })
}

func (h *host) stopped(path string, epoch tree.Epoch) {
	h.last[path] = max(h.last[path], epoch)
	h.report(tree.ChildEvent{
		Path: path, Epoch: epoch, Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGTERM", Ordered: true,
	})
}

// start starts the process of an order, if the order is still valid.
func (h *host) start(o tree.Order) {
	now, ok := h.orders[o.Path]
	if !ok || !h.on() || now.Epoch != o.Epoch || now.Action != tree.Run || h.last[o.Path] >= o.Epoch {
		return
	}
	h.last[o.Path] = o.Epoch
	if o.Exclusive && !h.leased() {
		h.report(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventFenced})
		return
	}
	h.lives[o.Path] = &localRestarts{epoch: o.Epoch}
	h.run(o)
}

// run starts a process.
func (h *host) run(o tree.Order) {
	p := &process{path: o.Path, epoch: o.Epoch, exclusive: o.Exclusive}
	h.procs[o.Path] = p
	h.w.stirred = true
	h.w.ledger.begin(h.w.now, h, p)
	h.finishJob(p)
	h.report(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventSpawned})
	h.w.after(o.Program.MinUptime, func() {
		if h.procs[p.path] == p {
			h.report(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted})
			h.w.crashAgain(h, p)
		}
	})
}

// end ends a process because of a fault.
func (h *host) end(p *process, fault int) {
	delete(h.procs, p.path)
	h.w.stirred = true
	h.w.ledger.end(h.w.now, p, fault)
}

// report sends an event to the leader, now or when there is one.
func (h *host) report(ev tree.ChildEvent) {
	if l := h.lives[ev.Path]; l != nil && l.epoch == ev.Epoch {
		ev.Restarts = l.count
	}
	h.outbox = append(h.outbox, ev)
	if lead := h.w.lead; lead != nil && lead.near(h) {
		h.w.after(0, lead.proposeNext) // with all else that happens at this moment
	}
}

// acknowledge removes the first n reported events, which have been committed, if the session is
// still the same.
func (h *host) acknowledge(n, session int) {
	if h.linked && h.session == session {
		h.outbox = h.outbox[n:]
	}
}

// strike crashes the children on this node that match a fault, and returns their number.
func (h *host) strike(i int, f spec.Fault) (hit int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if f.Hits(path) {
			h.w.crashes[path] = &crashes{fault: i, left: f.Times, every: f.Every}
			h.crash(h.procs[path])
			hit++
		}
	}
	return hit
}

// crashes are the remaining crashes of a child in a fault.
type crashes struct {
	fault, left int
	every       time.Duration
}

// crash ends a process with a failure.
func (h *host) crash(p *process) {
	c := h.w.crashes[p.path]
	if c.left--; c.left == 0 {
		delete(h.w.crashes, p.path)
	}
	h.w.blame[p.path] = c.fault
	h.end(p, c.fault)
	h.lives[p.path].ended, h.lives[p.path].told = h.w.now, false
	h.report(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
	h.restartLocally()
}

// crashAgain crashes a child that is up again, if its fault has crashes left.
func (w *world) crashAgain(h *host, p *process) {
	c := w.crashes[p.path]
	if c == nil {
		return
	}
	w.after(c.every, func() {
		if h.procs[p.path] == p && w.crashes[p.path] == c {
			h.crash(p)
		}
	})
}

// blamed returns the fault that led to a child's state; -1 if there is none.
func (w *world) blamed(path string) int {
	if i, ok := w.blame[path]; ok {
		return i
	}
	return -1
}
