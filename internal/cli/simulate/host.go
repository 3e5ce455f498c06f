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
	boot int // number of the node's current start
	// hasSession is true if the node has a session with the current leader. sessionEndedAt is when its
	// last session ended. leaseRenewedAt is when it last renewed its lease before that.
	hasSession                     bool
	sessionEndedAt, leaseRenewedAt time.Duration

	procs       map[string]*process
	orders      map[string]tree.Order
	budgetSince map[string]time.Duration // when the node received the local restart limit of an order
	// lastEpoch is the highest epoch that was started or answered on this node, by path. lives holds the
	// runs that were started.
	lastEpoch map[string]tree.Epoch
	lives     map[string]*localRestarts
	outbox    []tree.ChildEvent // not committed yet
	session   int               // number of the last session
	// withdrawn has the last run of each path that was stopped because its order was withdrawn.
	withdrawn map[string]tree.Epoch
}

// process is a running process.
type process struct {
	path      string
	epoch     tree.Epoch
	exclusive bool
	job       bool
	extra     bool // it was started as an extra instance
	standIn   bool // it was started as a stand-in, which is an extra instance too
	// killDelay, if set, is how long the process ignores an order to stop.
	killDelay time.Duration
}

func newHost(w *world, id string) *host {
	h := &host{w: w, id: id, boot: 1}
	h.resetAgentState()
	return h
}

// resetAgentState clears what the agent knows, as a loss of power does.
func (h *host) resetAgentState() {
	h.procs, h.orders = make(map[string]*process), make(map[string]tree.Order)
	h.budgetSince, h.lives = make(map[string]time.Duration), make(map[string]*localRestarts)
	h.lastEpoch, h.outbox = make(map[string]tree.Epoch), nil
	h.withdrawn = make(map[string]tree.Epoch)
}

func (h *host) hasPower() bool { return h.off == 0 }

// nodeUpCommand describes the node and the runs that it holds.
func (h *host) nodeUpCommand() *fsm.NodeUp {
	up := &fsm.NodeUp{Node: h.nodeDescription()}
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		up.Lives = append(up.Lives, tree.Ref{Path: path, Epoch: h.procs[path].epoch})
	}
	return up
}

// losePower ends all processes.
func (h *host) losePower(fault int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		h.endProcess(h.procs[path], fault)
	}
	h.resetAgentState()
}

// disconnect ends the session. Unless a new session begins, the lease expires and the exclusive children
// stop.
func (h *host) disconnect(fault int) {
	h.hasSession = false
	h.sessionEndedAt = h.w.now
	h.leaseRenewedAt = h.w.now - h.w.delays.Asked
	if h.hasPower() {
		h.w.blame[h.id] = fault
	}
	unlinkedSince := h.sessionEndedAt
	h.w.scheduleAt(max(h.w.now, h.leaseRenewedAt+h.w.times.Soft), func() {
		if !h.hasSession && h.sessionEndedAt == unlinkedSince && h.hasPower() {
			h.fenceExclusiveProcesses(fault)
		}
	})
	h.w.scheduleAfter(h.w.times.Alone, h.restartAllLocally)
}

// fenceExclusiveProcesses stops the processes that need a lease.
func (h *host) fenceExclusiveProcesses(fault int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if p := h.procs[path]; p.exclusive {
			h.w.blame[path] = fault
			h.endProcess(p, fault)
			h.w.addEvent(Event{Kind: KindNode, Node: h.id, Path: path, Text: path + " ends on " + h.id + ": its lease has expired"})
			h.reportEvent(tree.ChildEvent{Path: path, Epoch: p.epoch, Type: tree.EventFenced})
		}
	}
}

// hasLease reports whether exclusive children may start on the node.
func (h *host) hasLease() bool { return h.hasSession || h.w.now < h.leaseRenewedAt+h.w.times.Soft }

// applyAllOrders handles the complete list of orders. It stops every process that has no order in the
// list.
func (h *host) applyAllOrders(orders []tree.Order) {
	named := make(map[string]bool)
	for _, o := range orders {
		named[o.Path] = true
	}
	maps.DeleteFunc(h.orders, func(path string, _ tree.Order) bool { return !named[path] })
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if !named[path] {
			h.endProcess(h.procs[path], h.w.faultBlamedFor(path))
		}
	}
	for _, o := range orders {
		h.applyOrder(o)
	}
}

// dropOrder withdraws an order and stops its process.
func (h *host) dropOrder(ref tree.Ref) {
	if h.orders[ref.Path].Epoch == ref.Epoch {
		delete(h.orders, ref.Path)
	}
	if p := h.procs[ref.Path]; p != nil && p.epoch == ref.Epoch {
		h.endProcess(p, h.w.faultBlamedFor(ref.Path))
		h.withdrawn[ref.Path] = ref.Epoch
	}
}

