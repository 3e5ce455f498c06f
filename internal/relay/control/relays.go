package control

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file keeps one relay running, and retires previous relays.

const (
	// MaxRetired is how many previous relays may still serve their connections. Beyond that, the oldest
	// is killed.
	MaxRetired = 2
	// readinessInterval is how often the readiness of runs is checked, and nodeCheckInterval how often
	// the node's keys are.
	readinessInterval = 100 * time.Millisecond
	nodeCheckInterval = time.Second
	// maxMissedChecks is for how many nodeCheckIntervals a relay may send nothing before it is killed.
	maxMissedChecks = 15
	// If relays keep exiting, the pause before the next start doubles from readinessInterval up to
	// maxRestartPause.
	maxRestartPause = 5 * time.Second
	// leaveTimeout is how long the relay of a stopping node may still forward the last data of the
	// node's children.
	leaveTimeout = time.Second
)

// Run manages the relays until ctx ends. The relays keep running after it returns.
func (c *Controller) Run(ctx context.Context) error {
	defer c.wg.Wait()
	var described time.Time
	c.refreshOwnMembers()
	if c.network.nodeNetwork != nil {
		c.sendNodeIfChanged() // the service addresses and the key of the mesh depend on it
		c.wg.Go(func() { c.followContainers(ctx) })
	}
	for kicked := true; ; {
		var look <-chan time.Time
		c.mu.Lock()
		if kicked || c.activeRelay() == nil {
			c.reconcileRelays(ctx)
		}
		c.pollReadiness()
		c.updateFilter()
		if len(c.sessions) > 0 || c.needsRelay() || len(c.runs) > 0 {
			look = time.After(readinessInterval)
		}
		c.mu.Unlock()
		if look != nil && time.Since(described) >= nodeCheckInterval {
			described = time.Now()
			c.sendNodeIfChanged()
			c.killUnresponsiveRelays()
			c.refreshOwnMembers()
		}
		select {
		case <-ctx.Done():
			return nil
		case <-c.kick:
			kicked = true
		case <-look:
			kicked = false
		}
	}
}

// sendNodeIfChanged sends the description of the node to the relays if it has changed.
func (c *Controller) sendNodeIfChanged() {
	node := c.cfg.Node()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !reflect.DeepEqual(node, c.node) {
		c.node, c.network.isStale = node, true
		c.queueUpdate(func(s *session) { s.next.Node = &node })
	}
}

// killUnresponsiveRelays kills relays that hang, or whose socket was removed. It counts its own calls
// rather than time, because a pause of the whole machine is not the fault of a relay.
func (c *Controller) killUnresponsiveRelays() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, number := range slices.Sorted(maps.Keys(c.sessions)) {
		s := c.sessions[number]
		s.missedChecks++
		if s.missedChecks%maxMissedChecks == 0 {
			c.cfg.Logger.Error("the relay does not answer; replacing it")
			c.cfg.Machine.KillRelay(number)
		}
	}
}

// reconcileRelays starts and retires relays, so that those which should run are running. The caller
// holds mu.
func (c *Controller) reconcileRelays(ctx context.Context) {
	running := c.cfg.Machine.Relays()
	for number, s := range c.sessions {
		if _, runs := running[number]; !runs {
			s.end()
			delete(c.sessions, number)
		}
	}
	numbers := slices.Sorted(maps.Keys(running))
	for _, number := range numbers {
		if c.sessions[number] == nil {
			c.openSession(ctx, number, running[number])
		}
	}
	active, needed := c.activeRelay(), c.needsRelay()
	switch {
	case c.leaving || c.fromLeader && !needed:
		c.retireRelays(numbers, nil)
	case needed && active == nil:
		c.startRelay(ctx, numbers)
	case needed && c.mayReplaceOthers(active):
		c.retireRelays(numbers, active)
	}
}

// needsRelay reports whether the cluster has addresses, or this node has containers that need a name server. The caller
// holds mu.
func (c *Controller) needsRelay() bool {
	return c.known.Addresses.Sum != "" || len(c.network.report.Trees) > 0
}

// activeRelay returns the session of the relay that should accept new connections, or nil. The caller
// holds mu.
func (c *Controller) activeRelay() (newest *session) {
	for _, s := range c.sessions {
		if s.current && !s.retired && (newest == nil || s.number > newest.number) {
			newest = s
		}
	}
	return newest
}

// servesCurrentAddresses reports whether a relay has the current addresses. The caller holds mu.
func (c *Controller) servesCurrentAddresses(s *session) bool {
	return s != nil && s.report.Sum == c.known.Addresses.Sum
}

// mayReplaceOthers reports whether a relay has taken over from the others. An empty list of addresses proves nothing until all
// relays have reported: the new relay may not have the sockets yet, and the previous relay may know addresses. The caller holds mu.
func (c *Controller) mayReplaceOthers(active *session) bool {
	for _, s := range c.sessions {
		if !s.hasReported && !s.retired && c.known.Addresses.Sum == "" {
			return false
		}
	}
	return c.servesCurrentAddresses(active)
}

func (c *Controller) startRelay(ctx context.Context, numbers []int) {
	since := time.Since(c.started)
	if since >= 2*maxRestartPause {
		c.failures = 0
	}
	if c.failures > 2 && since < min(readinessInterval<<min(c.failures-3, 8), maxRestartPause) {
		return
	}
	number, after := 1, 0
	for _, other := range numbers {
		number = other + 1
		if !c.sessions[other].retired {
			after = other
		}
	}
	c.started = time.Now()
	c.failures++
	if err := c.cfg.Machine.StartRelay(number, after); err != nil {
		c.cfg.Logger.Error("cannot start the relay", "why", err)
		return
	}
	c.openSession(ctx, number, true)
}

// retireRelays retires all given relays except keep. The caller holds mu.
func (c *Controller) retireRelays(numbers []int, keep *session) {
	kept := 0
	for _, number := range slices.Backward(numbers) {
		s := c.sessions[number]
		if s == keep {
			continue
		}
		if !s.retired {
			s.retired, c.failures = true, 0
			wait.Wake(s.wake)
		}
		kept++
		if kept > MaxRetired {
			c.cfg.Machine.KillRelay(number)
		}
	}
}

// Leave stops the relays of a node that is stopping. Call it while Run is running.
func (c *Controller) Leave() {
	look := time.NewTicker(redialInterval)
	defer look.Stop()
	for began := time.Now(); time.Since(began) < leaveTimeout; <-look.C {
		c.mu.Lock()
		c.leaving = true
		left := len(c.sessions)
		c.mu.Unlock()
		if left == 0 {
			return
		}
		wait.Wake(c.kick)
	}
}
