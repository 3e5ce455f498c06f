package control

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// Programs get ports from FirstPort to LastPort. Outgoing connections have those above.
const (
	FirstPort = 20_000
	LastPort  = 32_767
)

// run is a process with ports.
type run struct {
	relay.Run
	releases []func()
	stops    []func() // wait until it is drained
	drained  bool
}

func (x *run) release() {
	for _, release := range x.releases {
		release()
	}
}

// Open implements agent.Ports.
func (c *Controller) Open(ref tree.Ref, p *tree.Program, token fence.Token) (tree.Variables, []sockets.Port, string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	values, err := c.addressesFor(p)
	if err != nil || len(p.Ports) == 0 {
		return values, nil, "", err
	}
	x := &run{Run: relay.Run{Ref: ref, Fence: token, Ports: slices.Clone(p.Ports), Checked: p.Probe != nil || p.Readiness != nil}}
	for i := range x.Ports {
		port := &x.Ports[i]
		release, err := c.reserve(port)
		if err != nil {
			x.release()
			return nil, nil, "", err
		}
		x.releases, values[port.Variable()] = append(x.releases, release), strconv.Itoa(port.Listen)
	}
	values[tree.EnvPort] = values[x.Ports[0].Variable()]
	c.runs[ref.Path] = x
	c.tellRuns()
	memo, err := json.Marshal(x.Run)
	return values, x.Listens(), string(memo), err
}

// addressesFor returns the variables of Program.Uses. Under mu.
func (c *Controller) addressesFor(p *tree.Program) (tree.Variables, error) {
	values := make(tree.Variables)
	for _, name := range slices.Sorted(maps.Keys(p.Uses)) {
		a := c.find(p.Uses[name])
		if a == nil {
			return nil, fmt.Errorf("it uses %s, and there is no such port", p.Uses[name])
		}
		if why := c.labels[tree.TakenLabel+a.ID()]; why != "" {
			return nil, fmt.Errorf("it uses %s, and its node %s", a.ID(), why)
		}
		values[name] = a.HostPort()
	}
	c.followUses(p)
	return values, nil
}

// reserve fills in p.Listen. It goes round, so a number is not soon given out again. Under mu.
func (c *Controller) reserve(p *tree.Port) (release func(), err error) {
	if p.Listen != 0 {
		return func() {}, c.checkFree(p)
	}
	const all = LastPort - FirstPort + 1
	for range all {
		c.nextPort++
		if p.Listen = FirstPort + int(c.nextPort%all); c.declared[p.Listen] {
			continue
		}
		if release, err = c.cfg.Machine.Reserve(p.Listen, false); err == nil {
			return release, nil
		}
	}
	return nil, fmt.Errorf("no port from %d to %d is free: %w", FirstPort, LastPort, err)
}

// checkFree keeps another program from being taken for one that has a port of its own choice.
func (c *Controller) checkFree(p *tree.Port) error {
	for _, network := range p.Protocol.Networks() {
		port := sockets.Port{Network: network, Number: p.Listen}
		if other := c.cfg.Machine.Listener(port); other != "" {
			return fmt.Errorf("its port %s is taken by %s", port, other)
		}
	}
	return nil
}

// Adopt takes over a process of an earlier agent, by the memo that Open returned there. Call it before Run.
func (c *Controller) Adopt(memo string, stopping bool) {
	x := new(run)
	if json.Unmarshal([]byte(memo), &x.Run) != nil {
		return // it has no ports
	}
	x.Up, x.Shut, x.drained = c.cfg.Machine.Serves(x.Ref), stopping, stopping
	if other := c.runs[x.Path]; other != nil {
		if other.Epoch > x.Epoch {
			return // it has ended, which the agent has yet to hear
		}
		other.release()
	}
	for _, p := range x.Ports {
		if release, err := c.cfg.Machine.Reserve(p.Listen, true); err == nil {
			x.releases = append(x.releases, release)
		}
	}
	c.runs[x.Path] = x
}

// change changes a run, if it has ports, and tells the relays.
func (c *Controller) change(ref tree.Ref, do func(*run)) (found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x := c.runs[ref.Path]
	if x == nil || x.Ref != ref {
		return false
	}
	do(x)
	c.tellRuns()
	return true
}

// Up implements agent.Ports.
func (c *Controller) Up(ref tree.Ref) { c.change(ref, func(x *run) { x.Up = true }) }

// Close implements agent.Ports.
func (c *Controller) Close(ref tree.Ref) {
	c.change(ref, func(x *run) {
		x.release()
		x.stops = nil
		delete(c.runs, ref.Path)
	})
}

// Shut implements agent.Ports.
func (c *Controller) Shut(ref tree.Ref, stop func()) {
	found := c.change(ref, func(x *run) {
		x.Shut, x.stops = true, append(x.stops, stop)
		c.stopIfDrained(x)
		time.AfterFunc(patience, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			x.drained = true
			c.stopIfDrained(x)
		})
	})
	if !found {
		stop()
	}
}

// stopIfDrained stops a run that waits for it, once all relays agree. Under mu.
func (c *Controller) stopIfDrained(x *run) {
	if len(x.stops) == 0 {
		return
	}
	for _, s := range c.sessions {
		if !x.drained && !slices.Contains(s.report.Drained, x.Ref) {
			return
		}
	}
	for _, stop := range x.stops {
		stop()
	}
	x.stops, x.drained = nil, true
}

// lookAtRuns finds out which are ready, since no event says when that changes. Under mu.
func (c *Controller) lookAtRuns() {
	for _, x := range c.runs {
		if up := c.cfg.Machine.Serves(x.Ref); up != x.Up {
			x.Up = up
			c.tellRuns()
		}
		c.stopIfDrained(x)
	}
}

func (c *Controller) tellRuns() { c.tell(func(s *session) { s.next.Runs = new(relay.Runs) }) }
