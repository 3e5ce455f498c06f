package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

const (
	freezes = 4
	// exchangeInterval is how often a new client connects to each node.
	exchangeInterval = 300 * time.Millisecond
)

// stampExchange records a connection on which both sides send stamps without waiting for each other.
type stampExchange struct {
	stamps   []stamp
	served   time.Duration
	wasReset bool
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
	// The kernel reports a reset to either the writer or the reader, but not to both.
	t.wasReset = slices.Contains(stop(), true) || errors.Is(err, syscall.ECONNRESET)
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
	exchanges map[*realNode][]stampExchange
}

// rowFreeze is row (o): what happens to connections when the node of an exclusive child freezes.
func (l *lab) rowFreeze(ctx context.Context) error {
	return l.withService(ctx, gossip.Fast, true, func(s *service) error {
		var late, double []float64
		for i := range freezes {
			f, err1 := s.freezeServerNode(ctx, i%2 == 0)
			heard, err2 := os.ReadFile(s.stampLog)
			if err := cmp.Or(err1, err2); err != nil {
				return err
			}
			if err := f.checkResets(); err != nil {
				return err
			}
			late, double = append(late, f.countLateBytes(heard)), append(double, f.countDoubleRelays())
		}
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
	times := decide.TimesOf(s.profile)
	f.leaseEnd = monotonicNow() + times.Fence
	err = cmp.Or(err, sleepOrCancel(ctx, times.W()), visitServer(leader.publishedAddr()).err, sleepOrCancel(ctx, exchangeInterval/2), v.undoFault(faultStop, nil), sleepOrCancel(ctx, exchangeInterval))
	return f, err
}

// checkResets returns an error unless clients have reached the frozen server through other nodes, and all were reset.
func (f freezeResult) checkResets() error {
	reached := false
	for at, talks := range f.exchanges {
		for _, t := range talks {
			if at == f.node || !t.isWithServer(f.pid) {
				continue
			}
			if !t.wasReset {
				return errors.New("a connection to a lost node was not reset")
			}
			reached = true
		}
	}
	if !reached {
		return errors.New("no client had reached the node before it was lost")
	}
	return nil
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
