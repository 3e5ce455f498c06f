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

// What each way does in one turn.
const (
	turnEchoes   = 100
	turnConnects = 10
	turnChunks   = 128
	turnVisitors = 16
	turnVisits   = 30 // of each visitor
)

// turnsTime is how long the ways take turns for one figure: so long that no single turn decides a median or p99.
const turnsTime = 15 * time.Second

// samples are those of one figure, by the name of the way.
type samples map[string][]float64

func (s samples) add(w way, v float64) { s[w.name] = append(s[w.name], v) }

// inTurns measures each way once in each round, and begins rounds for so long, each with another way.
func inTurns(ctx context.Context, ways []way, long time.Duration, measure func(way) error) error {
	for round, end := 0, now()+long; round == 0 || now() < end; round++ {
		for i := range ways {
			w := ways[(round+i)%len(ways)]
			if err := cmp.Or(measure(w), ctx.Err()); err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
		}
	}
	return nil
}

// compare reports a figure of the relays beside each of its floors.
func (l *lab) compare(figure Result, s samples) {
	line := func(where, mine, floor string) Result {
		r := figure
		r.What, r.Ours, r.Bare = r.What+", "+where, summarize(s[mine]), summarize(s[floor])
		if r.Bare != nil {
			r.Floor = where + ": " + floor
		}
		return r
	}
	local := line("one node", oneRelay, oneHAProxy)
	for _, name := range []string{direct, proxyd} {
		if sum := summarize(s[name]); sum != nil {
			local.Others = append(local.Others, Other{name, sum})
		}
	}
	l.report(local)
	l.report(line("two nodes", twoRelays, twoTLS))
	if r := line("two nodes, floor in clear", twoRelays, twoClear); r.Bare != nil {
		l.report(r)
	}
}

// rowLatency is row (k).
func (l *lab) rowLatency(ctx context.Context) error {
	return l.withService(ctx, gossip.LAN, false, func(s *service) error {
		return s.withWays(ctx, l.addPeers, func(ways []way) error {
			echoes, connects := samples{}, samples{}
			if err := inTurns(ctx, ways, turnsTime, func(w way) error { return cmp.Or(timeEchoes(w, echoes), timeConnects(w, connects)) }); err != nil {
				return err
			}
			l.compare(Result{Row: "k", What: "64 bytes there and back", Unit: "µs", goal: goal{stat: byMedian, times: 1.3, timesP99: 1.5}}, echoes)
			l.compare(Result{Row: "k", What: "connect → first byte", Unit: "µs", goal: goal{stat: byMedian, times: 1.3}}, connects)
			return nil
		})
	})
}

func timeEchoes(w way, took samples) error {
	return withConns(w.addr, 1, func(conns []net.Conn) (err error) {
		for i := 0; i < turnEchoes && err == nil; i++ {
			began := now()
			err = echo(conns[0])
			took.add(w, 1000*ms(now()-began))
		}
		return err
	})
}

func timeConnects(w way, took samples) error {
	for range turnConnects {
		v := visitAt(w.addr)
		if v.err != nil {
			return v.err
		}
		took.add(w, 1000*ms(v.served-v.began))
	}
	return nil
}

// rowLoad is row (l). Exclusive children make each node renew a lease meanwhile.
func (l *lab) rowLoad(ctx context.Context) error {
	return l.withService(ctx, gossip.LAN, false, func(s *service) error {
		text, _ := tree("leased", l.argv, 2*size, "")
		if err := s.settle(ctx, "leased", text+"exclusive: true\n"); err != nil {
			return err
		}
		return s.withWays(ctx, l.addPeers, func(ways []way) error {
			return cmp.Or(l.streams(ctx, ways, 1, "1 stream"), l.streams(ctx, ways, 64, "64 streams"), l.visits(ctx, ways), l.lateLeases(s))
		})
	})
}

func (l *lab) streams(ctx context.Context, ways []way, n int, what string) error {
	const gigabytes = turnChunks * streamChunk / 1e9
	rate, cost, bufs := samples{}, samples{}, make([][128 << 10]byte, n)
	err := inTurns(ctx, ways, turnsTime, func(w way) error {
		return withConns(w.addr, n, func(conns []net.Conn) error {
			before := w.processorTime()
			took, err := together(n, func(i int) error { return download(conns[i], turnChunks/n, bufs[i][:]) })
			if rate.add(w, gigabytes/took.Seconds()); w.name != direct {
				cost.add(w, ms(w.processorTime()-before)/gigabytes)
			}
			return err
		})
	})
	if err == nil {
		l.compare(Result{Row: "l", What: what, Unit: "GB/s", goal: goal{stat: byMedian, share: 0.9}}, rate)
		l.compare(Result{Row: "l", What: what + ": processor time", Unit: "ms/GB", goal: goal{stat: byMedian, times: 1.2}}, cost)
	}
	return err
}

func (l *lab) visits(ctx context.Context, ways []way) error {
	rate := samples{}
	err := inTurns(ctx, ways, turnsTime, func(w way) error {
		took, err := together(turnVisitors, func(int) (err error) {
			for i := 0; i < turnVisits && err == nil; i++ {
				err = visitAt(w.addr).err
			}
			return err
		})
		rate.add(w, turnVisitors*turnVisits/took.Seconds())
		return err
	})
	if err == nil {
		l.compare(Result{Row: "l", What: "new connections", Unit: "/s", goal: goal{stat: byMedian, share: 0.6}}, rate)
	}
	return err
}

func (l *lab) lateLeases(s *service) error {
	var late []float64
	for _, m := range s.nodes {
		log, err := os.ReadFile(m.dir + ".log")
		if err != nil {
			return err
		}
		late = append(late, float64(strings.Count(string(log), "the lease has expired")))
	}
	l.reportNone("l", "leases of a node that were renewed too late under this load", late...)
	return nil
}
