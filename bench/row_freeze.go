package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/gossip"
)

const (
	freezes = 8
	// talkStep is how often a new client comes to each node.
	talkStep = 300 * time.Millisecond
)

// talk is a connection on which both sides send without waiting for the other.
type talk struct {
	stamps []stamp
	served time.Duration
	reset  time.Time // zero if it ended otherwise
}

func talkAt(ctx context.Context, addr string) talk {
	conn, server, err := greeted(addr)
	if err != nil {
		return talk{}
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	t := talk{served: now()}
	_, err = conn.Write([]byte{askStamps})
	stop := gather(stampStep, func() bool { return errors.Is(server.send(conn), syscall.ECONNRESET) })
	for s := server; err == nil; s, err = readStamp(conn) {
		t.stamps = append(t.stamps, s)
	}
	if ended := time.Now(); slices.Contains(stop(), true) || errors.Is(err, syscall.ECONNRESET) { // only one of them is told
		t.reset = ended
	}
	return t
}

func (t talk) with(pid int64) bool { return len(t.stamps) > 0 && t.stamps[0].PID == pid }

// freeze is what happened when the node of an exclusive server stood still.
type freeze struct {
	node     *machine
	pid      int64         // of the server there
	leaseEnd time.Duration // at the latest
	lost     time.Time
	talks    map[*machine][]talk
}

// rowFreeze is row (o).
func (l *lab) rowFreeze(ctx context.Context) error {
	return l.withService(ctx, gossip.Fast, true, func(s *service) error {
		var resets, late, double []float64
		for i := range freezes {
			f, err1 := s.freeze(ctx, i%2 == 0)
			heard, err2 := os.ReadFile(s.heard)
			if err := cmp.Or(err1, err2); err != nil {
				return err
			}
			took, err := f.resets()
			if err != nil {
				return err
			}
			resets, late, double = append(resets, took...), append(late, f.lateBytes(heard)), append(double, f.doubleRelays())
		}
		l.report(Result{Row: "o", What: "loss proposed → committed, and connections to the silent node reset", Unit: "ms", Ours: summarize(resets), goal: goal{stat: byP99, most: 20}})
		l.reportNone("o", "bytes to or from an exclusive child after its lease", late...)
		l.reportNone("o", "relays that passed on two of its runs at once", double...)
		return nil
	})
}

// freeze stops a follower with the server until that runs elsewhere. Unless whole, its relay and the server go on.
func (s *service) freeze(ctx context.Context, whole bool) (f freeze, err error) {
	status, err := s.whole(ctx)
	if err != nil {
		return f, err
	}
	leader, m := s.roles(status)
	if err := s.moveTo(ctx, m); err != nil {
		return f, err
	}
	server, err1 := answers(ctx, m.published())
	agent, err2 := m.agent()
	relay, err3 := m.relay()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return f, err
	}
	v := victim{proc: m.proc, pids: []int{agent}}
	if whole {
		v.pids = append(v.pids, relay, int(server.PID))
	}
	f = freeze{node: m, pid: server.PID, talks: make(map[*machine][]talk)}
	talking, end := context.WithCancel(ctx)
	for _, at := range s.nodes {
		stop := gather(talkStep, func() talk { return talkAt(talking, at.published()) })
		defer func() { f.talks[at] = stop() }()
	}
	defer end()
	err = cmp.Or(pause(ctx, talkStep/2), v.hit(stopped))
	times, since := decide.TimesOf(s.profile), time.Now()
	f.leaseEnd = now() + times.Fence
	err = cmp.Or(err, pause(ctx, times.W()), visitAt(leader.published()).err, pause(ctx, talkStep/2), v.heal(stopped, nil), pause(ctx, talkStep))
	if err == nil {
		f.lost, err = lossOf(ctx, leader, m, since)
	}
	return f, err
}

// lossOf returns the time in the entry that has declared a node lost.
func lossOf(ctx context.Context, leader, m *machine, since time.Time) (time.Time, error) {
	events, err := leader.client.Events(ctx, "", 100)
	i := slices.IndexFunc(events, func(e api.Event) bool { return e.Kind == "node" && e.Node == m.name && e.At.After(since) })
	if i < 0 {
		return time.Time{}, cmp.Or(err, fmt.Errorf("node %s was not declared lost", m.name))
	}
	return events[i].At, nil
}

// resets returns how long after the loss each connection from another node was reset.
func (f freeze) resets() (took []float64, err error) {
	for at, talks := range f.talks {
		for _, t := range talks {
			if at == f.node || !t.with(f.pid) {
				continue
			}
			if t.reset.IsZero() {
				return nil, errors.New("a connection to a lost node was not reset")
			}
			took = append(took, max(0, ms(t.reset.Sub(f.lost))))
		}
	}
	if len(took) == 0 {
		return nil, errors.New("no client had reached the node before it was lost")
	}
	return took, nil
}

// lateBytes counts what the server or its clients have sent after its lease, and has arrived.
func (f freeze) lateBytes(heard []byte) (n float64) {
	count := func(s stamp) {
		if s.PID == f.pid && s.Sent > f.leaseEnd {
			n += float64(binary.Size(s))
		}
	}
	for _, talks := range f.talks {
		for _, t := range talks {
			for _, s := range t.stamps {
				count(s)
			}
		}
	}
	for r := bytes.NewReader(heard); r.Len() > 0; {
		s, _ := readStamp(r)
		count(s)
	}
	return n
}

// doubleRelays counts the nodes where a client got something that the server had sent after the next one was
// heard there.
func (f freeze) doubleRelays() (n float64) {
	for _, talks := range f.talks {
		var last time.Duration
		for _, t := range talks {
			if t.with(f.pid) {
				last = max(last, t.stamps[len(t.stamps)-1].Sent)
			}
		}
		if slices.ContainsFunc(talks, func(t talk) bool { return len(t.stamps) > 0 && !t.with(f.pid) && t.served < last }) {
			n++
		}
	}
	return n
}