// applyOrder carries out an order, now or after its back-off.
func (h *host) applyOrder(o tree.Order) {
	h.recordBudgetTime(o)
	h.orders[o.Path] = o
	p := h.procs[o.Path]
	if p != nil && p.killDelay > 0 && p.epoch == o.Epoch && o.Action == tree.Halt {
		h.killAfterDelay(p)
		return
	}
	if p != nil && (p.epoch != o.Epoch || o.Action == tree.Halt) {
		h.endProcess(p, h.w.faultBlamedFor(o.Path))
		h.reportStopped(p.path, p.epoch)
		p = nil
	} else if o.Action == tree.Halt && h.lastEpoch[o.Path] < o.Epoch {
		h.reportStopped(o.Path, o.Epoch) // it never began here
	} else if h.withdrawn[o.Path] == o.Epoch {
		delete(h.withdrawn, o.Path)
		h.reportStopped(o.Path, o.Epoch)
	}
	if o.Action == tree.Halt || p != nil {
		return
	}
	wait := time.Duration(0)
	if h.w.lead != nil {
		wait = max(0, o.NotBefore-h.w.lead.clusterTime())
	}
	h.w.scheduleAfter(wait, func() { h.startIfStillOrdered(o) })
}

func (h *host) killAfterDelay(p *process) {
	h.w.scheduleAfter(p.killDelay, func() {
		if h.procs[p.path] == p {
			h.endProcess(p, h.w.faultBlamedFor(p.path))
			h.reportStopped(p.path, p.epoch)
		}
	})
}

func (h *host) reportStopped(path string, epoch tree.Epoch) {
	h.lastEpoch[path] = max(h.lastEpoch[path], epoch)
	h.reportEvent(tree.ChildEvent{
		Path: path, Epoch: epoch, Type: tree.EventExited, Reason: tree.ExitKilled, Signal: "SIGTERM", Ordered: true,
	})
}

// startIfStillOrdered starts the process of an order, if the order is still valid.
func (h *host) startIfStillOrdered(o tree.Order) {
	now, ok := h.orders[o.Path]
	if !ok || !h.hasPower() || now.Epoch != o.Epoch || now.Action != tree.Run || h.lastEpoch[o.Path] >= o.Epoch {
		return
	}
	h.lastEpoch[o.Path] = o.Epoch
	if o.Exclusive && !h.hasLease() {
		h.reportEvent(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventFenced})
		return
	}
	h.lives[o.Path] = &localRestarts{epoch: o.Epoch}
	h.startProcess(o)
}

func (h *host) startProcess(o tree.Order) {
	status := h.w.statusOf(o.Path)
	p := &process{path: o.Path, epoch: o.Epoch, exclusive: o.Exclusive, extra: status.Extra, standIn: status.StandIn}
	h.procs[o.Path] = p
	h.w.clientsStale = true
	h.w.ledger.recordStart(h.w.now, h, p)
	h.scheduleJobExit(p)
	h.reportEvent(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventSpawned})
	h.w.runProgram(h, p, o)
}

// runHealthyProgram simulates a program that is up after its min_uptime, and runs until a fault ends it.
func runHealthyProgram(h *host, p *process, o tree.Order) {
	h.w.scheduleAfter(o.Program.MinUptime, func() {
		if h.procs[p.path] == p {
			h.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted})
			h.w.scheduleNextCrash(h, p)
		}
	})
}

// endProcess ends a process. fault is the index of the fault that caused it, or -1.
func (h *host) endProcess(p *process, fault int) {
	delete(h.procs, p.path)
	h.w.clientsStale = true
	h.w.ledger.recordExit(h.w.now, p, fault)
}

// reportEvent sends an event to the leader, now or as soon as there is a leader.
func (h *host) reportEvent(ev tree.ChildEvent) {
	if l := h.lives[ev.Path]; l != nil && l.epoch == ev.Epoch {
		ev.Restarts = l.count
	}
	h.outbox = append(h.outbox, ev)
	if lead := h.w.lead; lead != nil && lead.canSendTo(h) {
		h.w.scheduleAfter(0, lead.proposeNext) // batched with everything else that happens at this moment
	}
}

// acknowledgeEvents removes the first n reported events, which have been committed, if the session is
// still the same.
func (h *host) acknowledgeEvents(n, session int) {
	if h.hasSession && h.session == session {
		h.outbox = h.outbox[n:]
	}
}

// crashMatchingChildren crashes the children on this node that match a fault, and returns their number.
func (h *host) crashMatchingChildren(fault int, f spec.Fault) (hit int) {
	for _, path := range slices.Sorted(maps.Keys(h.procs)) {
		if f.Hits(path) {
			h.w.crashes[path] = &pendingCrashes{fault: fault, left: f.Times, every: f.Every}
			h.crashProcess(h.procs[path])
			hit++
		}
	}
	return hit
}

// pendingCrashes are the crashes of a child that a fault has yet to cause.
type pendingCrashes struct {
	fault, left int
	every       time.Duration
}

// crashProcess ends a process with exit code 1.
func (h *host) crashProcess(p *process) {
	c := h.w.crashes[p.path]
	c.left--
	if c.left == 0 {
		delete(h.w.crashes, p.path)
	}
	h.w.blame[p.path] = c.fault
	h.endProcess(p, c.fault)
	h.lives[p.path].ended, h.lives[p.path].exitReported = h.w.now, false
	h.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
	h.restartAllLocally()
}

// scheduleNextCrash schedules another crash of a child that is up again, if its fault has crashes left.
func (w *world) scheduleNextCrash(h *host, p *process) {
	c := w.crashes[p.path]
	if c == nil {
		return
	}
	w.scheduleAfter(c.every, func() {
		if h.procs[p.path] == p && w.crashes[p.path] == c {
			h.crashProcess(p)
		}
	})
}

// faultBlamedFor returns the index of the fault that led to a child's state, or -1.
func (w *world) faultBlamedFor(path string) int {
	if i, ok := w.blame[path]; ok {
		return i
	}
	return -1
}
