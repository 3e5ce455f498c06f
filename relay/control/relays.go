package control

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"
)

// This file keeps one relay running, and lets former ones retire.

const (
	// MaxRetired is how many former relays may still serve their connections. The oldest gives way.
	MaxRetired = 2
	// lookStep is how often readiness is looked at, and keyStep the keys of the node.
	lookStep = 100 * time.Millisecond
	keyStep  = time.Second
	// maxSilent is for how many keySteps a relay may be silent.
	maxSilent = 15
	// Relays that keep ending are followed by a pause, which doubles from lookStep up to lasting.
	lasting = 5 * time.Second
	// leaveTime is how long the relay of a node that stops may pass on what its children said last.
	leaveTime = time.Second
)

// Run does the work until ctx ends. The relays go on then.
func (c *Controller) Run(ctx context.Context) error {
	defer c.wg.Wait()
	var described time.Time
	for kicked := true; ; {
		var look <-chan time.Time
		c.mu.Lock()
		if kicked || c.active() == nil {
			c.tend(ctx)
		}
		if c.lookAtRuns(); len(c.sessions) > 0 || c.known.Addresses.Sum != "" {
			look = time.After(lookStep)
		}
		if c.mu.Unlock(); look != nil && time.Since(described) >= keyStep {
			described = time.Now()
			c.describe()
			c.killSilent()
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

// describe tells the relays about the node, if that has changed.
func (c *Controller) describe() {
	node := c.cfg.Node()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !reflect.DeepEqual(node, c.node) {
		c.node = node
		c.tell(func(s *session) { s.next.Node = &node })
	}
}

// killSilent ends relays that hang, or whose socket somebody has removed. It counts its calls, and not
// time: a pause of the whole machine is no fault of a relay.
func (c *Controller) killSilent() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, number := range slices.Sorted(maps.Keys(c.sessions)) {
		s := c.sessions[number]
		if s.silent++; s.silent%maxSilent == 0 {
			c.cfg.Logger.Error("the relay does not answer: it is replaced")
			c.cfg.Machine.KillRelay(number)
		}
	}
}

// tend compares the relays that run with those that should. Under mu.
func (c *Controller) tend(ctx context.Context) {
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
			c.attach(ctx, number, running[number])
		}
	}
	active, needed := c.active(), c.known.Addresses.Sum != ""
	switch {
	case c.leaving || c.taught && !needed:
		c.retire(numbers, nil)
	case needed && active == nil:
		c.start(ctx, numbers)
	case needed && c.serving(active):
		c.retire(numbers, active)
	}
}

// active returns the relay that is to take new connections; nil if there is none. Under mu.
func (c *Controller) active() (newest *session) {
	for _, s := range c.sessions {
		if s.current && !s.retired && (newest == nil || s.number > newest.number) {
			newest = s
		}
	}
	return newest
}

// serving tells whether a relay has the present addresses. Under mu.
func (c *Controller) serving(s *session) bool {
	return s != nil && s.report.Sum == c.known.Addresses.Sum
}

func (c *Controller) start(ctx context.Context, numbers []int) {
	since := time.Since(c.started)
	if since >= 2*lasting {
		c.failures = 0
	}
	if c.failures > 2 && since < min(lookStep<<min(c.failures-3, 8), lasting) {
		return
	}
	number, after := 1, 0
	for _, other := range numbers {
		if number = other + 1; !c.sessions[other].retired {
			after = other
		}
	}
	c.started, c.failures = time.Now(), c.failures+1
	if err := c.cfg.Machine.StartRelay(number, after); err != nil {
		c.cfg.Logger.Error("cannot start the relay", "why", err)
		return
	}
	c.attach(ctx, number, true)
}

// retire has all relays but one retire. Under mu.
func (c *Controller) retire(numbers []int, keep *session) {
	kept := 0
	for _, number := range slices.Backward(numbers) {
		s := c.sessions[number]
		if s == keep {
			continue
		}
		if !s.retired {
			s.retired, c.failures = true, 0
			poke(s.wake)
		}
		if kept++; kept > MaxRetired {
			c.cfg.Machine.KillRelay(number)
		}
	}
}

// Leave ends the relays of a node that stops. Call it while Run runs.
func (c *Controller) Leave() {
	look := time.NewTicker(dialStep)
	defer look.Stop()
	for began := time.Now(); time.Since(began) < leaveTime; <-look.C {
		c.mu.Lock()
		c.leaving = true
		left := len(c.sessions)
		if c.mu.Unlock(); left == 0 {
			return
		}
		poke(c.kick)
	}
}
