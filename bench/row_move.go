package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/gossip"
)

// moveTime is how long one move follows another: some 200 of them, so that p99 is not the worst.
const moveTime = 30 * time.Second

// rowMove is row (n).
func (l *lab) rowMove(ctx context.Context) error {
	for i, what := range []string{"move", "move of an exclusive child"} {
		if err := l.withService(ctx, gossip.LAN, i == 1, func(s *service) error { return l.moveAround(ctx, s, what) }); err != nil {
			return err
		}
	}
	return nil
}

// moveAround moves the server from node to node, so to its clients, away from them, and between others.
func (l *lab) moveAround(ctx context.Context, s *service, what string) error {
	entry := s.nodes[0].published()
	first, err := answers(ctx, entry)
	began := now()
	stop := gather(time.Millisecond, func() visit { return visitAt(entry) })
	var floor, direct []float64
	for i, end := 1, now()+moveTime; now() < end && err == nil; i++ {
		took, lag, failed := s.bareRestart()
		floor, direct = append(floor, ms(took)), append(direct, ms(lag))
		err = cmp.Or(failed, s.moveTo(ctx, s.nodes[i%size]))
	}
	long := now() - began
	visits := stop()
	t := tallyOf(visits, first.PID)
	if err != nil {
		return err
	}
	if len(t.wait) == 0 {
		return errors.New("no connection was served after a move")
	}
	l.reportNone("n", fmt.Sprintf("%s, %d times under %.0f new connections/s: refused", what, len(floor), float64(len(visits))/long.Seconds()), t.refused)
	l.reportNone("n", "the same: reset, or otherwise not answered", t.reset)
	l.report(Result{
		Row: "n", What: "the same: longest wait in each move", Unit: "ms", Floor: "SIGTERM, wait, fork and exec of the same server → it listens",
		Bare: summarize(floor), Ours: summarize(byProcess(t.wait)), goal: goal{stat: byMax, beyond: 20},
	})
	l.report(Result{
		Row: "n", What: "the same: child listens → first waiting connection served", Unit: "ms", Floor: "the server tells a client that it listens → it has served it, without a relay",
		Bare: summarize(direct), Ours: summarize(byProcess(t.lag)), goal: goal{stat: byP99, most: 5},
	})
	return nil
}

// tally is what clients have seen of moves.
type tally struct {
	refused, reset float64
	// By the time at which each new process listened: the longest wait for it, and when it first served one that had waited.
	wait, lag map[time.Duration]float64
}

func tallyOf(visits []visit, firstPID int64) tally {
	t := tally{wait: map[time.Duration]float64{}, lag: map[time.Duration]float64{}}
	for _, v := range visits {
		switch at := v.by.Listened; {
		case errors.Is(v.err, syscall.ECONNREFUSED):
			t.refused++
		case v.err != nil:
			t.reset++
		case v.by.PID != firstPID:
			t.wait[at] = max(t.wait[at], ms(v.served-v.began))
			if lag := ms(v.served - at); v.began < at {
				t.lag[at] = min(cmp.Or(t.lag[at], lag), lag)
			}
		}
	}
	return t
}

func byProcess(figures map[time.Duration]float64) (all []float64) {
	for _, at := range slices.Sorted(maps.Keys(figures)) {
		all = append(all, figures[at])
	}
	return all
}

// bareRestart returns how long the server itself takes to start and to stop, and from listening to its first answer.
func (s *service) bareRestart() (took, lag time.Duration, err error) {
	began := now()
	p, err := startPart(s.self, roleServer, serverConfig{Listen: s.spareIP() + ":0", Heard: s.heard})
	if err != nil {
		return 0, 0, err
	}
	defer p.kill()
	var listened time.Duration
	var addr string
	if _, err := fmt.Fscan(p.out, &listened, &addr); err != nil {
		return 0, 0, fmt.Errorf("cannot start the server: %w", err)
	}
	first := visitAt(addr)
	signalled := now()
	if err := p.signal(syscall.SIGTERM); err != nil {
		return 0, 0, err
	}
	<-p.done
	return listened - began + now() - signalled, first.served - listened, first.err
}
