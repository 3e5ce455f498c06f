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

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

const (
	freezes = 8
	// exchangeInterval is how often a new client connects to each node.
	exchangeInterval = 300 * time.Millisecond
)

// stampExchange records a connection on which both sides send stamps without waiting for each other.
type stampExchange struct {
	stamps []stamp
	served time.Duration
	reset  time.Time // zero if the connection was not reset
}

func exchangeStamps(ctx context.Context, addr string) stampExchange {
	conn, server, err := dialAndReadGreeting(addr)
	if err != nil {
		return stampExchange{}
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	t := stampExchange{served: monotonicNow()}
	_, err = conn.Write([]byte{askStamps})
	stop := collectEvery(stampInterval, func() bool { return errors.Is(server.send(conn), syscall.ECONNRESET) })
	for s := server; err == nil; s, err = readStamp(conn) {
		t.stamps = append(t.stamps, s)
	}
	ended := time.Now()
	// The kernel reports a reset to either the writer or the reader, but not to both.
	if slices.Contains(stop(), true) || errors.Is(err, syscall.ECONNRESET) {
		t.reset = ended
	}
	return t
}

func (t stampExchange) isWithServer(pid int64) bool {
	return len(t.stamps) > 0 && t.stamps[0].PID == pid
}

// freezeResult records what happened while the node of an exclusive server was frozen.
type freezeResult struct {
	node      *realNode
	pid       int64         // the server on that node
	leaseEnd  time.Duration // the latest time at which the node's lease can expire
	lost      time.Time
	exchanges map[*realNode][]stampExchange
}

// rowFreeze is row (o): what happens to connections when the node of an exclusive child freezes.
func (l *lab) rowFreeze(ctx context.Context) error {
	return l.withService(ctx, gossip.Fast, true, func(s *service) error {
		var resets, late, double []float64
		for i := range freezes {
			f, err1 := s.freezeServerNode(ctx, i%2 == 0)
			heard, err2 := os.ReadFile(s.stampLog)
			if err := cmp.Or(err1, err2); err != nil {
				return err
			}
			took, err := f.resetDelays()
			if err != nil {
				return err
			}
			resets, late, double = append(resets, took...), append(late, f.countLateBytes(heard)), append(double, f.countDoubleRelays())
		}
		l.addResult(Result{Row: "o", What: "loss proposed → committed, and connections to the silent node reset", Unit: "ms", Ours: summarize(resets), goal: goal{stat: byP99, atMost: 20}})
		l.reportMustBeZero("o", "bytes to or from an exclusive child after its lease", late...)
		l.reportMustBeZero("o", "relays that passed on two of its runs at once", double...)
		return nil
	})
}

// freezeServerNode moves the server to a follower and stops that node with SIGSTOP until the server runs
// elsewhere. Unless wholeMachine is set, the node's relay and the server keep running.
func (s *service) freezeServerNode(ctx context.Context, wholeMachine bool) (f freezeResult, err error) {
	status, err := s.waitUntilHealthy(ctx)
	if err != nil {
		return f, err
	}
	leader, m := s.leaderAndFollower(status)
	if err := s.moveServerTo(ctx, m); err != nil {
		return f, err
	}
	server, err1 := waitForServer(ctx, m.publishedAddr())
	agent, err2 := m.agentPID()
	relay, err3 := m.relayPID()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return f, err
	}
	v := victim{proc: m.proc, pids: []int{agent}}
	if wholeMachine {
		v.pids = append(v.pids, relay, int(server.PID))
	}
	f = freezeResult{node: m, pid: server.PID, exchanges: make(map[*realNode][]stampExchange)}
	talking, end := context.WithCancel(ctx)
	for _, at := range s.nodes {
		stop := collectEvery(exchangeInterval, func() stampExchange { return exchangeStamps(talking, at.publishedAddr()) })
		defer func() { f.exchanges[at] = stop() }()
	}
	defer end()
	err = cmp.Or(sleepOrCancel(ctx, exchangeInterval/2), v.injectFault(faultStop))
	times, since := decide.TimesOf(s.profile), time.Now()
	f.leaseEnd = monotonicNow() + times.Fence
	err = cmp.Or(err, sleepOrCancel(ctx, times.W()), visitServer(leader.publishedAddr()).err, sleepOrCancel(ctx, exchangeInterval/2), v.undoFault(faultStop, nil), sleepOrCancel(ctx, exchangeInterval))
	if err == nil {
		f.lost, err = findNodeLostTime(ctx, leader, m, since)
	}
	return f, err
}

// findNodeLostTime returns the time of the log entry that declared node m lost.
func findNodeLostTime(ctx context.Context, leader, m *realNode, since time.Time) (time.Time, error) {
	events, err := leader.client.Events(ctx, "", 100)
	i := slices.IndexFunc(events, func(e apitype.Event) bool { return e.Kind == "node" && e.Node == m.name && e.At.After(since) })
	if i < 0 {
		return time.Time{}, cmp.Or(err, fmt.Errorf("node %s was not declared lost", m.name))
	}
	return events[i].At, nil
}

// resetDelays returns, for each connection through another node, how many milliseconds after the loss it
// was reset.
func (f freezeResult) resetDelays() (took []float64, err error) {
	for at, talks := range f.exchanges {
		for _, t := range talks {
			if at == f.node || !t.isWithServer(f.pid) {
				continue
			}
			if t.reset.IsZero() {
				return nil, errors.New("a connection to a lost node was not reset")
			}
			took = append(took, max(0, toMillis(t.reset.Sub(f.lost))))
		}
	}
	if len(took) == 0 {
		return nil, errors.New("no client had reached the node before it was lost")
	}
	return took, nil
}

// countLateBytes counts the bytes that the frozen server or its clients sent after the lease expired and
// that still arrived. serverLog is the content of serverConfig.Heard.
func (f freezeResult) countLateBytes(serverLog []byte) (n float64) {
	count := func(s stamp) {
		if s.PID == f.pid && s.Sent > f.leaseEnd {
			n += float64(binary.Size(s))
		}
	}
	for _, talks := range f.exchanges {
		for _, t := range talks {
			for _, s := range t.stamps {
				count(s)
			}
		}
	}
	for r := bytes.NewReader(serverLog); r.Len() > 0; {
		s, _ := readStamp(r)
		count(s)
	}
	return n
}

// countDoubleRelays counts the nodes whose relay passed on data from two runs at once: a client received
// a stamp that the old server sent after another client of that node had reached the new server.
func (f freezeResult) countDoubleRelays() (n float64) {
	for _, talks := range f.exchanges {
		var last time.Duration
		for _, t := range talks {
			if t.isWithServer(f.pid) {
				last = max(last, t.stamps[len(t.stamps)-1].Sent)
			}
		}
		if slices.ContainsFunc(talks, func(t stampExchange) bool { return len(t.stamps) > 0 && !t.isWithServer(f.pid) && t.served < last }) {
			n++
		}
	}
	return n
}
