package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
)

// worker enrolls a worker node at the machine of a number, and starts it. It knows only n1.
func (l *lab) worker(rings map[string]*ring, number int) *Node {
	l.t.Helper()
	own, _ := keys.NewNodeKey()
	leader, token, id := l.whoLeads(), access.Hash("token"), keys.WorkerID(own.Public())
	_, err := leader.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{WorkerToken: &fsm.WorkerToken{Hash: token, Once: true}}})
	rings[id] = &ring{own: own}
	for range 2 { // the first answer is lost
		part, no := leader.Enroll(l.t.Context(), token, fmt.Sprint("w", number), own.Public())
		if err = errors.Join(err, no); err != nil {
			l.t.Fatal(err)
		}
		rings[id].part.Store(part)
	}
	l.moved = map[string]string{id: fmt.Sprint("10.0.0.", number)}
	with := l.config
	defer func() { l.config = with }()
	l.config = func(c *Config) {
		with(c)
		var known atomic.Value
		known.Store([]string{l.addr("n1")})
		c.Key, c.Gossip, c.Known = mux.NewKey(), &lab{}, func() []string { return known.Load().([]string) }
		c.NoteServers = func(all map[string]string) { known.Store(slices.Sorted(maps.Values(all))) }
	}
	w := l.node(id)
	l.join(w)
	l.until("it is alive", func() bool { return l.recordOf(w).State == fsm.NodeAlive })
	return w
}

func (l *lab) recordOf(n *Node) fsm.Node {
	record, _ := nodeRecord(l.whoLeads().rep.m, n.cfg.Self.ID)
	return record
}

// TestWorkerHasNothingOfTheCluster, also where voters are wanted, and after the keys have changed.
func TestWorkerHasNothingOfTheCluster(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n := l.leader()
		l.join(n)
		l.until("it has keys", func() bool { return rings["n1"].Version() > 0 })
		workers := []*Node{l.worker(rings, 7), l.worker(rings, 8)}
		if err := n.Rotate(l.t.Context(), "ann"); err != nil {
			t.Fatal(err)
		}
		l.later(time.Minute)
		for _, w := range workers {
			part := rings[w.cfg.Self.ID].part.Load()
			if part.Version != n.currentKeys().Version || part.Tokens != nil || part.API != nil || l.recordOf(w).Envelope != nil || len(n.Servers()) != 1 {
				t.Errorf("keys %d, tokens %q, envelope %x, servers %v", part.Version, part.Tokens, l.recordOf(w).Envelope, n.Servers())
			}
		}
		before := n.raft.LastIndex()
		if _, err := n.Enroll(l.t.Context(), access.Hash("token"), "w9", n.ephemeral.Public()); !errors.Is(err, access.ErrUnknown) || n.raft.LastIndex() != before {
			t.Errorf("a token that was used: %v", err)
		}
	})
}

// TestWorkerIsNoServer: its certificate opens neither raft nor the requests between nodes, and nobody takes
// it for a leader, or for a recovered cluster.
func TestWorkerIsNoServer(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		n, ctx := l.whole(), l.t.Context()
		w, other := l.worker(rings, 7), l.worker(rings, 8)
		for _, peer := range []*Node{n, other} {
			for _, p := range []mux.Purpose{mux.Raft, mux.HTTP} {
				if _, err := w.dialNode(ctx, "", peer.cfg.Self.Address, p); !errors.Is(err, mux.ErrNoService) {
					t.Errorf("it dials for %s: %v", p, err)
				}
			}
			if _, err := peer.dialNode(ctx, "", w.cfg.Self.Address, mux.Session); !errors.Is(err, mux.ErrWrongNode) {
				t.Errorf("it answers a session: %v", err)
			}
		}
		conn, err := w.dialNode(ctx, "n1", l.addr("n1"), mux.Join)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if list, err := mux.AskNodes(conn); err == nil {
			t.Errorf("it gets %s", list)
		}
		n.stopIfRecovered(ctx, w.cfg.Self.Address, "c")
		if d := n.Departure(); d.Why != "" {
			t.Error(d.Why)
		}
	})
}

// TestWorkerWithoutGossip finds the next leader, survives pauses on a bad network (P16), and is lost when it is
// silent.
func TestWorkerWithoutGossip(t *testing.T) {
	inLab(t, func(l *lab) {
		rings := l.withKeys()
		l.whole()
		w := l.worker(rings, 7)
		since := l.recordOf(w).Since
		l.later(time.Second)
		l.ends["n1"]()
		l.later(30 * time.Second)
		l.again("n1")
		l.net.SetLatency(100*time.Millisecond, 0)
		l.net.SetLoss(0.1)
		for range 20 {
			l.net.Pause("10.0.0.7")
			l.later(2 * time.Second)
			l.net.Resume("10.0.0.7")
			l.later(5 * time.Second)
		}
		l.net.SetLatency(time.Millisecond, 0)
		l.net.SetLoss(0)
		l.later(10 * time.Second)
		if now := l.recordOf(w); now.Since != since {
			t.Fatalf("it was lost: %s %s", now.State, now.Reason)
		}
		l.net.Pause("10.0.0.7")
		defer l.net.Resume("10.0.0.7")
		l.later(w.times.WorkerSilence() + w.times.Ping)
		if now := l.recordOf(w); now.State != fsm.NodeDown {
			t.Errorf("it is silent, and %s", now.State)
		}
	})
}

// TestRecordsNameTheCaller of what has no command of its own.
func TestRecordsNameTheCaller(t *testing.T) {
	inLab(t, func(l *lab) {
		n, ctx := l.whole(), WithCaller(context.Background(), "ann")
		saved, err := n.SaveSnapshot(ctx)
		if err := errors.Join(err, n.RestoreSnapshot(ctx, saved)); err != nil {
			t.Fatal(err)
		}
		l.later(5 * time.Second)
		if err := n.Leave(ctx, "n3", ""); err != nil {
			t.Fatal(err)
		}
		var all string
		n.rep.m.View(func(v fsm.View) { all = fmt.Sprint(v.Records(0, 0, 100)) })
		for _, want := range []string{"restored (by ann)", "asked to leave by ann"} {
			if !strings.Contains(all, want) {
				t.Errorf("no %q in %s", want, all)
			}
		}
	})
}
