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
	// registerAddress is the address of the register's port on every node.
	registerAddress = "127.0.74.1:7474"
	// portPace is the mean pause between two requests of a portClient.
	portPace = 50 * time.Millisecond
	// portTimeout is longer than any fault lasts, so that clients receive the replies that a fault
	// delayed.
	portTimeout = time.Minute
)

// HasPorts reports whether a child of the workload serves a register on a port.
func (w Workload) HasPorts() bool {
	return slices.ContainsFunc(w.Trees, func(t Tree) bool {
		return slices.ContainsFunc(t.Children, func(m Member) bool { return m.Script.Serve })
	})
}

// UsePorts reads and writes the register behind the port until ctx ends. Each node has two clients. One
// reuses its connection for as long as possible, and the other opens a connection for each request.
func (c *Clients) UsePorts(ctx context.Context, out *history.Stream[history.Exchange]) {
	if !c.workload.HasPorts() {
		return
	}
	var all sync.WaitGroup
	var values atomic.Int64
	for i, n := range c.recorder.lab.Nodes() {
		for j, keeps := range []bool{false, true} {
			p := &portClient{node: n, reusesConn: keeps, lastValue: &values, rng: rand.New(rand.NewPCG(^c.seed, uint64(2*i+j)))}
			all.Go(func() { p.run(ctx, out) })
		}
	}
	all.Wait()
}

type portClient struct {
	node       lab.Node
	reusesConn bool
	lastValue  *atomic.Int64 // the last value written, shared by all clients
	rng        *rand.Rand
	conn       net.Conn // nil while not connected
}

func (p *portClient) run(ctx context.Context, out *history.Stream[history.Exchange]) {
	defer p.closeConn()
	for {
		select {
		case <-time.After(time.Duration(p.rng.Int64N(int64(2 * portPace)))):
		case <-ctx.Done():
			return
		}
		x := history.Exchange{Kind: history.Read, Node: p.node.Name(), Began: history.Now(), Fresh: p.conn == nil}
		if p.rng.IntN(3) == 0 {
			x.Kind, x.Value = history.Write, strconv.FormatInt(p.lastValue.Add(1), 10)
		}
		err := p.sendRequest(ctx, &x)
		x.Ended = history.Now()
		if err != nil {
			x.Error = err.Error()
		}
		out.Put(x)
		if err != nil || !p.reusesConn {
			p.closeConn()
		}
	}
}

func (p *portClient) sendRequest(ctx context.Context, x *history.Exchange) (err error) {
	if p.conn == nil {
		if p.conn, err = lab.Dial(p.node, registerAddress); err != nil {
			return err
		}
	}
	conn := p.conn.(*net.TCPConn)
	_ = conn.SetDeadline(time.Now().Add(portTimeout))
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now().Add(requestTimeout)) })()
	err = json.NewEncoder(conn).Encode(x.Request)
	if err == nil && !p.reusesConn {
		err = conn.CloseWrite()
	}
	if err != nil {
		return err
	}
	return json.NewDecoder(conn).Decode(&x.Reply)
}

func (p *portClient) closeConn() {
	if p.conn != nil {
		p.conn.Close()
		p.conn = nil
	}
}
