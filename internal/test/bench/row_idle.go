package bench

import (
	"cmp"
	"context"
	"net"
	"slices"

	"github.com/selfware/selfware/gossip"
)

const idleConns = 1000

// rowIdleConns is row (m): the memory of a relay and of each idle connection.
func (l *lab) rowIdleConns(ctx context.Context) error {
	return l.withService(ctx, gossip.DefaultProfile, false, func(s *service) error {
		if err := cmp.Or(sleepOrCancel(ctx, settleTime), l.reportIdleRelayMemory(s)); err != nil {
			return err
		}
		return s.withRoutes(ctx, (*proxies).addCopyingProxy, func(ways []route) error {
			kib := samplesByRoute{}
			ways = slices.DeleteFunc(ways, func(w route) bool { return w.name == routeTwoRelays })
			if err := measureInTurns(ctx, ways, 0, func(w route) error { return measureIdleConnCost(w, kib) }); err != nil {
				return err
			}
			l.addResult(Result{
				Row: "m", What: "memory of an idle connection", Unit: "KiB", Floor: routeCopier,
				Bare: summarize(kib[routeCopier]), Ours: summarize(kib[routeOneRelay]), goal: goal{stat: byMedian, atMost: 10},
			})
			return nil
		})
	})
}

func (l *lab) reportIdleRelayMemory(s *service) error {
	var own []float64
	for _, m := range s.nodes {
		pid, err1 := m.relayPID()
		anonymous, err2 := anonMemoryKiB(pid)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		own = append(own, anonymous/1024)
	}
	l.addResult(Result{Row: "m", What: "memory of a relay without traffic", Unit: "MiB", Ours: summarize(own), goal: goal{stat: byMax, atMost: 12}})
	return nil
}

// measureIdleConnCost measures the memory per idle connection in the first process of a route. That process must not have
// handled many connections yet.
func measureIdleConnCost(w route, kib samplesByRoute) error {
	before, err := anonMemoryKiB(w.pids[0])
	return cmp.Or(err, withConns(w.addr, idleConns, func([]net.Conn) error {
		after, err := anonMemoryKiB(w.pids[0])
		kib.add(w, (after-before)/idleConns)
		return err
	}))
}
