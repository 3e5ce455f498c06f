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

// rowIdle is row (m).
func (l *lab) rowIdle(ctx context.Context) error {
	return l.withService(ctx, gossip.LAN, false, func(s *service) error {
		if err := cmp.Or(pause(ctx, settle), l.idleRelays(s)); err != nil {
			return err
		}
		return s.withWays(ctx, (*proxies).addCopier, func(ways []way) error {
			kib, files := samples{}, samples{}
			if err := inTurns(ctx, ways[1:], 0, func(w way) error { return idleCost(w, kib, files) }); err != nil {
				return err
			}
			for _, c := range [][2]string{{oneRelay, "one node"}, {twoRelays, "two nodes, in the client's relay"}} {
				line := func(what, unit string, s samples, most float64) {
					l.report(Result{
						Row: "m", What: what + " of an idle connection, " + c[1], Unit: unit, Floor: copier,
						Bare: summarize(s[copier]), Ours: summarize(s[c[0]]), goal: goal{stat: byMedian, most: most},
					})
				}
				line("memory", "KiB", kib, 10)
				line("descriptors", "files", files, 2)
			}
			return nil
		})
	})
}

func (l *lab) idleRelays(s *service) error {
	var own []float64
	for _, m := range s.nodes {
		pid, err1 := m.relay()
		anonymous, err2 := memory(pid)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		own = append(own, anonymous/1024)
	}
	l.report(Result{Row: "m", What: "anonymous memory of a relay without traffic", Unit: "MiB", Ours: summarize(own), goal: goal{stat: byMax, most: 12}})
	return nil
}

// idleCost measures the first process of a way, which must not have had many connections yet.
func idleCost(w way, kib, files samples) error {
	look := func() (float64, float64, error) {
		used, err1 := memory(w.pids[0])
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
