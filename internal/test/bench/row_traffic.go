package bench

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/selfware/selfware/gossip"
)

// The amount of work that each route does in one turn.
const (
	turnEchoes   = 100
	turnConnects = 10
	turnChunks   = 128
	turnVisitors = 16
	turnVisits   = 30 // per visitor
)

// turnsDuration is how long the routes take turns for one figure. It is long enough that no single turn
// decides a median or p99.
const turnsDuration = 10 * time.Second

// samplesByRoute holds the samples of one figure, by the name of the route.
type samplesByRoute map[string][]float64

func (s samplesByRoute) add(w route, v float64) { s[w.name] = append(s[w.name], v) }

// measureInTurns measures each route once per round. It starts new rounds until duration has passed, and
// begins each round with a different route.
func measureInTurns(ctx context.Context, routes []route, duration time.Duration, measure func(route) error) error {
	for round, end := 0, monotonicNow()+duration; round == 0 || monotonicNow() < end; round++ {
		for i := range routes {
			w := routes[(round+i)%len(routes)]
			if err := cmp.Or(measure(w), ctx.Err()); err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
		}
	}
	return nil
}

// reportAgainstProxies reports a figure of the relays next to each of its floors.
func (l *lab) reportAgainstProxies(figure Result, s samplesByRoute) {
	line := func(where, mine, floor string) Result {
		r := figure
		r.What, r.Ours, r.Bare = r.What+", "+where, summarize(s[mine]), summarize(s[floor])
		if r.Bare != nil {
			r.Floor = where + ": " + floor
		}
		return r
	}
	local := line("one node", routeOneRelay, routeOneHAProxy)
	if sum := summarize(s[routeProxyd]); sum != nil {
		local.Others = []Other{{routeProxyd, sum}}
	}
	l.addResult(local)
	l.addResult(line("two nodes", routeTwoRelays, routeTwoHAProxiesTLS))
}

// rowLatency is row (k): the latency of requests and new connections through relays.
func (l *lab) rowLatency(ctx context.Context) error {
	return l.withService(ctx, gossip.DefaultProfile, false, func(s *service) error {
		return s.withRoutes(ctx, l.addInstalledProxies, func(ways []route) error {
			echoes, connects := samplesByRoute{}, samplesByRoute{}
			if err := measureInTurns(ctx, ways, turnsDuration, func(w route) error { return cmp.Or(timeEchoes(w, echoes), timeConnects(w, connects)) }); err != nil {
				return err
			}
			l.reportAgainstProxies(Result{Row: "k", What: "64 bytes there and back", Unit: "µs", goal: goal{stat: byMedian, maxRatio: 1.3, maxRatioP99: 1.5}}, echoes)
			l.reportAgainstProxies(Result{Row: "k", What: "connect → first byte", Unit: "µs", goal: goal{stat: byMedian, maxRatio: 1.3}}, connects)
			return nil
		})
	})
}

func timeEchoes(w route, took samplesByRoute) error {
	return withConns(w.addr, 1, func(conns []net.Conn) (err error) {
		for i := 0; i < turnEchoes && err == nil; i++ {
			began := monotonicNow()
			err = echoOnce(conns[0])
			took.add(w, 1000*toMillis(monotonicNow()-began))
		}
		return err
	})
}

func timeConnects(w route, took samplesByRoute) error {
	for range turnConnects {
		v := visitServer(w.addr)
		if v.err != nil {
			return v.err
		}
		took.add(w, 1000*toMillis(v.served-v.began))
	}
	return nil
}

// rowLoad is row (l): the throughput of relays. Exclusive children force each node to renew its lease
// under that load. The profile is lan, because the lease of the default profile is too long to be at risk.
func (l *lab) rowLoad(ctx context.Context) error {
	return l.withService(ctx, gossip.LAN, false, func(s *service) error {
		text, _ := buildTreeFile("leased", l.argv, 2*clusterSize, "")
		if err := s.applyAndWait(ctx, "leased", text+"exclusive: true\n"); err != nil {
			return err
		}
		return s.withRoutes(ctx, l.addInstalledProxies, func(ways []route) error {
			return cmp.Or(l.measureStreamThroughput(ctx, ways, 1, "1 stream"), l.measureStreamThroughput(ctx, ways, 64, "64 streams"), l.measureConnectionRate(ctx, ways), l.reportExpiredLeases("l", s.realCluster))
		})
	})
}

func (l *lab) measureStreamThroughput(ctx context.Context, routes []route, n int, what string) error {
	const gigabytes = turnChunks * streamChunk / 1e9
	rate, bufs := samplesByRoute{}, make([][128 << 10]byte, n)
	err := measureInTurns(ctx, routes, turnsDuration, func(w route) error {
		return withConns(w.addr, n, func(conns []net.Conn) error {
			took, err := timeConcurrently(n, func(i int) error { return downloadChunks(conns[i], turnChunks/n, bufs[i][:]) })
			rate.add(w, gigabytes/took.Seconds())
			return err
		})
	})
	if err == nil {
		l.reportAgainstProxies(Result{Row: "l", What: what, Unit: "GB/s", goal: goal{stat: byMedian, minRatio: 0.9}}, rate)
	}
	return err
}

func (l *lab) measureConnectionRate(ctx context.Context, routes []route) error {
	rate := samplesByRoute{}
	err := measureInTurns(ctx, routes, turnsDuration, func(w route) error {
		took, err := timeConcurrently(turnVisitors, func(int) (err error) {
			for i := 0; i < turnVisits && err == nil; i++ {
				err = visitServer(w.addr).err
			}
			return err
		})
		rate.add(w, turnVisitors*turnVisits/took.Seconds())
		return err
	})
	if err == nil {
		l.reportAgainstProxies(Result{Row: "l", What: "new connections", Unit: "/s", goal: goal{stat: byMedian, minRatio: 0.6}}, rate)
	}
	return err
}

func (l *lab) reportExpiredLeases(row string, c *realCluster) error {
	var late []float64
	for _, m := range c.nodes {
		log, err := os.ReadFile(m.dir + ".log")
		if err != nil {
			return err
		}
		late = append(late, float64(strings.Count(string(log), "the lease has expired")))
	}
	l.reportMustBeZero(row, "leases that expired under this load, profile "+string(c.profile), late...)
	return nil
}
