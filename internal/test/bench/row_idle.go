package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"

	"github.com/selfware/selfware/gossip"
)

const idleConns = 1000

// rowIdleConns is row (m): the memory of a relay and of each idle connection.
func (l *lab) rowIdleConns(ctx context.Context) error {
	return l.withService(ctx, gossip.LAN, false, func(s *service) error {
		if err := cmp.Or(sleepOrCancel(ctx, settleTime), l.reportIdleRelayMemory(s)); err != nil {
			return err
		}
		return s.withRoutes(ctx, (*proxies).addCopyingProxy, func(ways []route) error {
			kib, files := samplesByRoute{}, samplesByRoute{}
			if err := measureInTurns(ctx, ways[1:], 0, func(w route) error { return measureIdleConnCost(w, kib, files) }); err != nil {
				return err
			}
			for _, c := range [][2]string{{routeOneRelay, "one node"}, {routeTwoRelays, "two nodes, in the client's relay"}} {
				line := func(what, unit string, s samplesByRoute, most float64) {
					l.addResult(Result{
						Row: "m", What: what + " of an idle connection, " + c[1], Unit: unit, Floor: routeCopier,
						Bare: summarize(s[routeCopier]), Ours: summarize(s[c[0]]), goal: goal{stat: byMedian, atMost: most},
					})
				}
				line("memory", "KiB", kib, 10)
				line("descriptors", "files", files, 2)
			}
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
	l.addResult(Result{Row: "m", What: "anonymous memory of a relay without traffic", Unit: "MiB", Ours: summarize(own), goal: goal{stat: byMax, atMost: 12}})
	return nil
}

// measureIdleConnCost measures the memory and descriptors per idle connection in the first process of a
// route. That process must not have handled many connections yet.
func measureIdleConnCost(w route, kib, files samplesByRoute) error {
	look := func() (float64, float64, error) {
		used, err1 := anonMemoryKiB(w.pids[0])
		open, err2 := os.ReadDir(fmt.Sprintf("/proc/%d/fd", w.pids[0]))
		return used, float64(len(open)), cmp.Or(err1, err2)
	}
	usedBefore, openBefore, err := look()
	return cmp.Or(err, withConns(w.addr, idleConns, func([]net.Conn) error {
		used, open, err := look()
		kib.add(w, (used-usedBefore)/idleConns)
		files.add(w, math.Round(10*(open-openBefore)/idleConns)/10)
		return err
	}))
}
