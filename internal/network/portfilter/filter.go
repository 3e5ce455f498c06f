//go:build linux

package portfilter

import (
	"cmp"
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/nftable"
	"github.com/selfware/selfware/internal/wire/notice"
)

// patience is how long a start waits for the kernel, how soon a failed change is tried again, and how long an empty table
// stays for the next run of a child.
const patience = 5 * time.Second

// Port is a TCP or UDP port of the machine.
type Port struct {
	IsUDP  bool
	Number uint16
	// AdmitsContainers is true for the ports of a tree without tree.Spec.HasLevel9Rules.
	AdmitsContainers bool
}

// Plan is all that a filter must do.
type Plan struct {
	// Ports are closed to all other machines but the Members.
	Ports   []Port
	Members []netip.Addr
	// MarksContainers keeps the table even without Ports, because other nodes have ports that are closed to containers.
	MarksContainers bool
}

// Filter closes the ports of one node.
type Filter struct {
	table table
	wake  chan struct{} // capacity 1

	mu              sync.Mutex
	wanted          content
	marksContainers bool // see Plan
	// isComplete is true once Replace has been called. Until then, wanted is added to what an earlier agent has left.
	isComplete bool
	// queued stands for the calls of Add that Run has not seen yet, and inFlight for those that it is working on. Each is nil if
	// there are none, and is closed when Run has tried their ports.
	queued, inFlight chan struct{}
	// busySince is when Run began the change that it is making. It is zero between changes.
	busySince time.Time
	fault     error
}

// New returns the filter of a node, with the table of an earlier agent if there is one. Call Run, and then Close.
func New(keeper nftable.Keeper) *Filter {
	return &Filter{table: table{keeper: keeper, inherited: keeper.Stored(socketFile)}, wake: make(chan struct{}, 1), wanted: make(content)}
}

// Add closes more ports. It does not block; see WaitUntilClosed.
func (f *Filter) Add(ports []Port) {
	if len(ports) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wanted.addPorts(ports)
	if f.queued == nil {
		f.queued = make(chan struct{})
	}
	wait.Wake(f.wake)
}

// Replace closes exactly the ports of a plan. It does not block.
func (f *Filter) Replace(plan Plan) {
	wanted := make(content)
	wanted.addPorts(plan.Ports)
	wanted.addMembers(plan.Members)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wanted, f.marksContainers, f.isComplete = wanted, plan.MarksContainers, true
	wait.Wake(f.wake)
}

// IsClosing reports whether WaitUntilClosed would wait.
func (f *Filter) IsClosing() bool { return f.pendingAdds() != nil }

// WaitUntilClosed returns when the ports from all calls of Add are closed, when Notices says why not, or when ctx ends.
func (f *Filter) WaitUntilClosed(ctx context.Context) {
	if closing := f.pendingAdds(); closing != nil {
		select {
		case <-closing:
		case <-ctx.Done():
		case <-time.After(patience):
		}
	}
}

// pendingAdds returns the channel of the latest Add, or nil if there is no point in waiting for it.
func (f *Filter) pendingAdds() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fault != nil || f.isStuck() {
		return nil
	}
	return cmp.Or(f.queued, f.inFlight)
}

// isStuck reports whether the kernel takes too long for a change. The caller holds mu.
func (f *Filter) isStuck() bool { return !f.busySince.IsZero() && time.Since(f.busySince) >= patience }

// Notices says why the ports are not closed. It returns nil if they are.
func (f *Filter) Notices() []notice.Notice {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.isStuck():
		return []notice.Notice{{Kind: notice.PortsExposed, Since: f.busySince, Detail: "nftables does not answer"}}
	case f.fault != nil:
		return []notice.Notice{{Kind: notice.PortsExposed, Detail: f.fault.Error()}}
	}
	return nil
}

// Run makes the changes until ctx ends.
func (f *Filter) Run(ctx context.Context) {
	var recheck <-chan time.Time
	for {
		isRecheck := false
		select {
		case <-ctx.Done():
			return
		case <-f.wake:
		case <-recheck:
			isRecheck = true
		}
		recheck = nil
		if isSettled := f.applyWanted(isRecheck); !isSettled {
			recheck = time.After(patience)
		}
	}
}

// applyWanted makes the table match f.wanted. It returns false if it has failed, or has left a table that is not needed.
func (f *Filter) applyWanted(mayRemoveTable bool) (isSettled bool) {
	next := make(content)
	f.mu.Lock()
	next.addContent(f.wanted)
	isComplete, marksContainers := f.isComplete, f.marksContainers
	f.queued, f.inFlight, f.busySince = nil, f.queued, time.Now()
	f.mu.Unlock()

	f.table.adoptInherited()
	if !isComplete {
		next.addContent(f.table.applied)
	}
	isNeeded := next.hasPorts() || marksContainers
	err := f.table.setContent(next, isNeeded)
	if !isNeeded && mayRemoveTable {
		f.table.removeTable()
		err = nil
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.fault, f.busySince = nil, time.Time{}
	if next.hasPorts() { // a node without ports exposes none, and may well lack the rights for a table
		f.fault = err
	}
	if f.inFlight != nil {
		close(f.inFlight)
		f.inFlight = nil
	}
	return err == nil && (isNeeded || f.table.owned == nil)
}

// Close releases the table, and leaves it to the keeper. Run must have returned.
func (f *Filter) Close() { f.table.closeSockets() }
