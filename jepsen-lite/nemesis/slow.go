package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/jepsen-lite/lab"
)

var slowNetworkFaults = []faultKind{
	{name: "slow-delay", line: "benign: round trips of up to 200 ms between all nodes", needs: lab.CanShape, target: All, uses: usesLinks, inject: delayPackets},
	{name: "slow-loss", line: "benign: 10 % of all packets lost", needs: lab.CanShape, target: All, uses: usesLinks, inject: dropPackets},
	{name: "slow-duplicate", line: "benign: 20 % of all packets doubled, 10 % held back", needs: lab.CanShape, target: All, uses: usesLinks, inject: duplicatePackets},
	{name: "slow-node", line: "one node behind 300 to 800 ms each way and 20 % loss", needs: lab.CanShape, target: One, uses: usesLinks, inject: degradeNodeLinks},
	{name: "slow-rate", line: "one node behind a line of 64 to 256 KiB/s", needs: lab.CanShape, target: One, uses: usesLinks, inject: limitBandwidth},
}

// shapeTraffic applies a rule to all links from and to s.nodes.
func (s *injection) shapeTraffic(rule lab.Rule) error {
	links := linksBetween(s.nodes, s.all)
	if len(links) == 0 {
		return errors.New("there is no link to slow down")
	}
	return errors.Join(s.trackTraffic(links), s.applyRule(links, lab.AllPorts, rule))
}

func (s *injection) shapeTrafficAsBenign(what string, rule lab.Rule) error {
	s.setDescription("%s between all nodes", what)
	s.updateTraits(func(t *Traits) { t.Benign, t.Quorum = true, false })
	return s.shapeTraffic(rule)
}

func delayPackets(_ context.Context, s *injection) error {
	d := s.randomDuration(30*time.Millisecond, 90*time.Millisecond).Round(time.Millisecond)
	return s.shapeTrafficAsBenign(fmt.Sprintf("%v to %v of delay each way", d, d+10*time.Millisecond), lab.Rule{Delay: d, Jitter: 10 * time.Millisecond})
}

func dropPackets(_ context.Context, s *injection) error {
	return s.shapeTrafficAsBenign("10 % loss", lab.Rule{Loss: 0.1})
}

func duplicatePackets(_ context.Context, s *injection) error {
	return s.shapeTrafficAsBenign("20 % duplicates and 10 % out of order", lab.Rule{Duplicate: 0.2, Reorder: 0.1})
}

func degradeNodeLinks(_ context.Context, s *injection) error {
	d := s.randomDuration(300*time.Millisecond, 800*time.Millisecond).Round(time.Millisecond)
	s.setDescription("%s behind %v each way and 20 %% loss", formatNodeNames(s.nodes), d)
	return s.shapeTraffic(lab.Rule{Delay: d, Jitter: d / 4, Loss: 0.2})
}

func limitBandwidth(_ context.Context, s *injection) error {
	kib := 64 + s.rng.Int64N(192)
	s.setDescription("%s behind a line of %d KiB/s", formatNodeNames(s.nodes), kib)
	return s.shapeTraffic(lab.Rule{Rate: kib << 10})
}
