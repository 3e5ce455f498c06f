package workload

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

const (
	// address is that of the register on every node.
	address = "127.0.74.1:7474"
	// portPace is the mean pause of its clients.
	portPace = 50 * time.Millisecond
	// portPatience is longer than any hold, so that clients see what a fault has held up.
	portPatience = time.Minute
)

// HasPorts tells whether a child serves the register on a port.
func (w Workload) HasPorts() bool {
	return slices.ContainsFunc(w.Trees, func(t Tree) bool {
		return slices.ContainsFunc(t.Children, func(m Member) bool { return m.Script.Serve })
	})
}

// UsePorts reads and writes that register until ctx ends. Each node has two clients: one keeps its connection for
// as long as that lasts, the other opens one for each request.
func (c *Clients) UsePorts(ctx context.Context, out *history.Stream[history.Exchange]) {
	if !c.w.HasPorts() {
		return
	}
	var all sync.WaitGroup
	var values atomic.Int64
	for i, n := range c.asker.lab.Nodes() {
		for j, keeps := range []bool{false, true} {
			p := &portClient{node: n, keeps: keeps, values: &values, rng: rand.New(rand.NewPCG(^c.seed, uint64(2*i+j)))}
			all.Go(func() { p.run(ctx, out) })
		}
	}
	all.Wait()
}

type portClient struct {
	node   lab.Node
	keeps  bool
	values *atomic.Int64 // the last that anybody has written
	rng    *rand.Rand
	conn   net.Conn // nil between two
}

func (p *portClient) run(ctx context.Context, out *history.Stream[history.Exchange]) {
	defer p.hangUp()
	for {
		select {
		case <-time.After(time.Duration(p.rng.Int64N(int64(2 * portPace)))):
		case <-ctx.Done():
			return
		}
		x := history.Exchange{Request: history.Request{Kind: history.Read}, Node: p.node.Name(), Began: history.Now(), Fresh: p.conn == nil}
		if p.rng.IntN(3) == 0 {
			x.Kind, x.Value = history.Write, strconv.FormatInt(p.values.Add(1), 10)
		}
		err := p.ask(ctx, &x)
		if x.Ended = history.Now(); err != nil {
			x.Error = err.Error()
		}
		if out.Put(x); err != nil || !p.keeps {
			p.hangUp()
		}
	}
}

func (p *portClient) ask(ctx context.Context, x *history.Exchange) (err error) {
	if p.conn == nil {
		if p.conn, err = lab.Dial(p.node, address); err != nil {
			return err
		}
	}
	conn := p.conn.(*net.TCPConn)
	_ = conn.SetDeadline(time.Now().Add(portPatience))
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now().Add(patience)) })()
	if err = json.NewEncoder(conn).Encode(x.Request); err == nil && !p.keeps {
		err = conn.CloseWrite()
	}
	if err != nil {
		return err
	}
	return json.NewDecoder(conn).Decode(&x.Reply)
}

func (p *portClient) hangUp() {
	if p.conn != nil {
		p.conn.Close()
		p.conn = nil
	}
}
