package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

// assumedDrift is the difference of clock rates that leases allow for, in parts per million. See
// assumption A1 in cluster/lease.go.
const assumedDrift = 50_000

var clockFaults = []faultKind{
	{name: "clock-wall", line: "benign: the time of day of some nodes jumps by up to a day, either way", needs: lab.CanClock, target: Minority, uses: usesClock, inject: jumpWallClock},
	{name: "clock-strobe", line: "benign: the time of day of all nodes jumps to and fro by up to an hour, ten times a second", needs: lab.CanClock, target: All, uses: usesClock, inject: strobeWallClock},
	{name: "clock-drift", line: "benign: clocks of all nodes run as fast or slow as leases allow for", needs: lab.CanClock, target: All, uses: usesClock, inject: driftClocks},
	{name: "clock-rate", line: "one node's clock 20 % or 100 % fast, or 20 % slow: beyond what leases assume", needs: lab.CanClock, target: One, uses: usesClock, inject: skewClockRate},
	{name: "clock-jump", line: "one node's monotonic clock jumps ahead by 1 to 10 s: beyond what leases assume", needs: lab.CanClock, target: One, uses: usesClock, inject: jumpMonotonicClock},
}

// trackClocks makes reads of the nodes' skewed clocks count as evidence, and makes healing reset the
// clocks.
func (s *injection) trackClocks() error {
	var before uint64
	for _, n := range s.nodes {
		c := n.Clock()
		if c == nil {
			return fmt.Errorf("the clock of %s cannot be set", n.Name())
		}
		r, err := c.Reads()
		if err != nil {
			return err
		}
		before += r
		s.onHeal(func(context.Context) error { return c.Set(lab.ClockFault{}) })
	}
	s.addEvidenceCollector(func(e Evidence) {
		var now uint64
		for _, n := range s.nodes {
			r, err := n.Clock().Reads()
			if err != nil {
				return // keep the last count
			}
			now += r
		}
		e["reads of a wrong clock"] = now - before
	})
	return nil
}

// skewClocks sets the clock of s.nodes[i] to faultFor(i).
func (s *injection) skewClocks(faultFor func(i int) lab.ClockFault) error {
	errs := []error{s.trackClocks()}
	if errs[0] != nil {
		return errs[0]
	}
	for i, n := range s.nodes {
		errs = append(errs, n.Clock().Set(faultFor(i)))
	}
	return errors.Join(errs...)
}

// randomOffset returns a random duration between -limit and limit, in whole seconds.
func (s *injection) randomOffset(limit time.Duration) time.Duration {
	return s.randomDuration(-limit, limit).Round(time.Second)
}

func jumpWallClock(_ context.Context, s *injection) error {
	by := s.randomOffset(24 * time.Hour)
	s.setDescription("time of day of %s off by %v", formatNodeNames(s.nodes), by)
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	return s.skewClocks(func(int) lab.ClockFault { return lab.ClockFault{Wall: by} })
}

func strobeWallClock(_ context.Context, s *injection) error {
	by := s.randomDuration(time.Minute, time.Hour).Round(time.Second)
	s.setDescription("time of day of %s off by %v and right in turn", formatNodeNames(s.nodes), by)
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	if err := s.skewClocks(func(int) lab.ClockFault { return lab.ClockFault{Wall: by} }); err != nil {
		return err
	}
	i := 0
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		i++
		var errs []error
		for j, n := range s.nodes {
			f := lab.ClockFault{}
			if (i+j)%2 == 0 {
				f.Wall = by
			}
			errs = append(errs, n.Clock().Set(f))
		}
		return !sleepOrQuit(quit, 100*time.Millisecond), errors.Join(errs...)
	})
	return nil
}

// driftClocks lets the rates of any two clocks differ by at most what leases allow for.
func driftClocks(_ context.Context, s *injection) error {
	s.setDescription("clocks of %s run at up to %d ppm of each other", formatNodeNames(s.nodes), assumedDrift)
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	rates := make([]int64, len(s.nodes))
	for i := range rates {
		rates[i] = s.rng.Int64N(assumedDrift+1) - assumedDrift/2
	}
	return s.skewClocks(func(i int) lab.ClockFault { return lab.ClockFault{Rate: rates[i]} })
}

func skewClockRate(_ context.Context, s *injection) error {
	rate := []int64{200_000, -200_000, 1_000_000}[s.rng.IntN(3)]
	s.setDescription("clock of %s runs %+d %% fast", formatNodeNames(s.nodes), rate/10_000)
	s.updateTraits(func(t *Traits) { t.Clock = true })
	return s.skewClocks(func(int) lab.ClockFault { return lab.ClockFault{Rate: rate} })
}

func jumpMonotonicClock(_ context.Context, s *injection) error {
	by := s.randomDuration(time.Second, 10*time.Second).Round(time.Millisecond)
	s.setDescription("clock of %s jumps %v ahead", formatNodeNames(s.nodes), by)
	s.updateTraits(func(t *Traits) { t.Clock = true })
	return s.skewClocks(func(int) lab.ClockFault { return lab.ClockFault{Mono: by} })
}
