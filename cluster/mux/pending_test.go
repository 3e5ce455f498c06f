package mux

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/test/need"
)

type dial = func(ctx context.Context, addr string) (net.Conn, error)

// crowd has nodes dial all at once beside strangers who say nothing. It returns how long it took until all
// were connected.
func crowd(t testing.TB, m *Mux, nodes, strangers int, tls func(i int) *TLS, from func(i int) dial) time.Duration {
	l := m.Listener(Raft)
	addr := l.Addr().String()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			c.Close()
		}
	}()
	for i := range strangers {
		c, err := from(nodes+i)(t.Context(), addr)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}
	start := time.Now()
	var wg sync.WaitGroup
	open := make([]net.Conn, nodes)
	defer func() {
		for _, c := range open {
			if c != nil {
				c.Close()
			}
		}
	}()
	for i := range nodes {
		wg.Go(func() {
			d := &Dialer{Self: ident(fmt.Sprint("n", i)), TLS: tls(i), Dial: from(i)}
			c, err := d.DialPurpose(t.Context(), addr, Raft)
			if err != nil {
				t.Error(err)
				return
			}
			open[i] = c
		})
	}
	wg.Wait()
	return time.Since(start)
}

// TestACrowdOfNodes: nodes that all come at once, as after a power cut, do not throw each other out, and
// neither do strangers who say nothing.
func TestACrowdOfNodes(t *testing.T) {
	need.NotShort(t)
	synctest.Test(t, func(t *testing.T) {
		pl, crypt := newPipeListener(), new(TLS)
		m := startMux(t, Config{Listener: pl, Self: ident("server"), TLS: crypt, MaxPending: 20, MaxPerIP: 20})
		took := crowd(t, m, 100, 50, func(int) *TLS { return crypt }, func(int) dial { return pl.dial })
		if n := m.Stats().Evicted; n > 50 || took > 2*firstMessageWait {
			t.Errorf("%d were thrown out, and it took %s", n, took)
		}
	})
}

// TestWorkIsNotThrownAway: a handshake for which this side computes gives way to nobody; of the others,
// the one that is overdue longest goes first, and none before its time.
func TestWorkIsNotThrownAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := pendingHandshakes{perIP: 9}
		add := func() *handshake {
			c, _ := net.Pipe()
			return p.add(c)
		}
		works, answered, silent, late := add(), add(), add(), add()
		p.markComputing(works)
		p.markWaiting(answered)
		if wait := p.evictOverdue(); wait != firstMessageWait {
			t.Errorf("the next one is due in %s", wait)
		}
		time.Sleep(firstMessageWait)
		last := add()
		for range 5 {
			p.evictOverdue()
		}
		if p.remove(silent) || p.remove(late) || !p.remove(last) || !p.remove(answered) {
			t.Error("the wrong ones were closed")
		}
		time.Sleep(time.Hour)
		if p.evictOverdue(); !p.remove(works) {
			t.Error("work was thrown away")
		}
	})
}
