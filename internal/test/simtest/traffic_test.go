package simtest

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/tree"
)

// traffic is the clients of ports, and the checker of what they see (P18, P19).
type traffic struct {
	s *sim

	mu sync.Mutex
	// first has, for each machine, when a client there first heard each run of the store.
	first map[hearer]time.Duration
}

type hearer struct {
	machine string
	epoch   tree.Epoch
}

// clients are some that run together.
type clients struct {
	*traffic
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	// planned says what is being done, if that is all that happens. Then each new connection must be served.
	planned string
	work    time.Duration // of each question
}

func (t *traffic) clients(planned string) *clients {
	c := &clients{traffic: t, planned: planned, work: serviceTime}
	c.ctx, c.cancel = context.WithCancel(t.s.client.ctx)
	return c
}

// end waits for the answers that are still due.
func (c *clients) end() {
	c.cancel()
	c.wg.Wait()
}

// pause lasts mean on average; false if the clients are to end.
func (c *clients) pause(m *machine, mean time.Duration) bool {
	return wait(c.ctx.Done(), time.Duration(2*m.randomFraction()*float64(mean)))
}

// keepCalling opens connections on a machine, however long earlier ones wait.
func (c *clients) keepCalling(m *machine, port int, mean time.Duration) {
	c.wg.Go(func() {
		for c.pause(m, mean) {
			c.wg.Go(func() { c.judgeCall(m, port) })
		}
	})
}

func (c *clients) judgeCall(m *machine, port int) {
	s, began := c.s, c.s.now()
	switch err := c.call(m, port); {
	case err == io.EOF:
		s.failf("P18: a connection to port %d on %s, made at %v, ended in order without an answer", port, m.name, began)
	case err != nil && c.planned != "":
		s.failf("P18: a planned %s lost a connection to port %d on %s, made at %v: %v", c.planned, port, m.name, began, err)
	case c.planned != "":
		s.countEffectiveFault("served in a planned " + c.planned)
	case err == nil && s.now()-began > time.Second:
		s.countEffectiveFault("held and served")
	case err != nil && s.now()-began == s.hold():
		s.countEffectiveFault("held in vain")
	}
}

// call asks once, and closes its direction before the answer.
func (c *clients) call(m *machine, port int) error {
	conn, err := m.dialPort(port)
	if err != nil {
		return err
	}
	defer conn.Close()
	asked := c.request(conn)
	conn.CloseWrite()
	return c.await(m, port, conn, asked)
}

// callSlowly has each machine of a cluster at rest wait long for an answer, with its own direction closed.
func (t *traffic) callSlowly() {
	c := t.clients("half-close")
	defer c.end()
	c.work = 3 * time.Second
	for _, m := range t.s.machines {
		c.wg.Go(func() { c.judgeCall(m, storePort) })
	}
}

// keepTalking asks the store again and again, on one connection for as long as that lasts.
func (c *clients) keepTalking(m *machine, mean time.Duration) {
	c.wg.Go(func() {
		for c.pause(m, mean) {
			conn, err := m.dialPort(storePort)
			if err != nil {
				continue
			}
			for c.await(m, storePort, conn, c.request(conn)) == nil && c.pause(m, mean) {
			}
			conn.Close()
		}
	})
}

func (m *machine) dialPort(port int) (simnet.Conn, error) {
	conn, err := m.relays.Loopback.Host(tree.Localhost).Dial(context.Background(), fmt.Sprint(tree.Localhost, ":", port))
	if err != nil {
		return nil, err
	}
	return conn.(simnet.Conn), nil
}

// request sends one. If that fails, so does the reading of the answer.
func (c *clients) request(conn simnet.Conn) (asked time.Duration) {
	asked = c.s.now()
	binary.Write(conn, binary.BigEndian, question{asked, c.work})
	return asked
}

// await reads an answer. It waits longer than faults last, for what they have held up.
func (c *clients) await(m *machine, port int, conn simnet.Conn, asked time.Duration) error {
	conn.SetReadDeadline(time.Now().Add(time.Minute))
	var r reply
	err := binary.Read(conn, binary.BigEndian, &r)
	switch {
	case err != nil:
	case r.Asked != asked:
		c.s.failf("a client on %s asked at %v, and got the answer to a request of %v", m.name, asked, r.Asked)
	case port == storePort:
		c.checkAnswer(m, r)
	}
	return err
}

// checkAnswer checks an answer of the store. An answer that was under way may arrive late, but not at a
// machine that has had an answer from a later run.
func (t *traffic) checkAnswer(m *machine, r reply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.s.now()
	for h, at := range t.first {
		if h.epoch > r.Epoch && (at < r.Said || at < now && h.machine == m.name) {
			t.s.failf("P19: %s hears what run %v said at %v, and %s has heard run %v at %v", m.name, r.Epoch, r.Said, h.machine, h.epoch, at)
			return
		}
	}
	if h := (hearer{m.name, r.Epoch}); t.first[h] == 0 {
		t.first[h] = now
	}
	t.s.countEffectiveFault("heard the exclusive child")
}

// checkRequest checks a request that the store has received.
func (t *traffic) checkRequest(r reply) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for h, at := range t.first {
		if h.epoch > r.Epoch && at < r.Asked {
			t.s.failf("P19: run %v gets a request of %v, and %s has heard run %v at %v", r.Epoch, r.Asked, h.machine, h.epoch, at)
			return
		}
	}
}
